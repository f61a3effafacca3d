// Decides where a task starts, from its stored offset and the state of the replication slot.
import { ConfigError } from "@moldau/connect";
import type { ServerHistory } from "./catalog/history";
import type { Slot } from "./catalog/slot";
import type { PostgresConfig } from "./config";
import { formatLsn, type Lsn } from "./lsn";
import type { Offset } from "./offsets";

export type StartPlan =
  /** Creates the slot, after dropping an unusable one. The stream starts where the slot does. */
  | { readonly kind: "create-slot"; readonly takesSnapshot: boolean; readonly warning?: string }
  /** Creates the slot in the same way, and compares the tables with their topics. That also finds the deleted rows. */
  | { readonly kind: "repair"; readonly takesSnapshot: false; readonly warning: string }
  /** Uses the slot. With `takesSnapshot`, the changes up to the new snapshot are read first. */
  | { readonly kind: "continue"; readonly takesSnapshot: boolean; readonly from: Offset; readonly warning?: string };

export interface StartState {
  readonly config: Pick<PostgresConfig, "snapshot.mode" | "slot.name" | "offset.mismatch.strategy"> & {
    readonly capture?: boolean;
  };
  readonly stored: Offset | undefined;
  readonly slot: Slot | undefined;
  /** The end of the server's WAL. */
  readonly serverLsn: Lsn;
  readonly history: ServerHistory;
  /** The slot has other commits before the offset than the connector has read. */
  readonly hasOtherCommits?: boolean;
}

/** Whether the topics may have changes that the server has lost, also from after the offset. */
export function mayHaveLostCommits(
  state: StartState,
  { isExactlyOnce }: { readonly isExactlyOnce?: boolean | undefined },
): boolean {
  const mayBeAhead = !isExactlyOnce || state.stored?.change !== undefined;
  return forkBeforeOffset(state) !== undefined || (hasFailedOver(state) && mayBeAhead);
}

function hasFailedOver({ stored, history }: StartState): boolean {
  return stored?.timeline !== undefined && stored.timeline.number !== history.timeline.number;
}

/** Returns why the server's WAL does not contain the offset, if it does not. */
function forkBeforeOffset(state: StartState): string | undefined {
  const { stored, history, serverLsn, hasOtherCommits } = state;
  if (stored === undefined) return undefined;
  if (hasFailedOver(state)) {
    const { number } = stored.timeline!;
    const fork = history.forks.get(number);
    if (fork === undefined)
      return `the server's timeline ${history.timeline.number} does not descend from the timeline ${number}`;
    if (fork < stored.lsn) return `a failover or a restore has discarded the WAL after ${formatLsn(fork)}`;
  }
  if (stored.lsn > serverLsn) return `the WAL ends at ${formatLsn(serverLsn)}, so the server was restored or replaced`;
  return hasOtherCommits ? "the server has other commits before it, so it was restored" : undefined;
}

/**
 * Chooses between the existing slot and a new one, and decides whether a snapshot is needed.
 * @throws ConfigError if changes after the stored offset are no longer available
 */
export function planStart(state: StartState): StartPlan {
  const { config, stored, slot, history } = state;
  const mode = config["snapshot.mode"];
  const allowsSnapshot = mode !== "never" && mode !== "no_data";
  const name = config["slot.name"];

  if (stored === undefined) {
    if (slot === undefined || slot.isInvalidated) return { kind: "create-slot", takesSnapshot: allowsSnapshot };
    // An earlier task may have ended before its first offset was stored.
    const from = { lsn: slot.confirmedLsn, snapshot: allowsSnapshot ? { tableOid: 0 } : undefined };
    return { kind: "continue", takesSnapshot: allowsSnapshot, from };
  }

  const isOtherSystem = stored.timeline !== undefined && stored.timeline.systemId !== history.timeline.systemId;
  const fork = forkBeforeOffset(state);
  // Only a capture has a slot of its own for certain. Otherwise, a slot that is lost or has moved on one timeline may mean that
  // two connectors share its name, and another system that the address is wrong.
  const hasForked = !isOtherSystem && (fork !== undefined || hasFailedOver(state));
  const repairsFork = hasForked && mode === "initial";
  const isRepaired = config.capture || repairsFork;
  const planAfterGap = (cause: string, otherRemedy = ""): StartPlan => {
    const problem = `The changes after the stored offset ${formatLsn(stored.lsn)} are not available: ${cause}.`;
    // A `tableOid` of 0 means that the snapshot has stored no progress in any table.
    const hasNoProgress = allowsSnapshot && stored.snapshot?.tableOid === 0;
    if (isRepaired) return { kind: "repair", takesSnapshot: false, warning: problem };
    const canRestartSnapshot = hasNoProgress && (slot?.isInvalidated ?? true);
    if (mode === "when_needed" || mode === "always" || canRestartSnapshot) {
      return { kind: "create-slot", takesSnapshot: true, warning: `${problem} A new snapshot starts.` };
    }
    const remedy = "To take a new snapshot, set snapshot.mode to when_needed, or reset the connector's offsets.";
    throw new ConfigError(`${problem} ${remedy}${otherRemedy}`, { key: "slot.name" });
  };
  if (isOtherSystem) return planAfterGap("the server has another system identifier, so it was replaced");
  if (fork) return planAfterGap(fork);
  if (slot === undefined) return planAfterGap(`the replication slot ${name} does not exist`);
  if (slot.isInvalidated)
    return planAfterGap(`the server has invalidated the replication slot ${name} (see max_slot_wal_keep_size)`);

  const snapshot = allowsSnapshot ? stored.snapshot : undefined;
  const takesSnapshot = snapshot !== undefined || mode === "always";
  if (slot.confirmedLsn <= stored.lsn) return { kind: "continue", takesSnapshot, from: { ...stored, snapshot } };

  const ahead = `the replication slot ${name} is at ${formatLsn(slot.confirmedLsn)}`;
  if (config["offset.mismatch.strategy"] === "trust_offset" || config.capture) {
    const skip = " To skip these changes, set offset.mismatch.strategy to trust_slot.";
    return planAfterGap(`${ahead}, so it was recreated or another client has read from it`, skip);
  }
  const warning = `The changes after the stored offset ${formatLsn(stored.lsn)} are skipped, because ${ahead}.`;
  const from = { ...stored, lsn: slot.confirmedLsn, lastCommit: undefined, snapshot };
  return { kind: "continue", takesSnapshot, from, warning };
}
