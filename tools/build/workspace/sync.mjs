// Derives the dependencies in each package.json, and the nx tags, exports and tsconfig references from packages.json.
//   node tools/build/workspace/sync.mjs          writes
//   node tools/build/workspace/sync.mjs --check  exits 1 and names the packages that differ
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { mayImport } from "./layers.mjs";
import { nameOf, projectNameOf, packages } from "./packages.mjs";

const root = join(dirname(fileURLToPath(import.meta.url)), "../../..");
const check = process.argv.includes("--check");
const pathOf = new Map(packages.map(([path]) => [nameOf(path), path]));
const { version, dependencies: native, devDependencies } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
const versions = { ...devDependencies, ...native };
const layerOf = new Map(packages.map(([path, { layer }]) => [path, layer]));
const placed = (path) => ({ path, layer: layerOf.get(path) });
const stale = [];

function put(file, text) {
  if (existsSync(file) && readFileSync(file, "utf8") === text) return;
  stale.push(relative(root, file));
  if (!check) {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  }
}
const json = (value) => `${JSON.stringify(value, null, 2)}\n`;

for (const [path, declared] of packages) {
  const dir = join(root, path);
  const file = join(dir, "package.json");
  const old = existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : {};
  const dependencies = {};
  for (const name of declared.imports) {
    if (!pathOf.has(name)) throw new Error(`packages.json: ${path} imports ${name}, which is not a package`);
    if (!mayImport(placed(path), placed(pathOf.get(name)))) {
      throw new Error(`packages.json: ${path} must not import ${name}; see the dependency rules in ARCHITECTURE.md`);
    }
    dependencies[`@moldau/${name}`] = "*";
  }
  for (const name of declared.npm ?? []) {
    if (!versions[name])
      throw new Error(`packages.json: ${path} uses ${name}, which the root package.json does not pin`);
    dependencies[name] = versions[name];
  }
  put(
    file,
    json({
      name: `@moldau/${nameOf(path)}`,
      version: "0.1.0",
      private: true,
      license: "Apache-2.0",
      // Lets a bundle leave out the files of the package that it does not use.
      ...(declared.sideEffects === false ? { sideEffects: false } : {}),
      ...(old.bin ? { bin: old.bin } : {}),
      ...(path.startsWith("libs/") && !declared.browser
        ? {
            exports: {
              ".": { "@moldau/source": "./src/index.ts", types: "./dist/index.d.ts", default: "./dist/index.js" },
            },
          }
        : {}),
      nx: {
        name: projectNameOf(path),
        tags: [`package:${nameOf(path)}`, `layer:${declared.layer}`, ...(declared.pure ? ["pure"] : [])],
      },
      dependencies: Object.fromEntries(Object.entries(dependencies).sort(([a], [b]) => (a < b ? -1 : 1))),
    }),
  );
  if (declared.specsOnly) continue;
  put(
    join(dir, "tsconfig.json"),
    json({
      extends: relative(
        dir,
        join(root, `tsconfig.${declared.pure ? "pure" : declared.browser ? "browser" : "base"}.json`),
      ),
      compilerOptions: { rootDir: "src", outDir: "dist", tsBuildInfoFile: "dist/.tsbuildinfo" },
      include: ["src"],
      exclude: ["src/**/*.spec.ts", "src/**/testing/**"],
      references: declared.imports.map((name) => ({ path: relative(dir, join(root, pathOf.get(name))) })),
    }),
  );
}
// Editors and the linter find the project of a spec or a tool through the last reference.
const projects = [
  ...packages.filter(([, declared]) => !declared.specsOnly).map(([path]) => path),
  "tsconfig.spec.json",
];
put(join(root, "tsconfig.json"), json({ files: [], references: projects.map((path) => ({ path })) }));
// npm links only the workspaces that the root depends on: see tools/build/toolchain/README.md.
put(
  join(root, "tools/build/package/package.json"),
  json({
    name: "@moldau/package-build",
    version: "0.1.0",
    private: true,
    license: "Apache-2.0",
    dependencies: Object.fromEntries([...pathOf.keys()].sort().map((name) => [`@moldau/${name}`, "*"])),
  }),
);
// The root's version is that of the release. Workspace packages are never published, so theirs does not change.
const versioned = [
  "libs/base/src/version.ts",
  "deploy/helm/moldau/Chart.yaml",
  "deploy/image/Containerfile",
  "docs/containers.md",
  "docs/package.md",
];
for (const file of versioned.map((path) => join(root, path))) {
  put(
    file,
    readFileSync(file, "utf8").replace(
      /(?<=^version: |^appVersion: |ARG VERSION=|MOLDAU_VERSION = "|moldau-)\d+\.\d+\.\d+/gm,
      version,
    ),
  );
}
if (check && stale.length > 0) {
  console.error(`out of step with tools/build/workspace/packages.json: ${stale.join(", ")}\nrun: npm run sync`);
  process.exit(1);
}
