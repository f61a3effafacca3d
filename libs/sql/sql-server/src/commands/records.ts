// The records of the command topic. docs/sql/server.md describes them; stored fields never change their meaning.
import { randomUUID } from "node:crypto";
import type { StoredRecord } from "@moldau/services-kit";
import { type Command, COMMAND_VERSION } from "@moldau/sql";
import type { Grant } from "../security/acl-grants";

const FORMAT_VERSION = 1;

/** A topic for whose partitions a query has had offsets since its creation. */
export interface StartedInput {
  readonly topic: string;
  readonly topicId: string;
  readonly partitions: number;
}

/** The topics of a query at its creation. */
export interface TopicIds {
  readonly clusterId: string;
  readonly ids: readonly (readonly [topic: string, id: string])[];
}

export interface CommandRecord {
  readonly version: number;
  /** From 0, without gaps. A record with an earlier number is a late write of a former leader, and is ignored. */
  readonly sequence: number;
  /** ksqlDB's id of a command, such as ``stream/`ORDERS`/create``. */
  readonly commandId: string;
  /** The caller; absent if the server has issued the command. */
  readonly principal?: string | undefined;
  /** Of a command that starts a query: its group, and the prefix of its internal topics. */
  readonly applicationId?: string | undefined;
  /** The permissions that the principal must keep for that query to run. */
  readonly grants?: readonly Grant[] | undefined;
  readonly startedInputs?: readonly StartedInput[] | undefined;
  readonly topicIds?: TopicIds | undefined;
  readonly command: Command;
}

export interface ServerRecord {
  readonly version: number;
  readonly url: string;
  /** The server has stopped all queries that the commands up to this number have terminated. */
  readonly released: number;
  /** With at-least-once, release 2e6674d7 cannot commit to a group that has a member. */
  readonly commitsBesideMember?: boolean;
}

export type IncidentKind = "lost_input" | "misplaced_key" | "invalid_row";

/** An event after which the result of a query may be wrong for good. A query has at most one record of each kind. */
export interface IncidentRecord {
  readonly applicationId: string;
  readonly kind: IncidentKind;
  readonly message: string;
  readonly timestampMs: number;
  /** The number of the last command at that time. */
  readonly sequence: number;
}

export type ParsedRecord =
  | { readonly kind: "command"; readonly value: CommandRecord }
  | { readonly kind: "server"; readonly name: string; readonly value: ServerRecord | null }
  | { readonly kind: "incident"; readonly value: IncidentRecord | null }
  | { readonly kind: "unknown" };

/** The key is unique, so that compaction never replaces a command with an ignored one. */
export function commandRecord(value: Omit<CommandRecord, "version">): StoredRecord {
  const key = `command/${value.sequence}/${randomUUID()}`;
  return { key, value: JSON.stringify({ version: FORMAT_VERSION, ...value }) };
}

export function serverRecord(name: string, value: Omit<ServerRecord, "version"> | null): StoredRecord {
  return { key: `server/${name}`, value: value && JSON.stringify({ version: FORMAT_VERSION, ...value }) };
}

export function incidentKey(applicationId: string, kind: IncidentKind): string {
  return `incident/${applicationId}/${kind}`;
}

export function incidentRecord(key: string, value: IncidentRecord | null): StoredRecord {
  return { key, value: value && JSON.stringify({ version: FORMAT_VERSION, ...value }) };
}

/** @throws Error for a value that is not JSON */
export function parseRecord({ key, value }: StoredRecord): ParsedRecord {
  const [kind, name = ""] = key.split("/");
  if (kind === "server") return { kind, name, value: JSON.parse(value ?? "null") as ServerRecord | null };
  if (kind === "incident") return { kind, value: JSON.parse(value ?? "null") as IncidentRecord | null };
  if (kind === "command" && value !== null) return { kind, value: JSON.parse(value) as CommandRecord };
  return { kind: "unknown" };
}

/**
 * Why a server must stop at a command. Skipping it would give the server another catalog than the others, and as the
 * leader it would then reuse the numbers of commands. `applied` is the number of the last command.
 */
export function whyUnreadable(record: CommandRecord, applied: number): string | undefined {
  // A later format may have other fields.
  const [version, known] =
    record.version > FORMAT_VERSION ? [record.version, FORMAT_VERSION] : [record.command.version, COMMAND_VERSION];
  if (version > known) {
    return `has a command of format ${version}, but this release reads format ${known}; upgrade this server`;
  }
  if (record.sequence <= applied + 1) return undefined;
  return `has lost the commands ${applied + 1} to ${record.sequence - 1}; restore the topic, or delete it and run the statements again`;
}
