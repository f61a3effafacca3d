import { mkdtemp, rename, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { until, useStallFreeTime } from "@moldau/e2e-support";
import { EMPTY_LOG, encodeRaftMessage } from "@moldau/raft";
import { NotLeaderError, SupersededError } from "./quorum";
import { inspectQuorum, reinstateVoter } from "./recover-majority";
import { bytes, FakeCluster, text, type FakeNode } from "./testing/fake-cluster";

useStallFreeTime();

let directory: string;
let cluster: FakeCluster;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "moldau-quorum-"));
  const raft = { trailingEntries: 3, snapshotChunkBytes: 1000 };
  cluster = new FakeCluster([1, 2, 3], (id) => join(directory, String(id)), { tickMs: 5, raft, segmentBytes: 2000 });
  await Promise.all([1, 2, 3].map((id) => cluster.start(id)));
});
afterEach(async () => {
  await cluster.stopAll();
  await rm(directory, { recursive: true, maxRetries: 5 });
});

const active = (): Promise<FakeNode> => until("an active controller", () => cluster.active());

/** Proposes until one proposal is committed. The log may then contain the text more than once. */
async function commit(value: string): Promise<void> {
  for (;;) {
    const node = await active();
    try {
      await node.quorum.propose(bytes(value));
      return;
    } catch (error) {
      if (!(error instanceof NotLeaderError || error instanceof SupersededError)) throw error;
    }
  }
}

const texts = (node: FakeNode): string[] => node.committed.map((entry) => text(entry.payload));

it("elects one controller, whose entries are committed on all", async () => {
  const leader = await active();
  const outcomes = await Promise.all(Array.from({ length: 200 }, (_, i) => leader.quorum.propose(bytes(`entry ${i}`))));
  expect(outcomes.map((outcome) => outcome.epoch)).toEqual(outcomes.map(() => leader.quorum.epoch));
  for (const node of cluster.nodes.values()) {
    await until("all entries", () => node.committed.length === 200);
    expect(node.committed).toEqual(leader.committed);
    expect(node.quorum.leaderId).toBe(leader.quorum.nodeId);
  }
  const description = leader.quorum.describe();
  expect(description.voters.map((voter) => voter.id)).toEqual([1, 2, 3]);
  expect(description.highWatermark).toBe(outcomes.at(-1)!.index + 1);
  await until("no lag", () => leader.quorum.describe().voters.every((voter) => voter.lag === 0));
});

it("refuses proposals and reads on a follower", async () => {
  const leader = await active();
  const follower = [...cluster.nodes.values()].find((node) => node !== leader)!;
  await until("the follower's knowledge", () => follower.quorum.leaderId === leader.quorum.nodeId);
  await expect(follower.quorum.propose(bytes("x"))).rejects.toThrow(
    `controller ${leader.quorum.nodeId} leads the quorum`,
  );
  await expect(follower.quorum.readBarrier()).rejects.toThrow(NotLeaderError);
  await leader.quorum.readBarrier();
});

it("loses no committed entries when the leader is killed repeatedly", async () => {
  const acknowledged: string[] = [];
  for (let round = 0; round < 4; round++) {
    for (let i = 0; i < 10; i++) {
      await commit(`${round}.${i}`);
      acknowledged.push(`${round}.${i}`);
    }
    const leader = await active();
    await cluster.kill(leader.quorum.nodeId);
    await commit(`after ${round}`);
    acknowledged.push(`after ${round}`);
    await cluster.start(leader.quorum.nodeId);
  }
  await commit("last");
  for (const node of cluster.nodes.values()) await until("the last entry", () => texts(node).includes("last"));
  const [one, ...others] = [...cluster.nodes.values()];
  for (const other of others) expect(other.committed).toEqual(one!.committed);
  expect(texts(one!)).toEqual(expect.arrayContaining(acknowledged));
});

it("reports an entry only after the listener has finished all steps for the one before", async () => {
  const leaderId = (await active()).quorum.nodeId;
  const id = [1, 2, 3].find((each) => each !== leaderId)!;
  await cluster.kill(id);
  const values = ["a", "b", "c", "d"];
  for (const value of values.slice(0, 2)) await commit(value);
  const node = await cluster.start(id);
  const events: string[] = [];
  node.quorum.onCommitted(function* ({ payload }) {
    events.push(`begin ${text(payload)}`);
    let turns = 0;
    setImmediate(() => turns++);
    for (let step = 0; step < 5_000; step++) yield;
    events.push(`${text(payload)} after ${turns === 0 ? "no" : "some"} other turns`);
  });
  for (const value of values.slice(2)) await commit(value);
  await until("the last entry", () => events.length === 2 * values.length);
  expect(events).toEqual(values.flatMap((value) => [`begin ${value}`, `${value} after some other turns`]));
});

it("makes a disconnected leader step down, and rejects its pending proposals and reads", async () => {
  const leader = await active();
  cluster.cut(leader.quorum.nodeId);
  const pending = leader.quorum.propose(bytes("never")).catch((error: unknown) => error);
  const read = leader.quorum.readBarrier().catch((error: unknown) => error);
  expect(await pending).toBeInstanceOf(SupersededError);
  expect(await read).toBeInstanceOf(NotLeaderError);
  expect(leader.quorum.isActive).toBe(false);
  await commit("elsewhere");
  cluster.heal(leader.quorum.nodeId);
  await until("the entry of the next leader", () => texts(leader).includes("elsewhere"));
  expect(texts(leader)).not.toContain("never");
});

