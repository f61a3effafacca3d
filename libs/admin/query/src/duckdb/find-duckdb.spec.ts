import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { findDuckDb } from "./find-duckdb";

const folder = mkdtempSync(join(tmpdir(), "moldau-find-duckdb-"));
afterAll(() => rmSync(folder, { recursive: true }));

function project(name: string, source: string): string {
  const path = join(folder, name, "node_modules/@duckdb/node-api");
  mkdirSync(path, { recursive: true });
  writeFileSync(join(path, "index.js"), source);
  return join(folder, name);
}

const withVersion = (version: string) => project(version, `exports.version = () => "v${version}";`);

it("takes the first installation that is recent enough, also from a global directory", () => {
  const global = join(withVersion("1.10.0"), "node_modules");
  expect(findDuckDb([folder, withVersion("1.2.0"), global]).version()).toBe("v1.10.0");
});

it("prints the install command, and what is wrong with an installation", () => {
  expect(() => findDuckDb([folder])).toThrow("needs DuckDB; install it with npm install @duckdb/node-api");
  expect(() => findDuckDb([withVersion("1.2.0")])).toThrow("1.5 or later, but found 1.2.0; install");
  expect(() => findDuckDb([project("broken", 'throw new Error("no binary");')])).toThrow("does not load (no binary)");
});
