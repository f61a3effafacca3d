// Clients choose group ids. These commands print them outside of tables.
import type { GroupDescription } from "@moldau/client";
import { run } from "./run";
import { FakeCluster } from "./testing/fake-cluster";
import { fakeTerminal } from "./testing/fake-terminal";

const NAME = "a\u001b[2J\nforged";
const SHOWN = "a\\u001b[2J\\nforged";

async function moldau(...args: string[]): Promise<string> {
  const cluster = new FakeCluster();
  for (const groupId of [NAME, "audit"])
    cluster.groups.set(groupId, { groupId, state: "Empty", members: [] } as unknown as GroupDescription);
  cluster.findings = [{ check: "consumers", level: "warning", subject: NAME, message: `group ${NAME} is behind` }];
  const terminal = fakeTerminal(cluster);
  await run(args, terminal);
  return terminal.out().toString();
}

it.each(["doctor", "cluster health", `group delete ${NAME}`])("%j keeps a name in its line", async (command) => {
  expect(await moldau(...command.split(" "))).toContain(SHOWN);
});

it("does not offer such a name to the shell", async () => {
  expect(await moldau("__complete", "--", "group", "describe", "a")).toBe("audit\tEmpty\n");
});
