import { parseStatement } from "@moldau/sql";
import * as fc from "fast-check";
import { prepare } from "./prepare";
import { shop } from "./testing/workbench";

const record = fc.record({
  item: fc.constantFrom("a", "b", "c", "long ".repeat(20)),
  n: fc.nat(9),
  stepMs: fc.oneof(fc.integer({ min: -9, max: 9 }), fc.constantFrom(0, 1, 2, 40)),
  restarts: fc.nat(9),
});

it("gives hopping windows the same results from slices as from a state for each window, also with late rows and restarts", async () => {
  const property = fc.property(
    fc.integer({ min: 4, max: 10 }),
    fc.integer({ min: 1, max: 3 }),
    fc.nat(5),
    fc.array(record, { minLength: 15, maxLength: 40 }),
    async (sizeMs, advanceMs, graceMs, records) => {
      const window = `SIZE ${sizeMs} MILLISECONDS, ADVANCE BY ${advanceMs} MILLISECONDS, RETENTION 30 MILLISECONDS, GRACE PERIOD ${graceMs} MILLISECONDS`;
      const statement = parseStatement(`CREATE OR REPLACE TABLE w AS
      SELECT item, WINDOWSTART AS since, COUNT(*), MAX(n) FROM orders WINDOW HOPPING (${window}) GROUP BY item EMIT FINAL`);
      const run = async (version: 3 | 4) => {
        const bench = await shop();
        const command = await prepare(statement, bench.session);
        if (command.kind !== "createQuery") throw new Error("not a query");
        await bench.apply({ ...command, query: { ...command.query, plan: { version, placedTopics: [] } } });
        let [timestampMs, latestMs] = [0, 0];
        for (const { item, n, stepMs, restarts } of records) {
          timestampMs = Math.max(0, timestampMs + stepMs);
          latestMs = Math.max(latestMs, timestampMs);
          await bench.produce({
            topic: "orders",
            key: "1",
            value: JSON.stringify({ item, n }),
            timestampMs,
            headers: [],
          });
          if (restarts === 0) await bench.apply(await prepare(statement, bench.session));
        }
        const written = bench.records.filter(({ topic }) => topic === "W");
        const view = bench.storeOf("W");
        if (view.kind !== "window") throw new Error("the store has no windows");
        return {
          written,
          log: bench.log,
          all: [...view.all()].map((entry) => JSON.stringify(entry)).sort(),
          // A window store also returns expired windows while they are cached.
          ofKey: [...view.fetch(["a"], { fromMs: latestMs - 29, toMs: latestMs - 2 })],
        };
      };
      expect(await run(4)).toEqual(await run(3));
    },
  );
  await fc.assert(property, { numRuns: 25, endOnFailure: true });
});
