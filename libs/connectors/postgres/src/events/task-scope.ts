import type { SourceContext } from "@moldau/connect";
import type { ChangeCapture } from "@moldau/connectors-change-capture";
import type { PostgresConfig } from "../config";

/** What the snapshot and the stream of a task share. */
export interface TaskScope {
  readonly context: SourceContext<PostgresConfig>;
  readonly config: PostgresConfig;
  readonly capture: ChangeCapture;
  readonly moneyScale: number;
  capturesMessage(prefix: string): boolean;
  /** The server describes a table again after each ANALYZE, which would repeat the warnings about it. */
  warnOnce(message: string): void;
}
