// A cluster-wide quota is divided among the gateways. Each gateway periodically reports how much of the quota a client wants
// there (`demand`), and the controller responds with the fraction that this gateway may use (`grant`).

import type { Expiring } from "./expiring";
import type { Grant } from "./share-ledger";
import { THROTTLE_MS_MAX } from "./throttle-time";

/** Unused quota is saved for this long, so that uneven traffic below the quota is not throttled between two reports. */
const BURST_MS = 2_000;
/** A client that uses less than this part of an equal share is not reported. All gateways together miss at most this part of its quota. */
const NEGLIGIBLE = 0.05;
/** How soon a connection tries again if it is not its turn. */
const TURN_RETRY_MS = 100;
const WAITING_MAX = 1_000;

/**
 * One gateway's part of one client's cluster-wide quota: a balance that fills at the granted rate. Kafka's sampled rate does not suit
 * a limit that changes every second, because it would apply the new limit to the traffic of the whole window. A balance also keeps
 * debts, so whatever a client takes before the gateways agree is paid back.
 */
export class QuotaShare implements Expiring {
  readonly limited = true;
  lastUsedMs = 0;
  /** Undefined until the controller has responded, and while the client is not reported. */
  grant: Grant | undefined;
  /** The balance in the counted unit; negative for a debt. The first refill reduces it to the burst. */
  private balance = Infinity;
  private usedSinceReport = 0;
  private wasThrottled = false;
  /** The recent use, as a fraction of the quota. */
  private usage = 0;
  /** The ids of the connections whose data was withheld, in the order in which they are served. */
  private waiting: Set<number> | undefined;

  /** `limit` is the whole quota, in counted units per second. */
  constructor(
    public limit: number,
    private readonly cluster: { readonly gateways: number },
    private filledMs: number,
  ) {}

  /**
   * The least rate that the controller grants if the client needs it here. Without a grant it is the whole limit, since the
   * client may use no other gateway.
   */
  get assuredRate(): number {
    const { grant, limit } = this;
    return grant === undefined ? limit : limit * Math.max(grant.fraction, 1 / grant.gateways);
  }

  /** A negative value corrects an earlier one. */
  spend(value: number, nowMs: number): void {
    this.refill(nowMs);
    this.balance -= value;
    this.usedSinceReport += value;
  }

  /** Forgives the debt that the whole quota could not repay in `ms`. */
  limitDebt(ms: number): void {
    this.balance = Math.max(this.balance, (-this.limit * ms) / 1000);
  }

  /**
   * The time until the debt is repaid. It assumes the assured rate, because a small share would keep a client muted long after
   * the share has grown.
   */
  throttleMs(nowMs: number): number {
    this.refill(nowMs);
    if (this.balance >= 0) return 0;
    this.wasThrottled = true;
    return Math.min(THROTTLE_MS_MAX, Math.ceil((-this.balance * 1000) / this.assuredRate));
  }

  /**
   * Works like `throttleMs`, for one of several connections that get nothing while they are throttled. They are all unmuted at
   * the same time, so they take turns; otherwise the fastest one would take everything.
   */
  turnInMs(connection: number, nowMs: number): number {
    const debtMs = this.throttleMs(nowMs);
    if (debtMs > 0) return debtMs;
    const [first = connection] = this.waiting ?? [];
    // If the balance has built up, the first waiting connection has left or is too slow to use the quota, so any may go.
    return first === connection || this.balance >= this.burst / 2 ? 0 : TURN_RETRY_MS;
  }

  /** Uses the connection's turn and returns 0, or queues the connection and returns its throttle time. */
  takeTurn(connection: number, nowMs: number): number {
    const waitMs = this.turnInMs(connection, nowMs);
    if (waitMs > 0) {
      this.wasThrottled = true;
      this.waiting ??= new Set();
      if (this.waiting.size < WAITING_MAX) this.waiting.add(connection);
    } else if (this.waiting !== undefined) {
      const [first = connection] = this.waiting;
      this.waiting.delete(first);
      this.waiting.delete(connection);
    }
    return waitMs;
  }

  /** Ends a reporting interval. Returns the fraction of the quota that is wanted here, or undefined if it is negligible. */
  demand({ nowMs, intervalMs }: { nowMs: number; intervalMs: number }): number | undefined {
    this.refill(nowMs);
    const used = (this.usedSinceReport * 1000) / (this.limit * intervalMs);
    // This is a moving average, in which the latest interval has half the weight.
    this.usage = (this.usage + (used > 0 ? Math.min(1, used) : 0)) / 2;
    const wantsMore = this.wasThrottled || this.balance < 0;
    this.usedSinceReport = 0;
    this.wasThrottled = false;
    if (wantsMore) return 1;
    if (this.usage >= NEGLIGIBLE / this.cluster.gateways) return this.usage;
    this.grant = undefined;
    return undefined;
  }

  /** The highest balance that can be saved up. */
  private get burst(): number {
    return ((this.grant === undefined ? this.limit / this.cluster.gateways : this.assuredRate) * BURST_MS) / 1000;
  }

  private refill(nowMs: number): void {
    const fraction = this.grant?.fraction ?? 1 / this.cluster.gateways;
    const earned = (this.limit * fraction * Math.max(0, nowMs - this.filledMs)) / 1000;
    this.balance = Math.min(this.balance + earned, this.burst);
    this.filledMs = Math.max(nowMs, this.filledMs);
  }
}
