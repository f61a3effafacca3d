import { existsSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";

const root = join(__dirname, "../../..");
const packages = Object.keys(
  JSON.parse(readFileSync(join(root, "tools/build/workspace/packages.json"), "utf8")) as object,
).filter((path) => !path.startsWith("$"));
const architecture = readFileSync(join(root, "ARCHITECTURE.md"), "utf8");
/** Paths in backticks that should exist in this repository. */
const named = [...architecture.matchAll(/`((?:libs|apps|proto|tools|deploy)\/[^`\s]*)`/g)].map((match) => match[1]!);

it.each(packages)("%s is listed in ARCHITECTURE.md and has a README", (folder) => {
  expect(named).toContain(folder);
  expect(existsSync(join(root, folder, "README.md"))).toBe(true);
});

it("ARCHITECTURE.md names only existing paths", () => {
  expect(named.filter((path) => !existsSync(join(root, path)))).toEqual([]);
});

it("packages.json lists every folder with a package.json", () => {
  const folders = [
    "libs",
    ...readdirSync(join(root, "libs")).map((name) => `libs/${name}`),
    "apps",
    "apps/e2e",
  ].flatMap((parent) =>
    readdirSync(join(root, parent))
      .map((name) => `${parent}/${name}`)
      .filter((path) => existsSync(join(root, path, "package.json"))),
  );
  expect(folders.sort()).toEqual([...packages].sort());
});

it.each(packages)("the README of %s names only existing files", (folder) => {
  const text = readFileSync(join(root, folder, "README.md"), "utf8");
  const files = [...text.matchAll(/`([\w./-]+\.(?:ts|mjs|cjs))`/g)].map((match) => match[1]!);
  const isThere = (file: string): boolean =>
    [join(folder, "src"), folder, "."].some((base) => existsSync(join(root, base, file)));
  expect(files.filter((file) => !file.includes("NN-") && !isThere(file))).toEqual([]);
});
