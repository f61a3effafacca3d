import type { TextRecord } from "./restored-cluster";

/** The problems, by the name of a query. */
export type Problems = ReadonlyMap<string, string>;

export interface RestoredQueries {
  /** The groups of all queries that the topic has ever started. */
  readonly groupIds: readonly string[];
  readonly queries: readonly {
    readonly name: string;
    readonly groupId: string;
    readonly outputs: readonly string[];
    /** The queries whose recomputation replaces something that this one reads or writes. */
    readonly dependencies: readonly string[];
    readonly isPaused: boolean;
    readonly resumeStatement: string;
  }[];
  pauseRecords(problems: Problems): TextRecord[];
  rebuildScript(serviceId: string, problems: Problems): string;
}
