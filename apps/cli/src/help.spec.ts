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

it("lists the commands if there is none of that name", () => {
  expect(moldau("help topci")).toMatchObject({ status: 2, stderr: expect.stringContaining("needs one of up, status") });
});
