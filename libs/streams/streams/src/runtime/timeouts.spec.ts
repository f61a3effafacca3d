import { Timeouts } from "./timeouts";

const create = () =>
  new Timeouts({ sessionTimeoutMs: 20_000, transactionTimeoutMs: 30_000, client: { bootstrap: [] } });

test("only lost work that was long extends the timeouts, until none has needed them for an hour", () => {
  const timeouts = create();
  expect(timeouts.onWorkLost(0)).toBeUndefined();
  timeouts.observe(30_000);
  expect(timeouts.onWorkLost(0)).toContain("30000 ms");
  expect([timeouts.sessionMs, timeouts.transactionMs, timeouts.deliveryMs]).toEqual([80_000, 90_000, 90_000]);
  timeouts.observe(30_000);
  timeouts.onCommitted(3_000_000);
  timeouts.onCommitted(6_000_000);
  expect(timeouts.sessionMs).toBe(80_000);
  timeouts.onCommitted(7_000_000);
  expect(timeouts.sessionMs).toBe(20_000);
});

test("work that outlasts the longest timeouts is not repeated forever", () => {
  const timeouts = create();
  timeouts.observe(700_000);
  timeouts.onWorkLost(0);
  timeouts.observe(700_000);
  expect(() => timeouts.onWorkLost(0)).toThrow("worker thread");
});
