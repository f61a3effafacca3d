import type { Context, SourceContext } from "@moldau/connect";
import type { ChangeCapture } from "@moldau/connectors-change-capture";
import type { PostgresConfig } from "../config";

/** What the snapshot and the stream of a task share. */
export interface TaskScope extends TableScope {
  readonly context: SourceContext<PostgresConfig>;
}

/** What is needed to read a table, also outside a task. */
export interface TableScope {
  readonly context: Context<PostgresConfig> & Partial<Pick<SourceContext<PostgresConfig>, "reject" | "state">>;
  /** The version as `server_version_num`. */
  readonly serverVersion: number;
  readonly config: PostgresConfig;
  readonly capture: ChangeCapture;
  readonly moneyScale: number;
  capturesMessage(prefix: string): boolean;
  /** The server describes a table again after each ANALYZE, which would repeat the warnings about it. */
  warnOnce(this: void, message: string): void;
}
