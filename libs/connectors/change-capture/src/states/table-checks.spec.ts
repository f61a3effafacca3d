import { TableChecks } from "./table-checks";
import type { StatesContext } from "./table-entries";
import { TableStates } from "./table-states";

const TABLE = { namespace: "shop", name: "items" };

afterEach(() => jest.useRealTimers());

it.each([
  ["cascades", true, 10],
  ["migrations", false, 40],
])(
  "constant suspicions from %s (frequent: %s) cause %d comparisons of a second in 40 s",
  async (_, isFrequent, count) => {
    jest.useFakeTimers();
    let running: { endMs: number; resolve(found: object): void } | undefined;
    const compare = jest.fn(() => new Promise((resolve) => (running = { endMs: Date.now() + 1000, resolve })));
    const context = {
      config: { "topic.prefix": "p", capture: true },
      log: {},
      tableTopics: { compare },
    } as unknown as StatesContext;
    const states = new TableStates(context);
    const source = { tables: () => Promise.resolve([TABLE]), endOfLog: () => Promise.resolve(0) };
    const checks = new TableChecks(context, states, source, { onResult: jest.fn(), onRepair: jest.fn() });
    for (let step = 0; step < 400; step++) {
      await checks.advance(() => true);
      states.suspect(TABLE, { cause: "It may have changed", reach: "removed", isFrequent });
      jest.advanceTimersByTime(100);
      if (running && Date.now() >= running.endMs) running.resolve({ isEqual: true });
      await jest.advanceTimersByTimeAsync(0);
    }
    expect(compare).toHaveBeenCalledTimes(count);
  },
);
