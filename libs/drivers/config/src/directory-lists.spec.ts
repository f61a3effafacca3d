import { homedir } from "node:os";
import { join, resolve } from "node:path";
import { joinDirectories, loadConfig } from "./index";

const load = (settings: Record<string, string>) => loadConfig({ overrides: new Map(Object.entries(settings)) });

it.each(["Weber, Ada", "a,b%2C#?", "100%", "ä ,~"])("%j stays one directory", (name) => {
  const paths = [resolve(name, "one"), resolve("two")];
  const config = load({ "log.dirs": joinDirectories(paths) });
  expect([config.list("log.dirs"), config.list("metadata.log.dir")]).toEqual([paths, paths]);
  expect(load({ "metadata.log.dir": paths[0]! }).list("metadata.log.dir")).toEqual([paths[0]]);
});

it("a single path below ~ keeps its comma and space", () => {
  expect(load({ "moldau.log.file": "~/a, b/log" }).string("moldau.log.file")).toBe(join(homedir(), "a, b/log"));
});

it("rejects a URL that is not a path", () => {
  expect(() => load({ "log.dirs": "file:///a%2Fb" })).toThrow("log.dirs: ");
});
