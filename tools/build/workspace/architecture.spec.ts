import { existsSync, globSync, readFileSync } from "node:fs";
import { dirname, join, sep } from "node:path";

interface Manifest {
  dependencies?: Record<string, string>;
  devDependencies?: Record<string, string>;
  nx: { tags: string[]; targets: object };
}

const root = join(__dirname, "../../..");
const packages = globSync("{libs/base,libs/*/*,apps/*,apps/e2e/*}/package.json", { cwd: root }).map((file) =>
  dirname(file).replaceAll(sep, "/"),
);
const manifestOf = (folder: string) => JSON.parse(readFileSync(join(root, folder, "package.json"), "utf8")) as Manifest;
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

// The lint rule would apply no rule, or too few, to a package without these tags.
it.each(packages)("%s has the tag of one layer, and the scope of its folder", (folder) => {
  const { tags } = manifestOf(folder).nx;
  expect(tags.filter((tag) => tag.startsWith("layer:"))).toHaveLength(1);
  const [top, group] = folder.split("/") as [string, string];
  if (top === "apps" || group === "testing") return;
  const scope = ["base", "wire", "cores", "drivers", "roles"].includes(group) ? "cluster" : group;
  expect(tags).toContain(folder === "libs/connect/connect" ? "scope:connect-api" : `scope:${scope}`);
});

it("each package with specs has the target test, which `npm run check` runs", () => {
  const untested = packages.filter((folder) => !("test" in manifestOf(folder).nx.targets));
  expect(untested.flatMap((folder) => globSync(`${folder}/src/**/*.spec.ts`, { cwd: root }))).toEqual([]);
});

// `npm start` installs only the root's dependencies.
it.each(packages)("%s uses the third-party versions of the root's package.json", (folder) => {
  const { dependencies, devDependencies } = manifestOf(".");
  const used = Object.entries(manifestOf(folder).dependencies ?? {}).filter(([name]) => !name.startsWith("@moldau/"));
  expect({ ...dependencies, ...devDependencies }).toMatchObject(Object.fromEntries(used));
});

it.each(packages)("the README of %s names only existing files", (folder) => {
  const text = readFileSync(join(root, folder, "README.md"), "utf8");
  const files = [...text.matchAll(/`([\w./-]+\.(?:ts|mjs|cjs))`/g)].map((match) => match[1]!);
  const isThere = (file: string): boolean =>
    [join(folder, "src"), folder, "."].some((base) => existsSync(join(root, base, file)));
  expect(files.filter((file) => !file.includes("NN-") && !isThere(file))).toEqual([]);
});
