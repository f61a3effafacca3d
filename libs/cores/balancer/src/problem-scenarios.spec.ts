// For each obstacle: a cluster in which the planner meets it, and that cluster after the remedy.
import type { ClusterState } from "./cluster";
import { clusterOf, disk, down, GB, lost, on123, type Partition, plan, times, up } from "./testing/small-clusters";

type Arguments = Parameters<typeof clusterOf>;
type Change = { brokers?: Arguments[0]; partitions?: Arguments[1] } & Pick<
  Partial<ClusterState>,
  "draining" | "evening" | "isRecovering"
>;

const four = [up, up, up, up];
const oneLost = [up, up, lost, up];
const two = [on123, { replicas: [4, 5, 6] }];
const repair: Partition = { replicas: [1, 2, 4, 3], adding: [4], removing: [3], ownGoal: "repair" };
const reassignment: Partition = { replicas: [1, 4, 3, 2], adding: [4], removing: [2] };
const used = (id: number, gb: number) => ({ directories: [disk(`d${id}`, gb)] });
const inRacks = (racks: string, ...states: object[]) => [...racks].map((rack, i) => ({ rack, ...states[i] }));
const resting = { resting: { replicas: true, leader: true }, ...on123 };
const busy = (count: number, writeRate: number) => times(count, { writeRate, ...on123 });
const evening = new Set(["leaders"] as const);

const SCENARIOS: Record<string, [cause: Change, remedy: Change]> = {
  "outage-ongoing": [{ brokers: [up, up, down, down, up, up], partitions: two }, { brokers: [...four, up, up] }],
  "outage-lasting": [{ brokers: [up, up, lost, lost, up, up], partitions: two }, { draining: new Set([3, 4]) }],
  "outage-settling": [{ isRecovering: true }, { isRecovering: false }],
  "repair-pending": [{ brokers: [up, up, down, up] }, { brokers: oneLost }],
  "no-replica-to-copy": [{ brokers: oneLost, partitions: [{ replicas: [3] }] }, { brokers: four }],
  "no-spare-broker": [{ brokers: [up, up, lost] }, { brokers: oneLost }],
  "no-room-for-replica": [
    { brokers: oneLost, partitions: [{ bytes: 90 * GB, ...on123 }] },
    { brokers: [...oneLost, used(5, 0)] },
  ],
  "target-down": [
    { brokers: inRacks("abcca", up, up, up, down), draining: new Set([3]) },
    { brokers: inRacks("abcca") },
  ],
  "other-replica-down": [{ brokers: [up, down, up, up, up], draining: new Set([3]) }, { brokers: [...four, up] }],
  "other-replica-lost": [
    {
      brokers: [up, lost, lost, up, up],
      partitions: [{ replicas: [1, 2] }, { replicas: [1, 3] }],
      draining: new Set([1]),
    },
    { draining: new Set([1, 2, 3]) },
  ],
  "reassignment-keeps-lost-replica": [{ brokers: oneLost, partitions: [reassignment] }, { partitions: [on123] }],
  "reassignment-keeps-replica": [
    { partitions: [reassignment], draining: new Set([3]) },
    { partitions: [{ replicas: [1, 4, 3] }] },
  ],
  "reassignment-moves-replica": [
    { partitions: [reassignment], draining: new Set([2]) },
    { partitions: [{ replicas: [1, 4, 3] }] },
  ],
  "move-lacks-source": [
    { brokers: oneLost, partitions: [{ replicas: [4, 3], adding: [4], removing: [3], ownGoal: "repair" }] },
    { brokers: four },
  ],
  "move-replica-offline": [{ brokers: [up, up, lost, down], partitions: [repair] }, { brokers: oneLost }],
  "move-disk-full": [
    { brokers: [up, used(2, 100), lost, up], partitions: [{ isr: [1], ...repair }] },
    { brokers: oneLost },
  ],
  "disk-unrelieved": [
    { brokers: [used(1, 82)], partitions: times(20, { replicas: [1], bytes: 4 * GB }) },
    { brokers: [used(1, 82), up] },
  ],
  "spread-resting": [{ brokers: inRacks("aabc"), partitions: [resting] }, { partitions: [on123] }],
  "growth-lacks-space": [
    { brokers: [up, used(2, 96)], partitions: [{ replicas: [1], replicasWanted: 2 }] },
    { brokers: [up, up] },
  ],
  "spread-lacks-space": [{ brokers: inRacks("aabc", up, up, up, used(4, 75)) }, { brokers: inRacks("aabc") }],
  "balancing-delayed": [{ brokers: [up, { state: "starting" }, up, up] }, { brokers: four }],
  "replicas-uneven": [{ partitions: times(12, resting) }, { partitions: times(12, on123) }],
  "traffic-uneven": [{ brokers: [up, up, up], partitions: busy(3, 1_000) }, { evening }],
  "traffic-stays-uneven": [
    { brokers: [up, up, up], partitions: busy(1, 9_000), evening },
    { partitions: busy(3, 3_000) },
  ],
};

function obstaclesIn({ brokers = four, partitions = [on123], ...rest }: Change) {
  return plan(clusterOf(brokers, partitions, rest), { mode: "full" }).obstacles.map(({ id }) => id);
}

it.each(Object.entries(SCENARIOS))("%s appears, and its remedy ends it", (id, [cause, remedy]) => {
  expect(obstaclesIn(cause)).toContain(id);
  expect(obstaclesIn({ ...cause, ...remedy })).not.toContain(id);
});
