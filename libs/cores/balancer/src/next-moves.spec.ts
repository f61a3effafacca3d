import { atOnce } from "@moldau/base";
import { checkDrain } from "./check-drain";
import type { Plan } from "./cluster";
import { clusterOf, disk, down, GB, lost, on123, type Partition, plan, times, up } from "./testing/small-clusters";

const brief = (moves: Plan["moves"]) => moves.map(({ goal, partition, to }) => `${goal} ${partition}: ${to.join()}`);
const obstaclesOf = ({ obstacles }: Plan) => obstacles.map(({ message }) => message).join("\n");

describe("repair", () => {
  it("follows the mode", () => {
    const cluster = clusterOf([up, up, lost, up], [on123]);
    expect(plan(cluster).moves).toMatchObject([{ to: [1, 2, 4], reason: "broker 3 is lost", bytes: GB }]);
    expect(plan(cluster, { mode: "advise" })).toMatchObject({ moves: [], advised: [{ goal: "repair" }] });
    expect(plan(cluster, { mode: "off" })).toMatchObject({ moves: [], advised: [] });
  });

  it("needs no load reports, and begins with the fewest in-sync replicas", () => {
    const brokers = [up, up, lost, up].map((each) => ({ directories: undefined, ...each }));
    const cluster = clusterOf(
      brokers,
      [on123, { isr: [1], ...on123 }].map((each) => ({ bytes: undefined, ...each })),
    );
    expect(brief(plan(cluster, { movesPerBroker: 1 }).moves)).toEqual(["repair 1: 1,2,4"]);
  });

  it("replaces a replica whose directory has been offline for long enough", () => {
    const planWith = (areFailuresFinal: boolean) =>
      plan(clusterOf([up, up, { areFailuresFinal }, up], [{ failed: [3], ...on123 }, on123]));
    expect(planWith(false).moves).toEqual([]);
    expect(brief(planWith(true).moves)).toEqual(["repair 0: 1,2,4"]);
  });

  it("does not take one lost machine of three for an outage", () => {
    expect(brief(plan(clusterOf([up, up, lost], [{ replicas: [1, 3] }])).moves)).toEqual(["repair 0: 1,2"]);
    const brokers = [..."abcabc"].map((machine) => ({ machine, ...(machine === "c" && lost) }));
    expect(plan(clusterOf(brokers, [{ replicas: [1, 3] }, { replicas: [2, 6] }])).moves).toHaveLength(2);
  });

  it("waits while a third of the machines are down, without counting those that are empty", () => {
    const brokers = [up, up, lost, lost, up, up];
    const waiting = plan(clusterOf(brokers, [on123, { replicas: [4, 5, 6] }]));
    expect([waiting.moves, obstaclesOf(waiting)]).toEqual([[], expect.stringContaining("down (brokers 3, 4)")]);
    expect(plan(clusterOf(brokers, [on123])).moves).toHaveLength(1);
  });

  it("is delayed after an outage only if a replica is still offline", () => {
    const goalsOf = (...cluster: Parameters<typeof clusterOf>) =>
      plan({ ...clusterOf(...cluster), isRecovering: true }).obstacles.map(({ goal }) => goal);
    expect(goalsOf([up, up, up, up], [on123])).toEqual(["replicas"]);
    expect(goalsOf([up, up, up, down], [on123])).toEqual(["replicas"]);
    expect(goalsOf([up, up, lost, up], [on123])).toEqual(["repair"]);
    expect(goalsOf([up, up, up, up], [{ failed: [3], ...on123 }])).toEqual(["repair"]);
  });

  it.each([
    [{ replicas: [3] }, "no replica is available"],
    [{ replicas: [1, 2, 3, 4] }, "add a broker"],
    [{ bytes: 90 * GB, ...on123 }, "filling its disk"],
    [{ replicas: [1, 4, 3, 2], adding: [4], removing: [2] }, "an operator's reassignment"],
  ])("names its obstacle: %j", (partition, text) => {
    const result = plan(clusterOf([up, up, lost, up], [partition]));
    expect([result.moves, obstaclesOf(result)]).toEqual([[], expect.stringContaining(text)]);
  });
});

describe("a running move", () => {
  const repair: Partition = { replicas: [1, 2, 4, 3], adding: [4], removing: [3], ownGoal: "repair" };
  const reasons = (...args: Parameters<typeof plan>) => plan(...args).cancellations.map(({ reason }) => reason);

  it("is cancelled if its replica returns, its target is lost, or the mode forbids it", () => {
    expect(reasons(clusterOf([up, up, up, up], [repair]))).toEqual(["broker 3 is in sync again"]);
    expect(reasons(clusterOf([up, up, lost, lost], [repair]))).toEqual(["the new replica on broker 4 is lost"]);
    expect(reasons(clusterOf([up, up, lost, up], [repair]), { mode: "off" })).toEqual(["the mode is now off"]);
  });

  it.each([
    [
      [up, up, lost, up, up],
      [1, 2, 4],
    ],
    [
      [up, lost, up, up, up],
      [1, 3, 4],
    ],
  ])("becomes the repair of a lost replica, and keeps its copy: %j", (brokers, to) => {
    const result = plan(clusterOf(brokers, [{ ...repair, ownGoal: "replicas" }]), { mode: "full" });
    expect(result).toMatchObject({ cancellations: [], moves: [{ goal: "repair", to, bytes: 0 }] });
  });

  it("continues if its target restarts, if it is an operator's, or if its copy is needed", () => {
    expect(reasons(clusterOf([up, up, lost, down], [repair]))).toEqual([]);
    expect(reasons(clusterOf([up, up, up, lost], [{ ...repair, ownGoal: undefined }]))).toEqual([]);
    expect(reasons(clusterOf([up, down, lost, up], [{ isr: [1, 4], ...repair }]), { mode: "off" })).toEqual([]);
  });
});

