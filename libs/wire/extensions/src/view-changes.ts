// The requests with which a copy of views reads from a SQL server. Workers and servers of neighbouring releases exchange them as
// JSON, so they may only gain optional fields. Names and values are spelled as in PostgreSQL.

export const VIEW_COPY_CLASS = "io.moldau.connect.ViewCopySinkConnector";
export const VIEW_COMMIT_PATH = "/view-copies/commit";
export const VIEW_CHANGES_PATH = "/view-copies/changes";
/** The most ranges in one request for changes. */
export const VIEW_RANGES_MAX = 8;

/** The part of a class's name after the last dot selects it too. */
export function isViewCopy(connectorClass = ""): boolean {
  return /(?:^|\.)ViewCopySink(?:Connector)?$/.test(connectorClass.trim());
}

export interface ViewPosition {
  /** Identifies the cluster and the topic. Offsets of different logs are unrelated. */
  readonly log: string;
  readonly offset: number;
}

export interface ViewCommitRequest {
  /** Each with the position that the copy has, if any. */
  readonly views: readonly { readonly name: string; readonly position?: ViewPosition | undefined }[];
  /** How long the server waits for a commit that differs from these positions. */
  readonly waitMs: number;
}

export interface ViewColumn {
  readonly name: string;
  readonly type: string;
  readonly isKey: boolean;
}

export interface CommittedView {
  readonly name: string;
  readonly columns: readonly ViewColumn[];
  /** The records before it are the view at the commit. It precedes the copy's position only if the log has lost records. */
  readonly end: ViewPosition;
  /** Why the view may be out of date. */
  readonly warning?: string | undefined;
  /** The time for which its database has had a later commit that changes its tables. */
  readonly lagMs?: number | undefined;
}

/** Why the views have no common commit. `pending` ends by itself, and `stopped` when a query continues. */
export interface ViewObstacle {
  readonly kind: "missing" | "unsuitable" | "stopped" | "pending";
  readonly message: string;
}

export type ViewCommit =
  | { readonly views: readonly CommittedView[]; readonly obstacle?: undefined }
  | { readonly views?: undefined; readonly obstacle: ViewObstacle };

/** The server responds with status 409 if the view no longer has this log or this number of columns. */
export interface ViewRange {
  readonly name: string;
  readonly columnCount: number;
  readonly from: number;
  readonly to: ViewPosition;
}

export type ViewCells = readonly (string | null)[];

/** The net changes of the offsets before `next`. Each key occurs once. */
export interface ViewChanges {
  readonly next: number;
  readonly rows: readonly ViewCells[];
  /** The deleted rows, which have only the key's columns. */
  readonly deletes: readonly ViewCells[];
  /** Set if compaction has removed records of these offsets. */
  readonly compacted?: { readonly deleteRetentionMs: number } | undefined;
}
