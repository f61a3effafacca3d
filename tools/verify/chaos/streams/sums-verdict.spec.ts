import { isComplete, judgeSums, type SumsHistory, type Update } from "./sums-verdict";

/** Payment 3 was not acknowledged. */
const payments = [1, 10, 100, 1000].map((amount, id) => ({
  payment: { id, payer: "p", account: "a", amount },
  isAcknowledged: id < 3,
}));

/** The output of an application that adds these payments. */
function adding(...ids: number[]): SumsHistory {
  let amount = 0;
  const updates = ids.map((lastId, i): Update => ({
    account: "a",
    count: i + 1,
    amount: (amount += 10 ** lastId),
    lastId,
  }));
  return { payments, updates, cachedUpdates: updates.slice(-1) };
}

const violated = (history: SumsHistory): string[] =>
  judgeSums(history).flatMap(({ invariant, violations }) => (violations.length > 0 ? invariant : []));

it("accepts exact sums with and without a payment that was not acknowledged", () => {
  for (const history of [adding(0, 1, 2), adding(0, 1, 2, 3)]) {
    expect(violated(history)).toEqual([]);
    expect(isComplete(history)).toBe(true);
  }
});

it("finds duplicated, missing and reordered payments", () => {
  expect(violated(adding(0, 1, 1, 2))).toEqual(["no-duplicated-update", "final-sums-exact"]);
  expect(violated(adding(0, 2))).toEqual(["no-missing-update", "final-sums-exact"]);
  expect(violated(adding(0, 2, 1))).toEqual(["order-by-key"]);
  expect(isComplete(adding(0, 2))).toBe(false);
});

it("finds lost state", () => {
  const updates = [...adding(0, 1).updates, ...adding(2).updates];
  expect(violated({ payments, updates, cachedUpdates: updates.slice(-1) })).toEqual([
    "update-adds-one-payment",
    "final-sums-exact",
  ]);
});

it("finds a cached sum that is repeated or stale", () => {
  const history = adding(0, 1, 2);
  const { updates, cachedUpdates } = history;
  expect(violated({ ...history, cachedUpdates: [...cachedUpdates, ...cachedUpdates] })).toEqual([
    "cached-update-matches",
  ]);
  const stale = { ...history, cachedUpdates: updates.slice(0, 2) };
  expect(violated(stale)).toEqual(["final-sums-exact"]);
  expect(isComplete(stale)).toBe(false);
});
