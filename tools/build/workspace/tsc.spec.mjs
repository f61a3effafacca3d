import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

let directory;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "moldau-tsc-"));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

test("a class is one type by path and by package name in a workspace behind a symbolic link", () => {
  const [workspace, link] = [join(directory, "workspace"), join(directory, "link")];
  for (const folder of ["log", "node_modules"]) mkdirSync(join(workspace, folder), { recursive: true });
  const files = {
    "tsconfig.json": JSON.stringify({ compilerOptions: { noEmit: true, lib: ["es5"] }, files: ["main.ts"] }),
    "log/index.ts": "export class Log { private endOffset = 0; }",
    "main.ts": `import { Log as ByName } from "log";
      import { Log as ByPath } from "./log";
      export const log: ByName = new ByPath();`,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(workspace, name), text);
  symlinkSync(join(workspace, "log"), join(workspace, "node_modules/log"), "junction");
  symlinkSync(workspace, link, "junction");

  const { status, stdout } = spawnSync(process.execPath, [join(__dirname, "tsc.mjs"), "-p", "tsconfig.json"], {
    cwd: link,
    env: { ...process.env, PWD: link },
    encoding: "utf8",
  });

  expect({ status, stdout }).toEqual({ status: 0, stdout: "" });
});
