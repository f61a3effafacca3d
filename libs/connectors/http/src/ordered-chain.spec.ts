import { SeededRandom } from "@moldau/base";
import { requireConfig } from "@moldau/connect";
import { OrderedChain } from "./ordered-chain";
import { successorOf } from "./ordered-offsets";
import type { PagePosition } from "./paging";
import { sourceKeys } from "./source-config";

type Item = { id: number; at: number };

const START = 1_700_000_000;
const PAGE_SIZE = 6;
const FILTERS = {
  inclusive: (at: number, offset: number) => at >= offset,
  exclusive: (at: number, offset: number) => at > offset,
  before: (at: number, offset: number) => at < offset || offset === 0,
  none: () => true,
};

function setUp(api: {
  filter: keyof typeof FILTERS;
  isNewestFirst?: boolean;
  hasLinks?: boolean;
  isVolatile?: boolean;
  beforeRequest?: () => void;
}) {
  const [items, read, incidents]: [Item[], number[], string[]] = [[], [], []];
  let requestCount = 0;
  const request = async (offset: string, url = "0") => {
    if (++requestCount > 5000) throw new Error("The source does not rest.");
    api.beforeRequest?.();
    const all = items.filter(({ at }) => FILTERS[api.filter](at, Number(offset)));
    const end = Number(url) + PAGE_SIZE;
    const page = (api.isNewestFirst ? all.reverse() : all).slice(Number(url), end);
    const values = page.map((item) => (api.isVolatile ? { ...item, requestCount } : item));
    return { values, bytes: 1, nextUrl: api.hasLinks && end < all.length ? `${end}` : undefined };
  };
  const settings = requireConfig(
    { config: sourceKeys },
    { url: "http://localhost", "http.offset.mode": "CHAINING", "http.offset.json.pointer": "/at" },
  );
  const start = () => new OrderedChain({ request, reportGap: () => incidents.push("full-page") }, settings);
  const task = { chain: start(), position: { offset: "", skip: 0 } as PagePosition };
  return {
    items,
    read,
    incidents,
    task,
    add: (...times: number[]) => times.forEach((time) => items.push({ id: items.length, at: START + time })),
    restart: () => (task.chain = start()),
    async poll() {
      for (let hasMore = true; hasMore;) {
        const page = await task.chain.next(task.position);
        read.push(...page.records.map(({ value }) => (value as Item).id));
        ({ hasMore, next: task.position } = page);
      }
    },
  };
}

describe.each(["inclusive", "exclusive"] as const)("an %s filter", (filter) => {
  it.each([
    [false, false],
    [false, true],
    [true, false],
    [true, true],
  ])("gives each record once (newest first: %s, links: %s)", async (isNewestFirst, hasLinks) => {
    for (let seed = 1; seed <= 30; seed++) {
      const random = new SeededRandom(seed);
      const { items, read, incidents, add, restart, poll } = setUp({ filter, isNewestFirst, hasLinks });
      // Without links, a page must be able to hold the records of one time, or those of one interval.
      const [tiesMax, burstMax] = [hasLinks ? 20 : 3, isNewestFirst && !hasLinks ? 4 : 25];
      for (let round = 0, time = 0, ties = 0; round < 12; round++) {
        for (let count = random.below(burstMax); count > 0; count--, ties++) {
          if (ties === tiesMax || random.chance(0.25)) [time, ties] = [time + 1, 0];
          add(time);
        }
        if (random.chance(0.3)) restart();
        await poll();
        expect({ seed, incidents, read: read.toSorted((a, b) => a - b) }).toEqual({
          seed,
          incidents: [],
          read: items.map(({ id }) => id),
        });
      }
    }
  });

  it.each([false, true])(
    "gives each record once if bursts shift the pages (newest first: %s)",
    async (isNewestFirst) => {
      for (let seed = 1; seed <= 100; seed++) {
        const random = new SeededRandom(seed);
        let [time, bursts] = [0, 0];
        const burst = (): void => {
          for (let count = random.below(25); count > 0; count--) add(random.chance(0.1) ? ++time : time);
        };
        const beforeRequest = () => random.chance(0.3) && bursts-- > 0 && burst();
        const { items, read, incidents, add, restart, poll } = setUp({
          filter,
          isNewestFirst,
          hasLinks: true,
          beforeRequest,
        });
        add(0, ++time);
        await poll();
        for (let round = 0; round < 6; round++) {
          burst();
          if (random.chance(0.3)) restart();
          bursts = 2;
          await poll();
        }
        bursts = 0;
        await poll();
        expect({ seed, incidents, read: read.toSorted((a, b) => a - b) }).toEqual({
          seed,
          incidents: [],
          read: items.map(({ id }) => id),
        });
      }
    },
  );

  it("reports a page that one time fills, and continues after it", async () => {
    const { read, incidents, add, poll } = setUp({ filter });
    add(0, 1, 1, 1, 1, 1, 1, 1, 2, 3);
    await poll();
    await poll();
    expect([read, incidents]).toEqual([[0, 1, 2, 3, 4, 5, 6, 8, 9], ["full-page"]]);
  });

  it("reports newest-first pages that do not reach the records that were read", async () => {
    const { incidents, add, poll } = setUp({ filter, isNewestFirst: true });
    add(0, 1);
    await poll();
    add(2, 3, 4, 5, 6, 7, 8);
    await poll();
    expect(incidents).toEqual(["full-page"]);
  });

  it("continues from an offset of release 0.4", async () => {
    const { read, task, add, poll } = setUp({ filter });
    add(0, 1, 1, 2);
    task.position = { offset: `${START + 1}`, skip: 2 };
    await poll();
    expect(read).toEqual([3]);
  });

  it("does not keep repeating a record that differs in each response", async () => {
    const { read, add, poll } = setUp({ filter, isVolatile: true });
    add(0, 1);
    for (let count = 0; count < 5; count++) await poll();
    expect(read).toEqual([0, 1, 1]);
  });
});

it("reads a feed that has no filter", async () => {
  const { read, add, poll } = setUp({ filter: "none", isNewestFirst: true, hasLinks: true });
  for (const times of [[0, 1], [], [2, 3, 4, 5, 6, 7, 8, 9]]) {
    add(...times);
    await poll();
  }
  expect(read).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8, 9]);
});

it("walks into the past if that is what the offset means", async () => {
  const { read, add, poll } = setUp({ filter: "before", isNewestFirst: true });
  add(0, 1, 2, 3, 4, 5, 6, 7);
  await poll();
  expect(read).toEqual([7, 6, 5, 4, 3, 2, 1, 0]);
});

it.each([
  ["1.99", "2.00"],
  ["2024-02-29", "2024-03-01"],
  ["2024-12-31 23:59:59", "2025-01-01 00:00:00"],
  ["2024-01-31T10:00:00.099+02:00", "2024-01-31T10:00:00.100+02:00"],
])("the successor of %s is %s", (offset, successor) => {
  expect(successorOf(offset)).toBe(successor);
});
