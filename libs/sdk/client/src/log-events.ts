import type { ClientEvent, ClientOptions } from "./api";
import { describeOffsetReset } from "./consumer/offset-reset";
import { describeTruncation } from "./consumer/truncation";

/** The logger methods that `logEvents` needs. `console`, pino, winston and bunyan all provide them. */
export interface EventLog {
  info(message: string): void;
  warn(message: string): void;
}

/** Returns an `onEvent` callback that logs one line for each client event. Problems are logged as warnings. */
export function logEvents(log: EventLog): NonNullable<ClientOptions["onEvent"]> {
  return (event) => {
    const [isTrouble, line] = lineOf(event);
    if (isTrouble) log.warn(line);
    else log.info(line);
  };
}

function lineOf(event: ClientEvent): [isTrouble: boolean, line: string] {
  switch (event.type) {
    case "connected":
      return [false, `connected to ${event.address}`];
    case "disconnected":
      return [false, `disconnected from ${event.address}: ${event.reason}`];
    case "retry":
      return [true, `${event.error.message}; attempt ${event.attempt}, retrying in ${Math.round(event.pauseMs)} ms`];
    case "commit-failed":
      return [true, `offsets were not committed, and will be included in the next commit: ${event.error.message}`];
    case "truncated":
      return [true, describeTruncation(event)];
    case "offset-reset":
      return [true, describeOffsetReset(event)];
    case "policy-warning":
      return [true, `${event.topic && `topic ${event.topic}: `}${event.message}`];
    case "lag":
      return [false, `${event.records} records behind`];
    case "assigned":
    case "revoked":
    case "lost": {
      const names = event.partitions.map(({ topic, partition }) => `${topic}-${partition}`).join(", ");
      return [event.type === "lost", `${event.type} ${names || "no partitions"}`];
    }
  }
}
