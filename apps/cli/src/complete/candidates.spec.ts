import { createProgram } from "../program";
import { FakeCluster } from "../testing/fake-cluster";
import { fakeTerminal } from "../testing/fake-terminal";
import { complete } from "./candidates";

const { program } = createProgram(fakeTerminal(new FakeCluster()));

function completing(line: string) {
  const { candidates, ...rest } = complete(program, line.split(" "));
  return { ...rest, words: candidates.map(({ word }) => word) };
}

it("completes commands and arguments at any position", () => {
  expect(completing("topic ").words).toEqual([
    "create",
    "list",
    "describe",
    "skew",
    "alter",
    "reassign",
    "redrive",
    "delete",
    "undelete",
  ]);
  expect(completing("--bootstrap a:1 topic ").words).toContain("create");
  expect(completing("--bootstrap=a:1 topic describe ")).toMatchObject({
    source: "topics",
    target: { bootstrap: "a:1" },
  });
  expect(completing("topic describe --bootstrap a:1 ")).toMatchObject({
    source: "topics",
    target: { bootstrap: "a:1" },
  });
  expect(completing("produce orders ").source).toBeUndefined();
  expect(completing("produce -H a=b -z lz4 ").source).toBe("topics");
  expect(completing("produce -- ").source).toBe("topics");
  expect(completing("topic delete a b ").source).toBe("topics");
  expect(completing("group describe ").source).toBe("groups");
});

it("completes values of options", () => {
  expect(completing("consume t --offset ").words).toEqual(["beginning", "end", "stored"]);
  expect(completing("consume t -o ").words).toEqual(["beginning", "end", "stored"]);
  expect(completing("consume t -g ")).toMatchObject({ source: "groups", words: [] });
  expect(completing("topic alter t --delete-config ").source).toBe("config-keys");
  expect(completing("topic list --output=y")).toMatchObject({ prefix: "--output=", typed: "y" });
  expect(completing("topic list --nonsense=y").words).toEqual([]);
  // Keys of records cannot be completed.
  expect(completing("produce t -k ")).toMatchObject({ source: undefined, words: [] });
});

it("completes a command's own options and the global ones", () => {
  const { words } = completing("topic create -");
  expect(words).toEqual(expect.arrayContaining(["--partitions", "--config", "--bootstrap", "--output", "--help"]));
  expect(words).not.toContain("--key");
});

it("every command's help has examples", () => {
  const all = [program, ...program.commands.flatMap((command) => [command, ...command.commands])];
  const without = all.filter((command) => {
    let help = "";
    const { writeOut } = command.configureOutput();
    command.configureOutput({ writeOut: (text: string) => (help += text) });
    command.outputHelp();
    command.configureOutput({ writeOut });
    return !help.includes("\nExamples:\n");
  });
  expect(without.map((command) => command.name())).toEqual([]);
});
