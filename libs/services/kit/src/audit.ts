import type { IncomingMessage } from "node:http";
import type { AuditEvent } from "@moldau/telemetry";
import { Attempts } from "./attempts";
import { ANONYMOUS, principals } from "./authenticator";
import type { Log } from "./log";

/** The maximum number of recorded denials per minute and user. A user could otherwise rotate earlier lines out of the log. */
const DENIALS_MAX = 60;
const PATH_LENGTH_MAX = 250;

interface Change {
  readonly request: { readonly socket: Pick<IncomingMessage["socket"], "remoteAddress"> };
  /** Undefined if callers do not authenticate. */
  readonly principal: string | undefined;
  /** The method and the route. A body may contain secrets, and is never recorded. */
  readonly api: string;
  readonly names: readonly (string | undefined)[];
}

/** Records a change in the service's log, from which its process copies it to the audit log. */
export function auditChange(log: Log, { request, principal = ANONYMOUS, api, names: given }: Change): void {
  const names = given.flatMap((name) => name || []);
  const host = request.socket.remoteAddress ?? "";
  const event: AuditEvent = { event: "change", principal, host, api, names, count: names.length };
  log("info", "a request has made a change", event);
}

/** Returns a function that records a request for which an authenticated user lacks the permission. */
export function denialAuditor(log: Log | undefined): (request: IncomingMessage) => void {
  const recorded = new Attempts(DENIALS_MAX);
  return (request) => {
    const principal = principals.get(request);
    if (principal === undefined || recorded.waitMs(principal, Date.now()) > 0) return;
    recorded.count(principal, Date.now());
    const { method: operation = "", url = "", socket } = request;
    const resource = url.split("?")[0]!.slice(0, PATH_LENGTH_MAX);
    const event: AuditEvent = { event: "denied", principal, host: socket.remoteAddress ?? "", operation, resource };
    log?.("warn", "a request was denied", event);
  };
}
