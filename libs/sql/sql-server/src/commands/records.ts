// The records of the command topic, from which every server derives the state of the service. The first part of a key gives the
// kind: "command" (a statement), "server" (a running server) or "incident" (a reason why a result may be wrong). Other kinds are
// ignored. Stored fields never change their meaning, because servers of other releases read them.
import { randomUUID } from "node:crypto";
import type { StoredRecord } from "@moldau/services-kit";
import { COMMAND_LOG_VERSION, type LoggedCommand, loggedCommand } from "@moldau/sql";
import type { IncidentId } from "@moldau/problems";
import type { TopicPort } from "@moldau/sql-engine";
import type { Grant } from "../security/acl-grants";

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

export interface CommandRecord extends LoggedCommand {
  /** The caller; absent if the server has issued the command. */
  readonly principal?: string | undefined;
  /** The permissions that the principal must keep for the command's query to run. */
  readonly grants?: readonly Grant[] | undefined;
  readonly startedInputs?: readonly StartedInput[] | undefined;
  readonly topicIds?: TopicIds | undefined;
  /** When the query was created. */
  readonly createdMs?: number | undefined;
  /** The topics of captured tables from which retention had deleted records by then. */
  readonly shortenedInputs?: readonly string[] | undefined;
  /** Set for a view that does not follow commits: the servers record when it has first caught up. */
  readonly recordsFirstBuild?: true | undefined;
  /** The record commits a transaction. Its own command is empty, and the next records carry out these steps. */
  readonly steps?: readonly PlannedStep[] | undefined;
  /** The record carries out the next step of a transaction. */
  readonly isStep?: true | undefined;
}

export interface PlannedStep extends Pick<CommandRecord, "commandId" | "command" | "principal" | "grants"> {
  /** The topic of the step's view, if it must first be deleted, because it belongs to a view that an earlier step drops. */
  readonly newTopic?: Parameters<TopicPort["create"]> | undefined;
}

/** What a query keeps from the command that has created it. */
export type Launch = Pick<
  CommandRecord,
  "startedInputs" | "topicIds" | "createdMs" | "shortenedInputs" | "recordsFirstBuild"
>;

export interface ServerRecord {
  readonly version: number;
  readonly url: string;
  /** The server has stopped all queries that the commands up to this number have terminated. */
  readonly released: number;
  /** A leader of 0.7 protects the offsets of queries with at-least-once only if every server has this. */
  readonly commitsBesideMember: true;
  /** The highest version of commands that it applies. A leader must not store a later one while this server runs. */
  readonly commandVersion: number;
}

export const INCIDENT_KINDS = [
  "lost_input",
  "misplaced_key",
  "invalid_row",
  "inexact_value",
  "missing_column",
  "changed_key",
  "null_group",
  "late_row",
] as const satisfies IncidentId[];

export type IncidentKind = (typeof INCIDENT_KINDS)[number];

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

export function commandRecord(value: Omit<CommandRecord, "version">): StoredRecord {
  return loggedCommand(value, randomUUID());
}

export function serverRecord(name: string, value: Omit<ServerRecord, "version"> | null): StoredRecord {
  return { key: `server/${name}`, value: value && JSON.stringify({ version: COMMAND_LOG_VERSION, ...value }) };
}

export function incidentKey(applicationId: string, kind: IncidentKind): string {
  return `incident/${applicationId}/${kind}`;
}

/**
 * The key of the record that identifies the last loss in a topic or partition (`place`). That record remains when the incident is
 * dismissed.
 */
export function causeKey(applicationId: string, place: string): string {
  return `incident/${applicationId}/cause/${place}`;
}

export function incidentRecord(key: string, value: IncidentRecord | null): StoredRecord {
  return { key, value: value && JSON.stringify({ version: COMMAND_LOG_VERSION, ...value }) };
}

/** @throws Error for a value that is not JSON */
export function parseRecord({ key, value }: StoredRecord): ParsedRecord {
  const [kind, name = ""] = key.split("/");
  if (kind === "server") return { kind, name, value: JSON.parse(value ?? "null") as ServerRecord | null };
  if (kind === "incident") return { kind, value: JSON.parse(value ?? "null") as IncidentRecord | null };
  if (kind === "command" && value !== null) return { kind, value: JSON.parse(value) as CommandRecord };
  return { kind: "unknown" };
}
