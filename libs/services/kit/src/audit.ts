import type { IncomingMessage } from "node:http";
import type { AuditEvent } from "@moldau/telemetry";
import type { Log } from "./log";

interface Change {
  readonly request: Pick<IncomingMessage, "socket">;
  /** Undefined if callers do not authenticate. */
  readonly principal: string | undefined;
  /** The method and the route. A body may contain secrets, and is never recorded. */
  readonly api: string;
  readonly names: readonly (string | undefined)[];
}

/** Records a change in the service's log, from which its process copies it to the audit log. */
export function auditChange(log: Log, { request, principal = "User:ANONYMOUS", api, names: given }: Change): void {
  const names = given.flatMap((name) => name || []);
  const host = request.socket.remoteAddress ?? "";
  const event: AuditEvent = { event: "change", principal, host, api, names, count: names.length };
  log("info", "a request has made a change", event);
}
