import type { Logger } from "pino";

/** Logs Node's warnings, which it would print as plain text between the lines of the log. `--no-warnings` still silences them. */
export function logProcessWarnings(
  log: Pick<Logger, "warn">,
  emitter: Pick<NodeJS.EventEmitter, "listenerCount" | "removeAllListeners"> = process,
): void {
  if (emitter.listenerCount("warning") === 0) return;
  emitter.removeAllListeners("warning").on("warning", (warning: Error) => log.warn({ err: warning }, warning.message));
}
