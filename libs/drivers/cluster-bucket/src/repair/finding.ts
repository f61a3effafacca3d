import type { CallOptions, ObjectStore } from "@moldau/object-store";

/** A damaged object. */
export interface Finding {
  /** The partition, as `topic-partition`. It is absent for the objects of the cluster. */
  readonly partition?: string;
  readonly key: string;
  /** Continues a sentence that begins with the object's name. */
  readonly defect: string;
  /**
   * - repairable, repaired: the other objects have everything that this one had.
   * - lost: they do not.
   * - abandoned: it was lost, and the bucket was made usable without it.
   */
  readonly outcome: "repairable" | "repaired" | "lost" | "abandoned";
}

export interface CheckOptions extends CallOptions {
  readonly store: ObjectStore;
  /** `verify` only reads. `accept-loss` repairs, and also abandons what is lost. */
  readonly action: "verify" | "repair" | "accept-loss";
}

export function rebuiltOutcome({ action }: CheckOptions): Finding["outcome"] {
  return action === "verify" ? "repairable" : "repaired";
}
