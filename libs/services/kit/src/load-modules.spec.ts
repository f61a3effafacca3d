import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { loadModules } from "./load-modules";

const folder = mkdtempSync(join(tmpdir(), "moldau-modules-"));
afterAll(() => rmSync(folder, { recursive: true }));

it("loads TypeScript with its imports, and names a file that fails", async () => {
  writeFileSync(join(folder, "_factor.ts"), "\uFEFFexport enum Factor { Twice = 2 }\r\n");
  writeFileSync(join(folder, "a.spec.ts"), "throw new Error('a test');");
  writeFileSync(
    join(folder, "a.ts"),
    `import { base } from "moldau/x"; import { Factor } from "./_factor.js"; import { sep } from "node:path";
     export default (base as number) * Factor.Twice + sep.length;`,
  );
  const provided = { "moldau/x": { base: 21 } };
  expect((await loadModules(folder, provided)).map(({ exports }) => exports.default)).toEqual([43]);
  writeFileSync(join(folder, "b.ts"), "export const = 1;");
  await expect(loadModules(folder, provided)).rejects.toThrow(/cannot load .*b\.ts: .*\(1:14\)/);
  writeFileSync(join(folder, "c.ts"), "import './b';");
  const errors: string[] = [];
  expect(await loadModules(folder, provided, ({ message }) => errors.push(message))).toHaveLength(1);
  expect(errors).toEqual([expect.stringMatching(/^cannot load \S*b\.ts/), expect.stringMatching(/c\.ts: .*b\.ts/)]);
  await expect(loadModules(join(folder, "absent"))).rejects.toThrow(/cannot read the folder/);
});
