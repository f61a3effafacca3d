import { setImmediate } from "node:timers/promises";
import { type Follower, Lockstep } from "./lockstep";

/** `a` and `b` read the table `t`, and `c` reads `t` and the output of `a`. */
function setUp() {
  const table = { end: 1 as number | undefined };
  const lockstep = new Lockstep({
    source: { isDerived: (topic) => topic !== "t", endsOf: async () => new Map([["t", table.end]]) },
    gapMs: 0,
    // It ends each pause at once.
    signal: AbortSignal.abort(),
    wake() {},
    warn() {},
  });
  const targets: Record<string, Record<string, number | undefined>> = {};
  const followerOf = (name: string, inputs: string[]): Follower => ({
    applicationId: name,
    inputs,
    output: name,
    isPaused: () => false,
    hasMore: (topic) => topic === "t" && targets[name]?.t !== table.end,
    readUpTo: (ends) => Boolean((targets[name] = Object.fromEntries(inputs.map((topic) => [topic, ends.get(topic)])))),
  });
  const followers = { a: followerOf("a", ["t"]), b: followerOf("b", ["t"]), c: followerOf("c", ["t", "a"]) };
  for (const follower of Object.values(followers)) lockstep.join(follower, 0);
  const settle = async (nowMs = -Infinity) => {
    for (let round = 0; round < 3; round++) await setImmediate(lockstep.step(nowMs));
  };
  const commit = (name: keyof typeof followers, end: number) => (lockstep.onCommitted(followers[name], end), settle());
  return { table, lockstep, targets, settle, commit };
}

async function atFirstCut() {
  const it = setUp();
  await it.settle();
  expect(it.targets).toEqual({ a: { t: 1 }, b: { t: 1 } });
  for (const name of ["a", "b", "c"] as const) await it.commit(name, 10);
  expect(it.targets.c).toEqual({ t: 1, a: 10 });
  return it;
}

test("the next cut waits for all followers, and a reader for the same cut in all of its topologies", async () => {
  const { table, lockstep, targets, settle, commit } = await atFirstCut();
  table.end = 2;
  await settle();
  table.end = 3;
  await commit("a", 20);
  const read = lockstep.whenAligned(["a", "c"], 60_000, (isAligned) => [isAligned, { ...targets }]);
  await commit("b", 20);
  await commit("c", 20);
  expect(await read).toEqual([true, { a: { t: 2 }, b: { t: 2 }, c: { t: 2, a: 20 } }]);
  expect(targets.a).toEqual({ t: 3 });
});

test("a slow follower is left behind with its readers, which still combine the ends of one cut", async () => {
  const { table, lockstep, targets, settle, commit } = await atFirstCut();
  for (const end of [2, 3]) {
    table.end = end;
    await settle(Infinity);
    await commit("b", 10 * end);
  }
  expect(targets).toEqual({ a: { t: 2 }, b: { t: 3 }, c: { t: 1, a: 10 } });
  expect(await lockstep.whenAligned(["a", "b"], 0, Boolean)).toBe(false);
  await commit("a", 20);
  expect(targets).toMatchObject({ a: { t: 3 }, c: { t: 2, a: 20 } });
});

test("nothing is read from a topic without a consistent end", async () => {
  const { table, targets, settle } = setUp();
  table.end = undefined;
  await settle();
  expect(targets).toEqual({});
  table.end = 5;
  await settle();
  expect(targets.a).toEqual({ t: 5 });
});

test("a follower gives up a cut whose end a topic has lost", async () => {
  const { table, targets, settle } = await atFirstCut();
  table.end = 9;
  await settle();
  table.end = 5;
  await settle(Infinity);
  expect(targets).toMatchObject({ a: { t: 5 }, b: { t: 5 } });
});
