import { existsSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";

const root = join(__dirname, "../../..");
const rooms = Object.keys(
  JSON.parse(readFileSync(join(root, "tools/build/workspace/packages.json"), "utf8")) as object,
).filter((path) => !path.startsWith("$"));
const architecture = readFileSync(join(root, "ARCHITECTURE.md"), "utf8");
/** Paths in backticks that should exist in this repository. */
const named = [...architecture.matchAll(/`((?:libs|apps|proto|tools|deploy)\/[^`\s]*)`/g)].map((match) => match[1]!);

it.each(rooms)("%s is listed in ARCHITECTURE.md and has a README", (room) => {
  expect(named).toContain(room);
  expect(existsSync(join(root, room, "README.md"))).toBe(true);
});

it("ARCHITECTURE.md names only existing paths", () => {
  expect(named.filter((path) => !existsSync(join(root, path)))).toEqual([]);
});

it("packages.json lists every folder with a package.json", () => {
  const folders = ["libs", ...readdirSync(join(root, "libs")).map((name) => `libs/${name}`), "apps"].flatMap((parent) =>
    readdirSync(join(root, parent))
      .map((name) => `${parent}/${name}`)
      .filter((path) => existsSync(join(root, path, "package.json"))),
  );
  expect(folders.sort()).toEqual([...rooms].sort());
});

it.each(rooms)("the README of %s names only existing files", (room) => {
  const text = readFileSync(join(root, room, "README.md"), "utf8");
  const files = [...text.matchAll(/`([\w./-]+\.(?:ts|mjs|cjs))`/g)].map((match) => match[1]!);
  const isThere = (file: string): boolean =>
    [join(room, "src"), room, "."].some((base) => existsSync(join(root, base, file)));
  expect(files.filter((file) => !file.includes("NN-") && !isThere(file))).toEqual([]);
});
