import * as fc from "fast-check";
import { type ProbeResult, NodeSessions } from "./sessions";
import { World } from "../testing/world";

const timeoutMs = 9_000;
let world: World;
let sessions: NodeSessions;
beforeEach(() => {
  world = new World();
  for (const nodeId of [1, 2, 3]) world.node(nodeId);
  sessions = new NodeSessions(timeoutMs);
  sessions.reset(world.image, 0);
});

const epochOf = (nodeId: number) => world.image.brokers.get(nodeId)!.epoch;
const probed = (result: ProbeResult, networkWorks = true) => ({ result, networkWorks });
const expired = (nowMs: number) => sessions.expired(world.image, nowMs);

it("gives every node one full timeout", () => {
  expect(expired(timeoutMs - 1)).toEqual([]);
  sessions.touch(2, epochOf(2), 5_000);
  expect(expired(timeoutMs)).toEqual([1, 3]);
  expect(sessions.failureCause(1)).toBeUndefined();
});

it("a suspicion does not shorten the timeout", () => {
  sessions.touch(1, epochOf(1), 0);
  expect(sessions.isLive(1, epochOf(1), 1)).toBe(true);
  expect(sessions.suspect(1, epochOf(1))).toBeDefined();
  expect(sessions.isLive(1, epochOf(1), 1)).toBe(false);
  expect(expired(timeoutMs - 1)).toEqual([]);
  expect(sessions.nextExpiryMs(world.image)).toBe(timeoutMs);
});

it.each([
  ["dead", true, "process-ended"],
  ["dead", false, "process-ended"],
  ["silent", true, "unreachable"],
] as const)(
  "the session of a node that is %s (network works: %s) ends immediately: %s",
  (result, networkWorks, cause) => {
    const suspicion = sessions.suspect(1, epochOf(1))!;
    expect(sessions.recordProbe(1, suspicion, probed(result, networkWorks), 100)).toBe("dead");
    expect(expired(100)).toEqual([1]);
    expect(sessions.nextExpiryMs(world.image)).toBe(100);
    expect(sessions.failureCause(1)).toBe(cause);
  },
);

it.each([
  ["alive", true],
  ["unknown", true],
  ["silent", false],
] as const)("a node that is %s (network works: %s) keeps its session, and stays suspected", (result, networkWorks) => {
  const suspicion = sessions.suspect(1, epochOf(1))!;
  expect(sessions.recordProbe(1, suspicion, probed(result, networkWorks), 100)).toBe("undecided");
  expect(expired(timeoutMs - 1)).toEqual([]);
  expect(expired(timeoutMs)).toEqual([1, 2, 3]);
  expect(sessions.recordProbe(1, suspicion, probed("dead"), 200)).toBe("dead");
});

it("ignores the result of a probe that began before the last heartbeat", () => {
  const suspicion = sessions.suspect(1, epochOf(1))!;
  sessions.touch(1, epochOf(1), 50);
  expect(sessions.recordProbe(1, suspicion, probed("dead"), 100)).toBe("outdated");
  const again = sessions.suspect(1, epochOf(1))!;
  expect(sessions.recordProbe(1, suspicion, probed("dead"), 100)).toBe("outdated");
  expect(sessions.recordProbe(1, again, probed("dead"), 100)).toBe("dead");
});

it("a heartbeat revives a node that is considered dead, but not fenced yet", () => {
  const suspicion = sessions.suspect(1, epochOf(1))!;
  sessions.recordProbe(1, suspicion, probed("silent"), 100);
  sessions.touch(1, epochOf(1), 110);
  expect(expired(120)).toEqual([]);
  expect(sessions.isLive(1, epochOf(1), 120)).toBe(true);
});

it("suspects only the registered incarnation, and only once at a time", () => {
  expect(sessions.suspect(1, epochOf(1) - 1)).toBeUndefined();
  expect(sessions.suspect(9, 0)).toBeUndefined();
  expect(sessions.suspect(1, epochOf(1))).toBeDefined();
  expect(sessions.suspect(1, epochOf(1))).toBeUndefined();
});

it("a new incarnation is not affected by the end of the former one", () => {
  const suspicion = sessions.suspect(1, epochOf(1))!;
  sessions.recordProbe(1, suspicion, probed("dead"), 100);
  world.node(1);
  expect(expired(100)).toEqual([]);
  expect(expired(100 + timeoutMs)).toContain(1);
});

it("lists nodes that have not been heard since the reset", () => {
  sessions.touch(2, epochOf(2), 10);
  sessions.suspect(3, epochOf(3));
  expect(sessions.notHeardYet(world.image)).toEqual([1]);
});

it("ends a session early only because of a probe for the current suspicion", async () => {
  const event = fc.oneof(
    fc.record({ type: fc.constant("touch" as const) }),
    fc.record({ type: fc.constant("suspect" as const) }),
    fc.record({
      type: fc.constant("probe" as const),
      result: fc.constantFrom<ProbeResult>("alive", "dead", "silent", "unknown"),
      networkWorks: fc.boolean(),
      stale: fc.boolean(),
    }),
  );
  await fc.assert(
    fc.property(fc.array(event, { maxLength: 30 }), (events) => {
      const one = new NodeSessions(timeoutMs);
      one.reset(world.image, 0);
      let now = 0;
      let lastHeard = 0;
      let current: number | undefined;
      let condemned = false;
      for (const each of events) {
        now += 100;
        if (each.type === "touch") {
          one.touch(1, epochOf(1), now);
          [lastHeard, current, condemned] = [now, undefined, false];
        } else if (each.type === "suspect") {
          current = one.suspect(1, epochOf(1)) ?? current;
        } else if (current !== undefined) {
          const proof = each.result === "dead" || (each.result === "silent" && each.networkWorks);
          one.recordProbe(1, each.stale ? current - 1 : current, each, now);
          condemned ||= proof && !each.stale;
        }
        expect(one.expired(world.image, now).includes(1)).toBe(condemned || now >= lastHeard + timeoutMs);
      }
    }),
  );
});
