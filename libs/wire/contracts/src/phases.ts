import type { Phases } from "./generated/moldau/v1/common";

/** Converts a duration to the unit of `Phases`. */
export function microseconds(ms: number): number {
  return ms > 0 ? Math.round(ms * 1_000) : 0;
}

/** Creates the phases of a call, in which the role has waited for nothing so far. */
export function newPhases(totalMs = 0): Phases {
  return {
    totalUs: microseconds(totalMs),
    loadUs: 0,
    backlogUs: 0,
    queueUs: 0,
    validateUs: 0,
    diskUs: 0,
    idleUs: 0,
    downloadUs: 0,
    syncUs: 0,
    replicationUs: 0,
    appendUs: 0,
    peerId: 0,
    append: undefined,
    downloadAgeUs: 0,
    verification: undefined,
    quorumUs: undefined,
  };
}
