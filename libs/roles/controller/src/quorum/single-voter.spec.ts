import { mkdtemp, readdir, rm, stat, truncate, writeFile, readFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { until } from "@moldau/e2e-support";
import { NotLeaderError } from "./quorum";
import { bytes, FakeCluster, text, type FakeNode } from "./testing/fake-cluster";

let directory: string;
let running: FakeNode[] = [];

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "moldau-quorum-"));
});
afterEach(async () => {
  await Promise.all(running.map((node) => node.quorum.stop()));
  running = [];
  await rm(directory, { recursive: true });
});

async function start(settings: { segmentBytes?: number; clusterId?: string; tickMs?: number } = {}): Promise<FakeNode> {
  const raft = { trailingEntries: 2 };
  const node = await new FakeCluster([201], () => directory, { tickMs: 50, raft, ...settings }).start(201);
  running.push(node);
  return node;
}

async function stop(node: FakeNode): Promise<void> {
  await node.quorum.stop();
  running = running.filter((each) => each !== node);
}

const logDirectory = (): string => join(directory, "__cluster_metadata-0");

it("leads without waiting for an election timeout", async () => {
  // Not even the first tick comes within the test's time.
  const node = await start({ tickMs: 3_600_000 });
  await until("leadership", () => node.quorum.isActive);
  expect(node.leadership.at(-1)).toEqual({ active: true, leaderId: 201, epoch: 1 });
});

it("commits proposals in order, and reports each entry once again after a restart", async () => {
  const first = await start();
  await until("leadership", () => first.quorum.isActive);
  const outcomes = await Promise.all(Array.from({ length: 100 }, (_, i) => first.quorum.propose(bytes(`entry ${i}`))));
  expect(first.committed.map((entry) => text(entry.payload))).toEqual(outcomes.map((_, i) => `entry ${i}`));
  expect(first.committed.map(({ index, epoch }) => ({ index, epoch }))).toEqual(outcomes);
  await first.quorum.readBarrier();
  await stop(first);
  await expect(first.quorum.propose(bytes("too late"))).rejects.toThrow(NotLeaderError);

  const second = await start();
  await until("leadership", () => second.quorum.isActive);
  expect(second.quorum.epoch).toBe(2);
  expect(second.committed).toEqual(first.committed);
});

it("starts from a snapshot, and deletes the log before it", async () => {
  const first = await start({ segmentBytes: 1000 });
  await until("leadership", () => first.quorum.isActive);
  for (let i = 0; i < 60; i++) await first.quorum.propose(bytes(`entry ${i}`.padEnd(50)));
  const at = first.committed[49]!;
  const before = (await readdir(logDirectory())).filter((name) => name.endsWith(".raftlog")).length;
  await first.quorum.saveSnapshot(at.index, bytes("the state after fifty"));
  await first.quorum.propose(bytes("one more"));
  const after = (await readdir(logDirectory())).filter((name) => name.endsWith(".raftlog")).length;
  expect(after).toBeLessThan(before);
  expect(first.quorum.describe()).toMatchObject({ snapshotIndex: at.index, leaderId: 201 });
  await stop(first);

  const second = await start({ segmentBytes: 1000 });
  await until("leadership", () => second.quorum.isActive);
  expect(second.snapshots.map((snapshot) => [snapshot.index, snapshot.epoch, text(snapshot.bytes)])).toEqual([
    [at.index, at.epoch, "the state after fifty"],
  ]);
  expect(second.committed).toEqual(first.committed.slice(50));
});

it("removes an incomplete write, and keeps all entries before it", async () => {
  const first = await start();
  await until("leadership", () => first.quorum.isActive);
  for (let i = 0; i < 4; i++) await first.quorum.propose(bytes(`entry ${i}`));
  const endBefore = await readFile(join(logDirectory(), "log-end"));
  await first.quorum.propose(bytes("entry 4"));
  await stop(first);
  await writeFile(join(logDirectory(), "log-end"), endBefore);
  const path = join(logDirectory(), "00000000000000000001.raftlog");
  await truncate(path, (await stat(path)).size - 3);

  const second = await start();
  await until("leadership", () => second.quorum.isActive);
  expect(second.logged).toContain("removed an incomplete write at the end of the metadata log");
  expect(second.committed.map((entry) => text(entry.payload))).toEqual(["entry 0", "entry 1", "entry 2", "entry 3"]);
});

it("refuses a log with damage in a synced part", async () => {
  const first = await start();
  await until("leadership", () => first.quorum.isActive);
  for (let i = 0; i < 5; i++) await first.quorum.propose(bytes(`entry ${i}`));
  await stop(first);
  const path = join(logDirectory(), "00000000000000000001.raftlog");
  const content = await readFile(path);
  content[content.indexOf("entry 1")]! ^= 0xff;
  await writeFile(path, content);
  await expect(start()).rejects.toThrow(/damaged at byte \d+.*empty this directory|backup/);
});

it("refuses the directory of another cluster", async () => {
  const first = await start();
  await until("leadership", () => first.quorum.isActive);
  await stop(first);
  await expect(start({ clusterId: "another" })).rejects.toThrow(/belongs to cluster test-cluster, but this is another/);
});

it("throws if a listener is registered too late", async () => {
  const node = await start();
  await until("leadership", () => node.quorum.isActive);
  expect(() => node.quorum.onCommitted(() => undefined)).toThrow(/immediately after startQuorum/);
});

it("stops if a listener throws", async () => {
  const cluster = new FakeCluster([201], () => directory, {});
  const node = await cluster.start(201);
  running.push(node);
  node.quorum.onCommitted(() => {
    throw new Error("the image is inconsistent");
  });
  await until("leadership", () => node.quorum.isActive);
  await expect(node.quorum.propose(bytes("x"))).rejects.toThrow();
  expect(node.failures.map((failure) => failure.message)).toEqual(["the image is inconsistent"]);
  expect(node.quorum.isActive).toBe(false);
});