describe("a full disk", () => {
  const replicas = times(20, { replicas: [1], bytes: 4 * GB });

  it("is relieved within its broker first, and only as far as needed", () => {
    const { moves } = plan(clusterOf([{ directories: [disk("d1", 82), disk("spare", 70)] }, up], replicas));
    expect(moves).toMatchObject([
      { to: [1], places: [{ nodeId: 1, path: "/spare" }] },
      { to: [2], places: [] },
    ]);
  });

  it("is relieved of replicas that it has put out of sync, and gets no copy", () => {
    const planOf = (partition: Partition) => plan(clusterOf([{ directories: [disk("d1", 100)] }, up, up], [partition]));
    expect(brief(planOf({ replicas: [2, 1], isr: [2] }).moves)).toEqual(["disk 0: 2,3"]);
    const { cancellations } = planOf({ replicas: [1, 2], adding: [1], removing: [2], ownGoal: "spread" });
    expect(cancellations).toMatchObject([{ reason: "the disk of broker 1 is full" }]);
  });

  it("gets no further moves while the moved replicas await their deletion", () => {
    const brokers = [{ directories: [disk("d1", 82)] }, up];
    const { departures } = plan(clusterOf(brokers, replicas));
    expect(plan(clusterOf(brokers, replicas, { departures })).moves).toEqual([]);
  });

  it("counts the space of a shared file system once", () => {
    const shared = [2, 3].map((id) => ({ directories: [disk(`d${id}`, 70, "shared")] }));
    const result = plan(clusterOf([{ directories: [disk("d1", 90)] }, ...shared], replicas));
    expect([result.moves.length, obstaclesOf(result)]).toEqual([1, expect.stringContaining("no move can relieve it")]);
  });
});

describe("balancing", () => {
  const full = { mode: "full" } as const;
  const evening = new Set(["leaders"] as const);

  it("waits for a restart, an operator's move, and a partition's rest", () => {
    const partitions = times(12, on123);
    const movesOf = (...args: Parameters<typeof clusterOf>) => plan(clusterOf(...args), full).moves;
    expect(movesOf([up, up, up, up], partitions)).toHaveLength(4);
    expect(movesOf([up, { state: "starting" }, up, up], partitions)).toEqual([]);
    expect(movesOf([up, up, up, up], [{ replicas: [2, 1], adding: [2], removing: [1] }, ...partitions])).toEqual([]);
    expect(movesOf([up, up, up, up], times(12, { resting: { replicas: true, leader: true }, ...on123 }))).toEqual([]);
  });

  it("moves leaders once the imbalance has lasted, unless the cluster is idle", () => {
    const planWith = (writeRate: number, rest = {}) =>
      plan(clusterOf([up, up, up], times(3, { writeRate, ...on123 }), rest), full);
    expect(planWith(1_000)).toMatchObject({ moves: [], uneven: evening });
    expect(brief(planWith(1_000, { evening }).moves)).toEqual(["leaders 2: 3,1,2", "leaders 1: 2,1,3"]);
    expect(planWith(10, { evening }).moves).toEqual([]);
  });

  it("names a hot partition, and leaves it where it is", () => {
    const result = plan(clusterOf([up, up, up], [{ writeRate: 9_000, ...on123 }], { evening }), full);
    expect([result.moves, obstaclesOf(result)]).toEqual([[], expect.stringContaining("t-0 alone has 300 %")]);
  });
});

it("a drain is checked against the space that all its replicas need, and warns of a lost rack", () => {
  const brokers = ["a", "b", "c", "a"].map((rack) => ({ rack }));
  const check = (count: number) => atOnce(checkDrain(clusterOf(brokers, times(count, on123)), 3));
  expect(check(2)).toEqual({
    replicas: 2,
    bytes: 2 * GB,
    problems: [],
    warnings: [expect.stringContaining("fewer racks")],
  });
  expect(check(90).problems).toEqual([expect.stringContaining("(5 partitions, such as")]);
});

it("each of two lost brokers that block a drain can be decommissioned", () => {
  const partitions = [{ replicas: [1, 2] }, { replicas: [1, 3] }];
  const cluster = clusterOf([up, lost, lost, up, up], partitions, { draining: new Set([1]) });
  expect(obstaclesOf(plan(cluster, { mode: "off" }))).toContain("decommission it too");
  for (const id of [2, 3]) expect(atOnce(checkDrain(cluster, id)).problems).toEqual([]);
});
