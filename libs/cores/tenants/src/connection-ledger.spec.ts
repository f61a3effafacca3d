import { admittedAlone, ConnectionLedger } from "./connection-ledger";

it("admits connections up to the limit for all gateways together", () => {
  const ledger = new ConnectionLedger(0);
  const report = (nodeId: number, open: number, waiting: number, nowMs: number) =>
    ledger.report({ nodeId, counts: [{ tenant: "shop", open, waiting }], isComplete: false }, () => 10, nowMs);
  expect(report(1, 6, 0, 1_000)).toEqual([]);
  expect(report(2, 0, 3, 2_000)).toEqual([3]);
  expect(report(1, 6, 3, 2_000)).toEqual([1]);
  expect(report(2, 3, 1, 2_000)).toEqual([0]);
  // A partial report keeps the counts of other tenants, and a complete one replaces them.
  ledger.report({ nodeId: 1, counts: [], isComplete: false }, () => 10, 3_000);
  expect(report(2, 3, 1, 3_000)).toEqual([0]);
  ledger.report({ nodeId: 1, counts: [], isComplete: true }, () => 10, 3_000);
  expect(report(2, 3, 20, 3_000)).toEqual([7]);
  // The second gateway is lost.
  expect([report(1, 0, 4, 7_999), report(1, 0, 4, 8_000)]).toEqual([[0], [4]]);
});

it("gives a gateway an equal part while no controller decides", () => {
  const admitted = (open: number) => admittedAlone({ tenant: "shop", open, waiting: 4 }, { limit: 10, gateways: 2 });
  expect([0, 3, 8].map(admitted)).toEqual([4, 2, 0]);
});
