import * as fc from "fast-check";
import { type AssignorInput, type AssignorMember, assignSticky } from "./sticky-assignor";
import { NO_TASKS, type Tasks } from "./tasks";

const member = (memberId: string, more: Partial<AssignorMember> = {}): AssignorMember => ({
  memberId,
  processId: memberId,
  clientTags: [],
  previous: NO_TASKS,
  taskOffsets: new Map(),
  ...more,
});

const inputOf = (members: AssignorMember[], taskCount: number, more: Partial<AssignorInput> = {}): AssignorInput => ({
  members,
  subtopologies: [{ subtopologyId: "0", taskCount, isStateful: true }],
  numStandbyReplicas: 0,
  rackAwareAssignmentTags: [],
  ...more,
});

const after = (members: readonly AssignorMember[], targets: ReadonlyMap<string, Tasks>) =>
  members.map((each) => ({ ...each, previous: targets.get(each.memberId) ?? NO_TASKS }));

const inputs = fc
  .record({
    processes: fc.array(fc.integer({ min: 0, max: 4 }), { minLength: 1, maxLength: 9 }),
    shapes: fc.array(fc.record({ taskCount: fc.integer({ min: 1, max: 9 }), isStateful: fc.boolean() }), {
      maxLength: 4,
    }),
    numStandbyReplicas: fc.integer({ min: 0, max: 3 }),
  })
  .map(({ processes, shapes, numStandbyReplicas }) =>
    inputOf(
      processes.map((process, index) => member(`m${index}`, { processId: `p${process}` })),
      0,
      {
        subtopologies: shapes.map((shape, index) => ({ subtopologyId: String(index), ...shape })),
        numStandbyReplicas,
      },
    ),
  );

function expectValid({ members, subtopologies, numStandbyReplicas }: AssignorInput, targets: Map<string, Tasks>): void {
  const standbys = Math.min(numStandbyReplicas, new Set(members.map(({ processId }) => processId)).size - 1);
  for (const { subtopologyId, taskCount, isStateful } of subtopologies) {
    for (let partition = 0; partition < taskCount; partition++) {
      const [active, standby] = (["active", "standby"] as const).map((role) =>
        members.filter(({ memberId }) => targets.get(memberId)![role].has(`${subtopologyId}_${partition}`)),
      );
      const replicas = isStateful ? 1 + standbys : 1;
      const processes = new Set([...active!, ...standby!].map(({ processId }) => processId));
      expect([active!.length, standby!.length, processes.size]).toEqual([1, replicas - 1, replicas]);
    }
  }
  const counts = [...targets.values()].map(({ active }) => active.size);
  expect(Math.max(...counts) - Math.min(...counts)).toBeLessThanOrEqual(1);
}

it("balances active tasks, separates replicas, and moves no more tasks than a new member takes", async () => {
  const property = fc.property(inputs, (input) => {
    const first = assignSticky(input);
    expectValid(input, first);
    const grown = { ...input, members: [...after(input.members, first), member("new")] };
    const second = assignSticky(grown);
    expectValid(grown, second);
    for (const [memberId, { active }] of first) {
      expect([...second.get(memberId)!.active].filter((task) => !active.has(task))).toEqual([]);
    }
  });
  await fc.assert(property, { seed: 1071, numRuns: 200 });
});

it("moves the tasks of a lost member to their standbys", () => {
  const members = ["a", "b", "c"].map((id) => member(id));
  const first = assignSticky(inputOf(members, 6, { numStandbyReplicas: 1 }));
  const second = assignSticky(inputOf(after(members.slice(1), first), 6, { numStandbyReplicas: 1 }));
  for (const [memberId, { active }] of second) {
    const before = first.get(memberId)!;
    expect([...active].filter((task) => !before.active.has(task) && !before.standby.has(task))).toEqual([]);
  }
});

it("gives a task to the process that reports the most state, after a restart of all members", () => {
  const targets = assignSticky(
    inputOf(
      [
        member("a", {
          taskOffsets: new Map([
            ["0_0", 10],
            ["0_1", 90],
          ]),
        }),
        member("b", { taskOffsets: new Map([["0_0", 50]]) }),
      ],
      2,
    ),
  );
  expect([...targets].map(([memberId, { active }]) => [memberId, ...active])).toEqual([
    ["a", "0_1"],
    ["b", "0_0"],
  ]);
});

it("places a standby in another zone than its active task", () => {
  const zones = { a: "east", b: "east", c: "east", d: "west" };
  const members = Object.entries(zones).map(([id, value]) => member(id, { clientTags: [{ key: "zone", value }] }));
  const targets = assignSticky(inputOf(members, 8, { numStandbyReplicas: 1, rackAwareAssignmentTags: ["zone"] }));
  const { active, standby } = targets.get("d")!;
  expect([active.size, standby.size]).toEqual([2, 6]);
});
