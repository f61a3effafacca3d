import { type ControlSettings, NodeSessions } from "@moldau/control";
import { VirtualClock } from "@moldau/e2e-support";
import { ControllerQueue } from "../metadata/controller-queue";
import { Fencing } from "./fencing";
import { MetadataLog } from "../metadata/metadata-log";
import { FakeQuorum, registration } from "../testing/fake-quorum";

const sessionTimeoutMs = 9_000;
let clock: VirtualClock;
let quorum: FakeQuorum;
let metadata: MetadataLog;
let sessions: NodeSessions;
let fencing: Fencing;
let logged: string[];
/** Difference between the controller's clock and its timers, as after a pause of the process. */
let aheadMs: number;
const nowMs = () => clock.monotonicMs() + aheadMs;

beforeEach(() => {
  clock = new VirtualClock();
  aheadMs = 0;
  logged = [];
  quorum = new FakeQuorum();
  metadata = new MetadataLog();
  metadata.follow(quorum);
  sessions = new NodeSessions(sessionTimeoutMs);
  const settings = { topicDefaults: new Map(), sessionTimeoutMs } as Pick<
    ControlSettings,
    "topicDefaults" | "sessionTimeoutMs"
  >;
  const note = (_: unknown, message: string) => void logged.push(message);
  fencing = new Fencing({
    queue: new ControllerQueue({ quorum, metadata, clock }),
    image: () => metadata.image,
    isActive: () => quorum.isActive,
    sessions,
    settings,
    clock: { after: clock.after, every: clock.every, monotonicMs: nowMs },
    log: { warn: note, error: note } as never,
  });
  for (const nodeId of [1, 2]) {
    const epoch = quorum.commitOthers(registration(nodeId));
    sessions.touch(nodeId, epoch, nowMs());
  }
});
afterEach(() => fencing.stop());

const fenced = () => [...metadata.image.brokers.values()].filter((node) => node.fenced).map((node) => node.nodeId);
async function pass(ms: number): Promise<void> {
  await clock.advance(ms);
  quorum.commit();
  await clock.advance(0);
}

it("fences a node when its session has ended, but not nodes that send heartbeats", async () => {
  fencing.watch();
  for (let i = 0; i < 4; i++) {
    await pass(2_000);
    sessions.touch(2, metadata.image.brokers.get(2)!.epoch, nowMs());
  }
  expect(fenced()).toEqual([]);
  await pass(1_100);
  expect(fenced()).toEqual([1]);
  await pass(9_000);
  expect(fenced()).toEqual([1, 2]);
  expect(clock.timerCount).toBe(0);
});

it("has one timer and does not poll", async () => {
  fencing.watch();
  fencing.watch();
  expect(clock.timerCount).toBe(1);
  await pass(8_000);
  expect(clock.timerCount).toBe(1);
  expect(logged).toEqual([]);
});

it("gives all nodes a full session timeout after the controller itself was paused", async () => {
  fencing.watch();
  aheadMs = 60_000;
  await pass(9_001);
  expect(fenced()).toEqual([]);
  expect(logged).toEqual([expect.stringContaining("was paused")]);
  await pass(9_001);
  expect(fenced()).toEqual([1, 2]);
});

it.each([
  ["fences the next node at once after a slow fencing", 0, [1, 2]],
  ["notices a pause during a fencing", 5_000, [1]],
])("%s", async (_, pauseMs, expected) => {
  await pass(100);
  sessions.touch(2, metadata.image.brokers.get(2)!.epoch, nowMs());
  fencing.watch();
  // The quorum does not commit meanwhile.
  await clock.advance(8_950);
  aheadMs = pauseMs;
  await pass(4_000);
  await pass(10);
  expect(fenced()).toEqual(expected);
  expect(logged.filter((line) => line.includes("was paused"))).toHaveLength(Number(pauseMs > 0));
});

it("does nothing while another controller is active, and repeats failed attempts", async () => {
  quorum.isActive = false;
  fencing.watch();
  expect(clock.timerCount).toBe(0);
  quorum.isActive = true;
  fencing.watch();
  quorum.refusals = 2;
  await pass(9_001);
  expect(fenced()).toEqual([]);
  await pass(200);
  expect(fenced()).toEqual([1, 2]);
});
