import { spawnSync } from "node:child_process";
import { join } from "node:path";

const launcher = join(__dirname, "../bin/moldau.cjs");

function moldau(line: string) {
  const { status, stdout, stderr } = spawnSync(process.execPath, [launcher, ...line.split(" ")], { encoding: "utf8" });
  return { status, stdout, stderr };
}

it.each([
  ["help produce", "produce --help"],
  ["topic help list", "topic list --help"],
  ["help server", "server --help"],
])("moldau %s succeeds, and prints the same as moldau %s", (line, withFlag) => {
  const { stdout } = moldau(withFlag);
  expect(stdout).toContain(`moldau ${withFlag.replace(" --help", "")}`);
  expect(moldau(line)).toEqual({ status: 0, stdout, stderr: "" });
});

it.each([
  ["help topci", "unknown command 'topci' (see moldau --help)"],
  ["topic help lsit", "unknown command 'lsit' (see moldau topic --help)"],
  ["server --confg x", "unknown option '--confg'; see moldau server --help"],
  ["server --config", "option '--config <value>' argument missing; see moldau server --help"],
  ["log --files", "log needs dump or export-metadata instead of '--files'; see moldau log --help"],
  ["cert node", "required option '--roles <list>' not specified; see moldau cert node --help"],
  ["status x", "too many arguments. Expected 0 arguments but got 1: x; see moldau status --help"],
])("moldau %s names the mistake and the help that applies", (line, message) => {
  expect(moldau(line)).toEqual({ status: 2, stdout: "", stderr: `moldau: ${message}\n` });
});

it("does not take an option's value for the command help", () => {
  expect(moldau("--profile help topic")).toMatchObject({
    status: 2,
    stderr: expect.stringContaining("moldau topic needs one of"),
  });
});

it("names the remedy for a missing file", () => {
  expect(moldau("topic list --command-config missing.properties")).toMatchObject({
    status: 1,
    stderr: expect.stringMatching(/^moldau: ENOENT.*missing\.properties'; check the path, or create the file\n$/),
  });
});
