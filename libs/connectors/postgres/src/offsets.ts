// Source offsets. They have the fields of Debezium's PostgresOffsetContext, two more during a snapshot, and
// those that identify the server's history.
import { ConfigError, type Position } from "@moldau/connect";
import type { Lsn } from "./lsn";

/** A change in a transaction. The rows of one COPY share an LSN, so `ordinal` counts them from 1. A message has 0. */
export interface ChangePosition {
  readonly txId: number;
  readonly lsn: Lsn;
  readonly ordinal: number;
}

/** Tables are read in the order of their OIDs, and rows in the order of their keys. */
export interface SnapshotProgress {
  /** All tables with a lower OID are complete. */
  readonly tableOid: number;
  /** The key of the last row that was read from this table: a pair of name and text for each column. */
  readonly lastKey?: readonly (readonly [string, string])[] | undefined;
}

/** A position means the same on two servers only up to the point at which their timelines fork. */
export interface Timeline {
  readonly systemId: string;
  readonly number: number;
}

/** A commit that the stream has delivered. Without a time, it is the position at which the stream began. */
export interface Commit {
  /** The end of its record. */
  readonly lsn: Lsn;
  readonly timeMicros?: number | undefined;
}

/** Identifies the WAL that an offset refers to. Debezium's offsets have none of it. */
export interface History {
  readonly timeline?: Timeline | undefined;
  /** The stream has no commit between this one and the offset. */
  readonly lastCommit?: Commit | undefined;
}

export interface Offset extends History {
  /** All transactions that committed before this position are complete. */
  readonly lsn: Lsn;
  /** The last change that was read from an incomplete transaction. */
  readonly change?: ChangePosition | undefined;
  /** Present until the snapshot is complete. */
  readonly snapshot?: SnapshotProgress | undefined;
}

/** Reads an offset of this connector or of Debezium. @throws ConfigError */
export function parseOffset(stored: Position): Offset {
  const integer = (name: string): number | undefined => {
    const value = stored[name] ?? undefined;
    if (value === undefined || (Number.isSafeInteger(value) && (value as number) >= 0))
      return value as number | undefined;
    throw new ConfigError(`The field ${name} of the offset must be an integer between 0 and 2^53.`);
  };
  const lsn = integer("lsn_commit") ?? integer("lsn_proc") ?? integer("lsn");
  if (lsn === undefined)
    throw new ConfigError("The offset must have the field lsn, a position in the WAL as a number.");

  const [txId, changeLsn] = [integer("txId"), integer("lsn_proc")];
  const { messageType } = stored;
  const isInTransaction =
    txId !== undefined && changeLsn !== undefined && messageType !== "BEGIN" && messageType !== "COMMIT";
  const ordinal = messageType === "MESSAGE" ? 0 : (integer("lsn_events_processed") ?? 1);
  const isInSnapshot =
    Boolean(stored.snapshot) && stored.snapshot_completed !== true && stored.last_snapshot_record !== true;
  const [timeline, commitLsn, timeMicros] = ["timeline", "last_commit_lsn", "last_commit_us"].map(integer);
  return {
    lsn,
    timeline: timeline === undefined ? undefined : { systemId: String(stored.system_id), number: timeline },
    lastCommit: commitLsn === undefined ? undefined : { lsn: commitLsn, timeMicros },
    change: isInTransaction ? { txId, lsn: changeLsn, ordinal } : undefined,
    snapshot: isInSnapshot
      ? { tableOid: integer("snapshot_table") ?? 0, lastKey: parseKey(stored.snapshot_key) }
      : undefined,
  };
}

function parseKey(text: Position[string] | undefined): SnapshotProgress["lastKey"] {
  if (text === undefined || text === null) return undefined;
  const isPair = (pair: unknown) =>
    Array.isArray(pair) && pair.length === 2 && pair.every((each) => typeof each === "string");
  try {
    const pairs: unknown = JSON.parse(String(text));
    if (Array.isArray(pairs) && pairs.length > 0 && pairs.every(isPair)) return pairs as [string, string][];
  } catch {
    // The error below covers invalid JSON too.
  }
  throw new ConfigError('The field snapshot_key of the offset must be JSON text such as [["id","42"]].');
}

/** What an offset has besides its position. */
export type OffsetScope = History & Pick<Offset, "snapshot">;

/** The offset between two transactions. */
export function commitOffset(lsn: Lsn, scope: OffsetScope): Position {
  return withScope({ lsn, lsn_proc: lsn, lsn_commit: lsn, messageType: "COMMIT" }, scope);
}

/** The offset after a change. `commitLsn` is the offset before its transaction. */
export function changeOffset(
  commitLsn: Lsn,
  { txId, lsn, ordinal }: ChangePosition,
  messageType: string,
  scope: OffsetScope,
): Position {
  return withScope(
    { lsn, lsn_proc: lsn, lsn_commit: commitLsn, lsn_events_processed: ordinal, txId, messageType },
    scope,
  );
}

/** Adds the fields in place, because each record has an offset. */
function withScope(
  offset: Record<string, Position[string]>,
  { timeline, lastCommit, snapshot }: OffsetScope,
): Position {
  if (timeline) {
    offset.system_id = timeline.systemId;
    offset.timeline = timeline.number;
  }
  if (lastCommit) offset.last_commit_lsn = lastCommit.lsn;
  if (lastCommit?.timeMicros) offset.last_commit_us = lastCommit.timeMicros;
  if (snapshot === undefined) return offset;
  return {
    ...offset,
    snapshot: "INITIAL",
    snapshot_completed: false,
    snapshot_table: snapshot.tableOid,
    ...(snapshot.lastKey && { snapshot_key: JSON.stringify(snapshot.lastKey) }),
  };
}
