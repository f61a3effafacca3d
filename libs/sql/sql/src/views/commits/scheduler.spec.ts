import { SeededRandom } from "@moldau/base";
import { Simulation } from "../../testing/commit-simulation";
import { type Cut, showOneCommit } from "./cut";
import { Gathering } from "./gathering";
import { TableProgress } from "./table-progress";

const SEEDS = Number(process.env["SEEDS"] ?? 60);

/** Returns the first violation. */
function violationOf(seeds: number): string | undefined {
  for (let seed = 1; seed <= seeds; seed++) {
    try {
      new Simulation(new SeededRandom(seed)).run();
    } catch (error) {
      return `seed ${seed}: ${(error as Error).message}`;
    }
  }
  return undefined;
}

afterEach(() => jest.restoreAllMocks());

it("publishes only commits, never an earlier one, and catches up, through compaction, repairs, builds and failovers", () => {
  expect(violationOf(SEEDS)).toBeUndefined();
});

it.each<[string, () => unknown]>([
  ["reads beyond its target", () => jest.spyOn(TableProgress.prototype, "isAt").mockReturnValue(true)],
  ["forgets what compaction may have removed", () => jest.spyOn(TableProgress.prototype, "onRead").mockReturnValue()],
  ["takes no target", () => jest.spyOn(TableProgress.prototype, "aimAt").mockReturnValue()],
])("the simulation notices a table that %s", (_fault, inject) => {
  inject();
  expect(violationOf(300)).toMatch(/^seed \d+: (?:OnlyCommits|NeverBack|CatchesUp)/);
});

it("finds views at one commit if their tables are unchanged since the older cut, or in other databases", () => {
  const cutOf = (number: number, ends: Record<string, number>): Cut => ({
    number,
    ends: new Map(Object.entries(ends)),
    newestAtMs: 0,
  });
  const [older, newer] = [cutOf(1, { a: 1, b: 1, c: 1 }), cutOf(2, { a: 1, b: 2, c: 2 })];
  const view = (cut: Cut | undefined, database: string, topic: string) => ({
    cut,
    topics: new Map([[database, [topic]]]),
  });
  const current = view(newer, "shop", "b");
  const others = [
    view(older, "shop", "a"),
    view(older, "shop", "b"),
    view(older, "crm", "c"),
    view(undefined, "shop", "a"),
  ];
  expect(others.map((other) => showOneCommit([other, current]))).toEqual([true, false, true, false]);
});

it("starts views when no more arrive, or when the first has waited for two seconds", () => {
  const startsAt = (countAt: (nowMs: number) => number) => {
    const gathering = new Gathering();
    const times = Array.from({ length: 100 }, (_, index) => 50 * index);
    return times.find((nowMs) => gathering.isComplete({ count: countAt(nowMs), expectsMore: false }, nowMs));
  };
  expect([startsAt(() => 1), startsAt((nowMs) => 1 + nowMs), startsAt(() => 0)]).toEqual([200, 2_000, undefined]);
});
