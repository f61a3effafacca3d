import type { MirroredPartitionStatus, MirrorNote, MirrorStatus } from "@moldau/extensions";
import { assessHealth, type HealthOptions } from "./health";

const note = (level: MirrorNote["level"], kind: MirrorNote["kind"]) => ({
  level,
  kind,
  subject: "",
  message: "A\nnote.",
});
const withPartition = (partition: Partial<MirroredPartitionStatus>) =>
  ({ topics: [{ name: "orders", state: "copying", partitions: [{ partition: 1, ...partition }] }] }) as MirrorStatus;
const lateWrite = { ...note("warning", "write"), subject: "orders" };
const stopped = withPartition({ stop: { kind: "expired", message: "" } });
const retried = withPartition({ problem: "The broker is down." });

function healthOf(mirror: Partial<MirrorStatus> | Error, options?: HealthOptions) {
  const well = { name: "old", phase: "mirroring", lagRecords: 0, lagSeconds: 0, topics: [], notes: [] };
  const { status, problems, warnings, checks } = assessHealth(
    {
      nodes: [{ nodeId: 1, roles: ["broker"], state: "up" }],
      controllerId: 1,
      quorum: undefined,
      topics: [],
      minInSync: new Map(),
      pipeline: { findings: [], counts: { mirrors: 1 }, hiddenPartitions: "in-sync" },
      mirrors: mirror instanceof Error ? mirror : [{ ...well, ...mirror } as MirrorStatus],
    },
    options,
  );
  return [status, checks.find(({ name }) => name === "mirrors")!.status, ...problems, ...warnings];
}

it.each<Partial<MirrorStatus>>([
  {},
  { lagRecords: 500, lagSeconds: 30 },
  { ...retried, lagSeconds: 3 },
  { notes: [note("warning", "write"), note("warning", "user")] },
  { phase: "failed-over", lagSeconds: null, notes: [note("problem", "source"), note("warning", "write")] },
])("finds nothing in a mirror that works or has ended (%#)", (mirror) => {
  expect(healthOf(mirror)).toEqual(["healthy", "ok"]);
});

it.each<[Partial<MirrorStatus>, string]>([
  [{ ...stopped, lagRecords: 9, lagSeconds: 900 }, "has 1 stopped partition: orders-1 (expired)"],
  [{ ...retried, lagSeconds: 900, notes: [note("problem", "source")] }, "is not copying: A note"],
  [{ ...retried, lagSeconds: 20 }, "cannot copy orders-1: The broker is down"],
  [{ notes: [note("problem", "topic"), note("problem", "permission")] }, "has a problem: A note (and 1 more)"],
  [{ phase: "promoted", notes: [lateWrite] }, "has ended, but its source has later writes: A note"],
])("degrades the cluster for a mirror that needs an administrator (%#)", (mirror, predicate) => {
  expect(healthOf(mirror)).toEqual(["degraded", "degraded", `mirror old ${predicate}`]);
});

it("warns of lag, of a pause, and of writes to a topic that was taken over alone", () => {
  expect(healthOf({ notes: [lateWrite] })).toEqual(["healthy", "warning", expect.stringContaining("later writes")]);
  const lag = { lagRecords: 9, lagSeconds: 300 };
  expect(healthOf(lag)).toEqual(["healthy", "warning", "mirror old is 5 min behind its source"]);
  expect(healthOf({ ...lag, isPaused: true })).toEqual(["healthy", "warning", "mirror old is paused"]);
});

it("does not take mirrors that were not described for healthy", () => {
  expect(healthOf(new Error("no response"))).toEqual([
    "unknown",
    "unknown",
    "the mirrors cannot be examined: no response",
  ]);
});

it("does not hold up a rolling restart", () => {
  for (const mirror of [stopped, new Error("no response")])
    expect(healthOf(mirror, { scope: "cluster" })[0]).toBe("healthy");
});

it.each(["mirroring", "failed-over"] as const)(
  "repeats a note about lost or repeated records in the phase %s",
  (phase) => {
    const notes = [{ ...note("warning", "group"), affectsData: true }];
    expect(healthOf({ phase, notes })).toEqual(["healthy", "warning", "mirror old reports: A note"]);
  },
);
