// The topics and records that the application, the load and the verdict share.

export const PARTITIONS = 4;

export const topics = {
  payments: "payments",
  /** One record for each payment. */
  updates: "updates",
  /** The same sums from a store with a record cache, which omits updates between commits. */
  cachedUpdates: "cached-updates",
} as const;

/** The key of its record is the payer. */
export interface Payment {
  /** Payments are sent in the order of their ids. */
  id: number;
  payer: string;
  account: string;
  amount: number;
}

/** The key of its record is the account. */
export interface Sum {
  count: number;
  amount: number;
  /** The payment that was added last. */
  lastId: number;
}

/** The options of an instance, passed as JSON in its first argument. */
export interface InstanceTask {
  bootstrap: readonly string[];
  stateDir: string;
  processingGuarantee: "exactly_once_v2" | "at_least_once";
}
