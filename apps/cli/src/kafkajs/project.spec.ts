import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { findCopies, needsVersion1 } from "./installed-copies";
import { readManifest } from "./manifest";
import { packageManagerOf, writeOverride } from "./override";

let folder: string;
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), "moldau-kafkajs-"))));
afterEach(() => rmSync(folder, { recursive: true }));

function write(path: string, contents: object | string): void {
  mkdirSync(dirname(join(folder, path)), { recursive: true });
  writeFileSync(join(folder, path), typeof contents === "string" ? contents : JSON.stringify(contents));
}

const kafkajs = "file:./new.tgz";

it.each([
  ["npm", { overrides: { kafkajs: "$kafkajs" } }],
  ["yarn", { resolutions: { kafkajs } }],
  ["pnpm", { pnpm: { overrides: { kafkajs } } }],
] as const)("writes the override of %s", (name, expected) => {
  write("package.json", { devDependencies: { kafkajs: "^2", pg: "8" } });
  writeOverride(folder, "new.tgz", { name, major: 10 });
  expect(readManifest(folder)).toEqual({ devDependencies: { kafkajs, pg: "8" }, ...expected });
});

it("adds to the overrides in pnpm's workspace file, and keeps its comments", () => {
  write("package.json", {});
  write("pnpm-workspace.yaml", "# Ours\noverrides:\n  pg: latest\n");
  writeOverride(folder, "new.tgz", { name: "pnpm", major: 10 });
  const text = readFileSync(join(folder, "pnpm-workspace.yaml"), "utf8");
  expect(text).toBe(`# Ours\noverrides:\n  pg: latest\n  kafkajs: ${kafkajs}\n`);
});

it("does not guess between two package managers", () => {
  write("package.json", {});
  write("yarn.lock", "");
  expect(packageManagerOf(folder)).toBe("yarn");
  write("pnpm-lock.yaml", "");
  expect(() => packageManagerOf(folder)).toThrow("uses pnpm and yarn");
});

it("finds the copies that can be loaded, also in workspaces and behind pnpm's links", () => {
  write("node_modules/kafkajs/package.json", { name: "kafkajs", version: "2.2.4", moldau: "0.6.0" });
  write("packages/api/node_modules/kafkajs/package.json", { name: "kafkajs", version: "2.1.0" });
  write("node_modules/.pnpm/bus/node_modules/bus/package.json", { name: "bus", dependencies: { kafkajs: "^1.15" } });
  write("node_modules/.pnpm/bus/node_modules/kafkajs/package.json", { name: "kafkajs", version: "1.16.0" });
  write("node_modules/.pnpm/unused/node_modules/kafkajs/package.json", { name: "kafkajs", version: "1.0.0" });
  symlinkSync(join(folder, "node_modules/.pnpm/bus/node_modules/bus"), join(folder, "node_modules/bus"), "junction");
  const { copies, dependentsOfVersion1 } = findCopies(folder);
  expect(copies.map(({ version, moldau }) => `${version} ${moldau}`)).toEqual([
    "1.16.0 null",
    "2.2.4 0.6.0",
    "2.1.0 null",
  ]);
  expect(dependentsOfVersion1).toEqual(["bus"]);
});

it("names a package of a pnpm workspace that needs kafkajs 1, and passes over what it cannot read", () => {
  write("packages/old/package.json", { name: "old", dependencies: { kafkajs: "^1.16.0" } });
  write("packages/old/node_modules/kafkajs/package.json", { name: "kafkajs", version: "2.2.4", moldau: "0.6.0" });
  write("fixtures/package.json", "{");
  symlinkSync(join(folder, "loop"), join(folder, "loop"), "junction");
  expect(findCopies(folder).dependentsOfVersion1).toEqual(["old"]);
});

it.each([
  ["package.json", { workspaces: ["packages/*"] }],
  ["pnpm-workspace.yaml", ""],
])("names the root of the workspace that %s declares", (file, contents) => {
  write(file, contents);
  write("packages/api/package.json", {});
  expect(() => packageManagerOf(join(folder, "packages/api"))).toThrow(`run this command in ${folder},`);
  write("packages/api/yarn.lock", "");
  expect(packageManagerOf(join(folder, "packages/api"))).toBe("yarn");
});

it("recognizes the ranges that exclude kafkajs 2", () => {
  const ranges = ["1.x", "~1.16.0", ">=1.12 <2", "^1.15 || ^2", ">=1.4", "2.2.4", "*"];
  expect(ranges.filter((kafkajs) => needsVersion1({ dependencies: { kafkajs } }))).toEqual(ranges.slice(0, 3));
});
