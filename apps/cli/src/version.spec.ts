import { readFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "./run";
import { FakeCluster } from "./testing/fake-cluster";
import { fakeTerminal } from "./testing/fake-terminal";

const { version } = JSON.parse(readFileSync(join(__dirname, "../../../package.json"), "utf8")) as { version: string };

it.each(["--version", "kafka-topics --version"])("moldau %s prints the version of the package", async (line) => {
  const terminal = fakeTerminal(new FakeCluster());
  expect(await run(line.split(" "), terminal)).toBe(0);
  expect(terminal.out().toString()).toBe(`${version}\n`);
});
