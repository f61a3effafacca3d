import { SeededRandom } from "@moldau/base";
import { type AssignmentRules, assignTasks, type GroupAssignment } from "./assign-tasks";
import type { MemberState, TopologyOutline } from "./group-state";

const rules: AssignmentRules = { standbyReplicas: 0, acceptableRecoveryLag: 100, warmupReplicasMax: 2 };
const END = 10_000;

function outline(tasks: number, more: Partial<TopologyOutline> = {}): TopologyOutline {
  return { name: "app", version: "1", subtopologies: [{ id: 0, tasks, hasChangelog: true }], ...more };
}

function member(memberId: string, topology: TopologyOutline, more: Partial<MemberState> = {}): MemberState {
  return { memberId, topologies: [topology], active: [], standby: [], offsetSums: {}, ...more };
}

/** The members after they have applied an assignment, and all their replicas have caught up. */
function applied(members: readonly MemberState[], assignment: GroupAssignment): MemberState[] {
  return members.map((each) => {
    const { active, standby } = assignment.members.get(each.memberId)!;
    const caughtUp = Object.fromEntries([...active, ...standby].map((key) => [key, END]));
    return { ...each, active, standby, offsetSums: { ...each.offsetSums, ...caughtUp } };
  });
}

test("a task moves to a new member through a warm-up replica and one generation without an owner", () => {
  const topology = outline(2);
  const busy = member("a", topology, {
    active: ["app/0_0", "app/0_1"],
    offsetSums: { "app/0_0": END, "app/0_1": END },
  });
  let members = [busy, member("b", topology)];
  const steps = [1, 2, 3].map(() => {
    const assignment = assignTasks(members, rules);
    members = applied(members, assignment);
    return Object.fromEntries(assignment.members);
  });
  const none = { active: [], standby: [], warmup: [] };
  expect(steps).toEqual([
    { a: { ...none, active: ["app/0_0", "app/0_1"] }, b: { ...none, standby: ["app/0_0"], warmup: ["app/0_0"] } },
    { a: { ...none, active: ["app/0_1"] }, b: { ...none, standby: ["app/0_0"] } },
    { a: { ...none, active: ["app/0_1"] }, b: { ...none, active: ["app/0_0"] } },
  ]);
});

test("a task moves to a warm-up replica that has caught up, although its owner has written more before joining", () => {
  const topology = outline(2);
  const offsetSums = { "app/0_0": 2 * END, "app/0_1": 2 * END };
  const owner = member("a", topology, { active: ["app/0_0", "app/0_1"], offsetSums });
  const warm = member("b", topology, { standby: ["app/0_1"], offsetSums: { "app/0_1": END } });
  expect(assignTasks([owner, warm], rules).inTransit).toEqual([]);
  expect(assignTasks([owner, { ...warm, caughtUp: ["app/0_1"] }], rules).inTransit).toEqual(["app/0_1"]);
});

test("the task of a lost member goes to the member with the most recent state", () => {
  const topology = outline(1);
  const members = [member("a", topology), member("b", topology, { offsetSums: { "app/0_0": END } })];
  expect(assignTasks(members, rules).members.get("b")!.active).toEqual(["app/0_0"]);
});

test("during a rolling upgrade only the running version gets tasks", () => {
  const members = [member("a", outline(4, { version: "2" })), member("b", outline(2), { active: ["app/0_0"] })];
  const assignment = assignTasks(members, rules);
  expect([...assignment.members.values()].map(({ active }) => active)).toEqual([[], ["app/0_0", "app/0_1"]]);
});

test("random groups never run a task twice, and converge to a balanced assignment that stays", () => {
  for (let seed = 1; seed <= 150; seed++) {
    const random = new SeededRandom(seed);
    const subtopologies = Array.from({ length: 1 + random.below(3) }, (_, id) => {
      return { id, tasks: 1 + random.below(7), hasChangelog: random.chance(0.7) };
    });
    const topology = outline(0, { subtopologies });
    const count = (counted: typeof subtopologies): number => counted.reduce((sum, { tasks }) => sum + tasks, 0);
    const seeded = { ...rules, standbyReplicas: random.below(3) };
    const check = (holds: boolean, what: string): void => {
      if (!holds) throw new Error(`seed ${seed}: ${what}`);
    };
    let members: MemberState[] = [];
    for (let change = 0; change < 5; change++) {
      members = members.filter(() => random.chance(0.75));
      for (let i = random.below(3); i >= 0; i--) members.push(member(`${random.below(99)}-${change}-${i}`, topology));
      for (let generation = 0; ; generation++) {
        check(generation < 40, "the group does not converge");
        const assignment = assignTasks(members, seeded);
        const all = [...assignment.members.values()];
        const active = all.flatMap((tasks) => tasks.active);
        const placed = [...active, ...assignment.inTransit];
        check(
          placed.length === count(subtopologies) && new Set(placed).size === placed.length,
          "a task is not placed once",
        );
        check(all.flatMap(({ warmup }) => warmup).length <= seeded.warmupReplicasMax, "too many warm-ups");
        for (const { memberId, active: owned } of members) {
          const mine = assignment.members.get(memberId)!;
          check(!owned.some((key) => active.includes(key) && !mine.active.includes(key)), "a running task was moved");
          check(!mine.standby.some((key) => mine.active.includes(key)), "a standby is beside its active task");
        }
        members = applied(members, assignment);
        if (assignment.inTransit.length > 0 || all.some(({ warmup }) => warmup.length > 0)) continue;
        const loads = all.map((tasks) => tasks.active.length);
        check(Math.max(...loads) - Math.min(...loads) <= 1, "the loads differ by more than one");
        const replicas = Math.min(seeded.standbyReplicas, members.length - 1);
        const standbys = all.flatMap(({ standby }) => standby).length;
        check(standbys === replicas * count(subtopologies.filter((each) => each.hasChangelog)), "standbys are missing");
        expect(assignTasks(members, seeded).members).toEqual(assignment.members);
        break;
      }
    }
  }
});
