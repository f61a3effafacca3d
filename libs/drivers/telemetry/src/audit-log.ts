import type { NodeId } from "@moldau/base";
import type { Config } from "@moldau/config-keys";
import { createLogger } from "./logging";

/** The events of an audit log. Each is one line of JSON. */
export type AuditEvent =
  /** A request was rejected, or a part of it. `leftOut`: how often the same was denied since the last line about it. */
  | { event: "denied"; principal: string; host: string; operation: string; resource: string; leftOut?: number }
  /** A request has changed the cluster, or has read secrets. It concerns `count` resources, of which `names` lists the first. */
  | {
      event: "change" | "read";
      principal: string;
      host: string;
      /** HTTP requests have none. */
      clientId?: string;
      api: string;
      names: string[];
      count: number;
      /** How many requests the line stands for, if several. */
      events?: number;
    }
  /** A client has authenticated, or has failed to. */
  | {
      event: "login";
      outcome: "accepted" | "refused";
      principal: string | undefined;
      host: string;
      listener: string;
      mechanism?: string;
      reason?: string;
      reauthentication?: true;
    };

const NAMES_MAX = 100;

/** The fields of an event that list what a request is about. */
export function auditedNames(names: readonly string[]): { names: string[]; count: number } {
  return { names: names.slice(0, NAMES_MAX), count: names.length };
}

export interface AuditLog {
  write(event: AuditEvent): void;
}

/** The audit log that the configuration asks for; undefined without `moldau.audit.log.file`. */
export function openAuditLog(config: Pick<Config, "string" | "number">, nodeId: NodeId): AuditLog | undefined {
  const file = config.string("moldau.audit.log.file");
  if (file === "") return undefined;
  const log = createLogger({
    service: "moldau-audit",
    nodeId,
    level: "info",
    file,
    fileMaxBytes: config.number("moldau.log.file.max.bytes"),
    fileMaxCount: config.number("moldau.log.file.max.count"),
  });
  return { write: (event) => log.info(event) };
}

/** The HTTP services report a change or a denial as a line of their log, which also leaves a child process. This copies such lines. */
export function auditServiceLine(audit: AuditLog | undefined, fields: Readonly<Record<string, unknown>>): void {
  if (fields["event"] === "change" || fields["event"] === "denied") audit?.write(fields as AuditEvent);
}