it("sends a snapshot in chunks, and the entries after it, to a member that needs deleted entries", async () => {
  const leader = await active();
  const away = [1, 2, 3].find((id) => id !== leader.quorum.nodeId)!;
  await cluster.kill(away);
  for (let i = 0; i < 60; i++) await leader.quorum.propose(bytes(`entry ${i}`.padEnd(100)));
  const state = bytes("state ".repeat(2000));
  await leader.quorum.saveSnapshot(leader.committed[49]!.index, state);
  expect(leader.quorum.describe().logStartOffset).toBeGreaterThan(10);

  const back = await cluster.start(away);
  await until("the newest entries", () => back.committed.at(-1)?.index === leader.committed.at(-1)!.index);
  expect(back.snapshots.map((snapshot) => snapshot.index)).toEqual([leader.committed[49]!.index]);
  expect(text(back.snapshots[0]!.bytes)).toBe(text(state));
  expect(back.committed).toEqual(leader.committed.slice(50));

  // The next start reads the snapshot from its own disk.
  await cluster.kill(away);
  const again = await cluster.start(away);
  await until("the newest entries again", () => again.committed.at(-1)?.index === leader.committed.at(-1)!.index);
  expect(again.snapshots.map((snapshot) => snapshot.index)).toEqual([leader.committed[49]!.index]);
});

it("transfers its leadership when it stops cleanly", async () => {
  const leader = await active();
  await commit("before");
  const others = [...cluster.nodes.values()].filter((node) => node !== leader);
  await leader.quorum.resign();
  expect(leader.quorum.isActive).toBe(false);
  const next = await active();
  expect(others).toContain(next);
  await leader.quorum.stop();
  cluster.nodes.delete(leader.quorum.nodeId);
  await commit("after");
});

it("drops messages that are damaged or from another cluster", async () => {
  const leader = await active();
  const epoch = leader.quorum.epoch;
  const message = encodeRaftMessage({ type: "heartbeat", from: 2, to: 1, term: 99, commit: 0, round: 0 });
  const foreign = { from: 2, to: 1, clusterId: "another", identity: EMPTY_LOG, message };
  await cluster.deliver(1, foreign);
  await cluster.deliver(1, { ...foreign, from: 77, clusterId: "test-cluster" });
  await cluster.deliver(1, { ...foreign, clusterId: "test-cluster", message: Uint8Array.of(1, 2, 3) });
  expect(cluster.nodes.get(1)!.logged.filter((line) => /^dropped|unrelated/.test(line))).toEqual([
    expect.stringMatching(/unrelated: controller 1 .*cluster test-cluster.*controller 2 .*cluster another/),
    "dropped a quorum message that is not for this node",
    "dropped a damaged quorum message",
  ]);
  await commit("still here");
  expect(leader.quorum.epoch).toBe(epoch);
});

it("recovers from two lost disks with the remaining log", async () => {
  await commit("kept");
  await until("the entry", () => texts(cluster.nodes.get(3)!).includes("kept"));
  await cluster.stopAll();
  for (const id of [1, 2]) await rm(join(directory, String(id)), { recursive: true, maxRetries: 5 });
  await Promise.all([1, 2, 3].map((id) => cluster.start(id)));
  const recovery = { peers: cluster.peersOf(3), callerNodeId: 3, voterIds: [1, 2, 3] };
  const { plan, statuses } = await inspectQuorum(recovery, []);
  expect(plan).toMatchObject({ kind: "reinstate", nodeIds: [1], source: { nodeId: 3 } });
  const voter = statuses.find(({ nodeId }) => nodeId === 1)!;
  expect(await reinstateVoter(recovery, { ...voter, directoryId: "another" })).toBe(false);
  expect(await reinstateVoter(recovery, voter)).toBe(true);
  await commit("new");
  for (const node of cluster.nodes.values())
    await until("both entries", () => ["kept", "new"].every((each) => texts(node).includes(each)));
  await until("the end of all recoveries", async () =>
    (await inspectQuorum(recovery, [])).statuses.every(({ isRecovering }) => !isRecovering),
  );
});

it("catches up a voter whose volume returns after a start without it, under the same leader", async () => {
  await commit("created a");
  const leader = await active();
  const id = cluster.ids.find((each) => each !== leader.quorum.nodeId)!;
  const data = cluster.directoryOf(id);
  const hasAll = (value: string) => until(`${id} has ${value}`, () => texts(cluster.nodes.get(id)!).includes(value));
  await hasAll("created a");
  await cluster.nodes.get(id)!.quorum.stop();
  await rename(data, `${data}.volume`);
  await cluster.start(id);
  await hasAll("created a");
  await cluster.nodes.get(id)!.quorum.stop();
  await rm(data, { recursive: true });
  await rename(`${data}.volume`, data);
  await cluster.start(id);
  await commit("later");
  await hasAll("later");
});
