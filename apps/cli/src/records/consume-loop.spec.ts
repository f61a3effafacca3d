import { KafkaError } from "@moldau/base";
import type { IncomingRecord } from "@moldau/client";
import { consumeLoop, type ConsumeRun } from "./consume-loop";
import { run } from "../run";
import { FakeCluster } from "../testing/fake-cluster";
import { FakeClientError } from "../testing/fake-errors";
import { fakeTerminal } from "../testing/fake-terminal";

function clusterOf(...values: string[]): FakeCluster {
  const cluster = new FakeCluster();
  cluster.addTopic("t", 1);
  for (const value of values) cluster.append({ topic: "t", value });
  return cluster;
}

function loop(cluster: FakeCluster, change: Partial<ConsumeRun> = {}) {
  const consumer = cluster.client().createConsumer({ bootstrap: [], groupId: "g", offsetReset: "earliest" });
  const written: IncomingRecord[] = [];
  const never = new AbortController().signal;
  const start = async () => {
    await consumer.subscribe(["t"]);
    return consumeLoop({
      consumer,
      write: async (records) => void written.push(...records),
      end: { kind: "caught-up" },
      interrupted: never,
      gone: never,
      nowMs: () => 0,
      ...change,
    });
  };
  return { start, written, consumer };
}

it("an interrupted member commits what was printed, with exit status 0", async () => {
  const cluster = clusterOf("a", "b", "c");
  const terminal = fakeTerminal(cluster, {
    onWrite: (written) => {
      if (written.toString().includes("c")) terminal.interrupt();
    },
  });
  expect(await run(["consume", "t", "-g", "g"], terminal)).toBe(0);
  expect(terminal.out().toString()).toBe("a\nb\nc\n");
  expect(cluster.committed.get("g")?.get("t-0")?.offset).toBe(3);
});

it("a closed output ends the command silently; records that were not written are not committed", async () => {
  const cluster = clusterOf("a", "b", "c");
  const terminal = fakeTerminal(cluster, { onWrite: () => terminal.hangUp() });
  expect(await run(["consume", "t", "-g", "g"], terminal)).toBe(0);
  expect(terminal.err()).toBe("");
  expect(cluster.committed.get("g")).toBeUndefined();
});

it("reads exactly --count records, so that the next member continues behind them", async () => {
  const cluster = clusterOf("a", "b", "c", "d");
  const first = fakeTerminal(cluster);
  expect(await run(["consume", "t", "-g", "g", "-c", "3"], first)).toBe(0);
  expect(first.out().toString()).toBe("a\nb\nc\n");
  const second = fakeTerminal(cluster);
  expect(await run(["consume", "t", "-g", "g", "-e"], second)).toBe(0);
  expect(second.out().toString()).toBe("d\n");
});

it.each([
  [["-D", "\\t"], 0, "a\tb\t"],
  [["-D", "%s"], 0, "a%sb%s"],
  [["-D", ";", "-f", "%s"], 2, ""],
  [["-D", ";", "--json"], 2, ""],
])("with %j, exits with %d and prints %j", async (flags, status, out) => {
  const terminal = fakeTerminal(clusterOf("a", "b"));
  expect(await run(["consume", "t", "-e", ...flags], terminal)).toBe(status);
  expect(terminal.out().toString()).toBe(out);
});

it("ends at the end offsets of the start, even while records are written", async () => {
  const cluster = clusterOf("a", "b", "c");
  const terminal = fakeTerminal(cluster, { onWrite: () => cluster.append({ topic: "t", value: "more" }) });
  expect(await run(["consume", "t", "-e"], terminal)).toBe(0);
  expect(terminal.out().toString()).toBe("a\nb\nc\n");
});

it("commits at intervals, not after every poll", async () => {
  const cluster = clusterOf("a", "b", "c", "d", "e", "f", "g", "h");
  let nowMs = 0;
  const { start, consumer } = loop(cluster, { commitIntervalMs: 1000, nowMs: () => (nowMs += 300) });
  const commit = jest.spyOn(consumer, "commit");
  expect(await start()).toEqual({ records: 8, ended: "end" });
  expect(commit).toHaveBeenCalledTimes(1);
});

it("tolerates a commit that fails due to a rebalance, but not a forbidden one", async () => {
  let nowMs = 0;
  const change = { commitIntervalMs: 1, nowMs: () => (nowMs += 10) };
  const moving = loop(clusterOf("a"), change);
  jest.spyOn(moving.consumer, "commit").mockRejectedValue(new FakeClientError(KafkaError.REBALANCE_IN_PROGRESS));
  expect(await moving.start()).toEqual({ records: 1, ended: "end" });
  const forbidden = loop(clusterOf("a", "b", "c"), change);
  jest
    .spyOn(forbidden.consumer, "commit")
    .mockRejectedValue(new FakeClientError(KafkaError.GROUP_AUTHORIZATION_FAILED));
  await expect(forbidden.start()).rejects.toThrow("GROUP_AUTHORIZATION_FAILED");
});

it("waits for the group's assignment before it ends for lack of records", async () => {
  let polls = 0;
  const { start } = loop(clusterOf(), { joined: () => ++polls > 3 });
  expect(await start()).toEqual({ records: 0, ended: "end" });
  expect(polls).toBeGreaterThan(3);
});

it("reports once that existing records do not arrive, and keeps waiting", async () => {
  const at = { topic: "t", partition: 0, position: 3, highWatermark: 9 };
  let nowMs = 0;
  const stalls: unknown[] = [];
  const interruption = new AbortController();
  async function poll(): Promise<IncomingRecord[]> {
    if ((nowMs += 1000) === 60_000) interruption.abort();
    return [];
  }
  const consumer = { poll, commit: async () => undefined, assignment: () => [at] } as unknown as ConsumeRun["consumer"];
  const onStall = ({ position }: { position: number }) => void stalls.push({ position, nowMs });
  const { start } = loop(clusterOf(), { consumer, nowMs: () => nowMs, interrupted: interruption.signal, onStall });
  expect(await start()).toEqual({ records: 0, ended: "interrupted" });
  expect(stalls).toEqual([{ position: 3, nowMs: 10_000 }]);
});
