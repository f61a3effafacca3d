// Compares the committed output of the application with its input.
import type { Payment, Sum } from "./sums";

export interface Update extends Sum {
  account: string;
}

export interface SumsHistory {
  /** A payment that was not acknowledged may or may not have been written. */
  payments: { payment: Payment; isAcknowledged: boolean }[];
  /** Both outputs are in offset order for each account. */
  updates: Update[];
  cachedUpdates: Update[];
}

export interface Finding {
  invariant: string;
  checked: number;
  violations: string[];
}

export function judgeSums(history: SumsHistory): Finding[] {
  return [...judgeUpdates(history), judgeCachedUpdates(history), judgeFinalSums(history)];
}

/** Whether the outputs include all acknowledged payments, so that waiting longer is useless. */
export function isComplete({ payments, updates, cachedUpdates }: SumsHistory): boolean {
  const added = new Set(updates.map(({ lastId }) => lastId));
  const cached = lastByAccount(cachedUpdates);
  return (
    payments.every(({ payment, isAcknowledged }) => !isAcknowledged || added.has(payment.id)) &&
    [...lastByAccount(updates)].every(([account, { lastId }]) => cached.get(account)?.lastId === lastId)
  );
}

function judgeUpdates({ payments, updates }: SumsHistory): Finding[] {
  const once = finding("no-duplicated-update");
  const present = finding("no-missing-update");
  const continuous = finding("update-adds-one-payment");
  const ordered = finding("order-by-key");
  const sent = new Map(payments.map(({ payment }) => [payment.id, payment]));
  const added = new Set<number>();
  const sums = new Map<string, Sum>();
  const lastIds = new Map<string, number>();
  for (const update of updates) {
    const { account, count, amount, lastId } = update;
    check(once, !added.has(lastId), `payment ${lastId} was added to ${account} again`);
    added.add(lastId);

    const payment = sent.get(lastId);
    const before = sums.get(account) ?? { count: 0, amount: 0 };
    const follows =
      payment?.account === account && count === before.count + 1 && amount === before.amount + payment.amount;
    check(continuous, follows, `${account} went from ${show(before)} to ${show(update)} with payment ${lastId}`);
    sums.set(account, update);

    const route = `${payment?.payer} to ${account}`;
    const earlierId = lastIds.get(route) ?? -1;
    check(ordered, lastId >= earlierId, `payment ${lastId} from ${route} was added after payment ${earlierId}`);
    lastIds.set(route, lastId);
  }
  for (const { payment, isAcknowledged } of payments) {
    if (isAcknowledged) check(present, added.has(payment.id), `payment ${payment.id} to ${payment.account} is missing`);
  }
  return [once, present, continuous, ordered];
}

function judgeCachedUpdates({ updates, cachedUpdates }: SumsHistory): Finding {
  const matching = finding("cached-update-matches");
  const known = new Set(updates.map((update) => `${update.account} ${show(update)}`));
  const counts = new Map<string, number>();
  for (const update of cachedUpdates) {
    const { account, count } = update;
    const holds = count > (counts.get(account) ?? 0) && known.has(`${account} ${show(update)}`);
    check(matching, holds, `the cached sum ${show(update)} of ${account} is repeated, or matches no update`);
    counts.set(account, count);
  }
  return matching;
}

function judgeFinalSums({ payments, updates, cachedUpdates }: SumsHistory): Finding {
  const exact = finding("final-sums-exact");
  const added = new Set(updates.map(({ lastId }) => lastId));
  const expected = new Map<string, Omit<Sum, "lastId">>();
  for (const { payment, isAcknowledged } of payments) {
    if (!isAcknowledged && !added.has(payment.id)) continue;
    const { count, amount } = expected.get(payment.account) ?? { count: 0, amount: 0 };
    expected.set(payment.account, { count: count + 1, amount: amount + payment.amount });
  }
  for (const finals of [lastByAccount(updates), lastByAccount(cachedUpdates)]) {
    for (const [account, sum] of expected) {
      const actual = show(finals.get(account) ?? { count: 0, amount: 0 });
      check(exact, actual === show(sum), `${account} ends at ${actual} instead of ${show(sum)}`);
    }
  }
  return exact;
}

const finding = (invariant: string): Finding => ({ invariant, checked: 0, violations: [] });
const show = ({ count, amount }: Omit<Sum, "lastId">): string => `${amount} (${count} payments)`;
const lastByAccount = (updates: readonly Update[]) => new Map(updates.map((update) => [update.account, update]));

function check(into: Finding, holds: boolean, violation: string): void {
  into.checked++;
  if (!holds) into.violations.push(violation);
}
