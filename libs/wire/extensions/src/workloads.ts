// A workload is a service, a SQL query, a connector, a streams application or a queue (docs/operations/workloads.md). This file
// has the records that the cluster keeps about workloads, and their changes. Both are stored and exchanged as JSON, so they may
// only gain optional fields.
import { addTo } from "@moldau/base";
import { SERVICE_TITLES, type ServiceKind } from "./health-checks";

export type WorkloadKind = ServiceKind | "query" | "connector" | "streams" | "queue";

export const WORKLOAD_TITLES: Readonly<Record<WorkloadKind, string>> = {
  ...SERVICE_TITLES,
  query: "query",
  connector: "connector",
  streams: "streams application",
  queue: "queue",
};

/** Longer texts and lists are cut. Further incidents of a workload are combined into one. */
export const WORKLOAD_LIMITS = { textLength: 1_000, listLength: 1_000, incidents: 100, causes: 256 } as const;

/** The incident that replaces those beyond the limit. */
export const FURTHER_INCIDENTS = {
  key: "further-incidents",
  message: `It has had more than ${WORKLOAD_LIMITS.incidents} incidents.`,
  repair: "Find the others in its log, and acknowledge this one when they are repaired.",
};

export interface WorkloadId {
  kind: WorkloadKind;
  /** The name of a query or connector. Any other workload is named by its group id. */
  name: string;
  /** The group id of the service that runs a query or connector. */
  service?: string | undefined;
}

/** What a service keeps in one of its state topics. */
export type TopicContents = "schemas" | "commands" | "configs" | "offsets" | "statuses" | "other";

export interface WorkloadDeclaration {
  /** The first one has its offsets, or the members of a service. */
  groups: string[];
  inputs: string[];
  outputs: string[];
  stateTopics: string[];
  /** One entry for each state topic of a service. */
  contents?: TopicContents[] | undefined;
  /** The replicas that its state topics should have. The default is that of its inputs. */
  replicationFactor?: number | undefined;
  /** It may use further topics, which it chooses at run time, or which its owner's ACLs do not cover. */
  isPartial?: boolean | undefined;
  /** The part of a sink's target that identifies records by their offsets. Empty if there is none. */
  offsetsTarget?: string | undefined;
  /** Whether a service has a process of its own, and does not wait for its first use. */
  isStandalone?: boolean | undefined;
}

/** Whether a workload should be running. A crash leaves it `running`; a clean stop or a pause makes it `stopped`. */
export type WorkloadTarget = "running" | "stopped" | "retired";

/** Data was lost, skipped or falsified. */
export interface Incident {
  /** Identifies the damage within its workload, for example `stale-rows:public.orders`. */
  key: string;
  message: string;
  /** A sentence that names the command or the action. */
  repair: string;
  /** The outputs whose readers are affected. The default is all of them. */
  topics?: string[] | undefined;
  /** When it happened. An acknowledged incident is opened again only by a report with another time. */
  atMs: number;
  isAcknowledged?: boolean | undefined;
  /** Set by the cluster: hashes of the latest messages that were reported with `ifChanged`. */
  causes?: number[] | undefined;
}

export interface WorkloadRecord extends WorkloadId, WorkloadDeclaration {
  /** The principal that has declared it. */
  owner: string;
  target: WorkloadTarget;
  changedMs: number;
  incidents: Incident[];
  /** Topics that it no longer declares, and that its incidents may quote. */
  formerTopics?: string[] | undefined;
  /** It was restored or mirrored, and has not declared itself in this cluster. */
  isCopy?: boolean | undefined;
  /** The workload was deleted, or only its results were restored. The record remains for its open incidents. */
  hasEnded?: boolean | undefined;
}

/** Every change can be repeated. */
export type WorkloadChange = {
  workload: WorkloadId;
  /** Set by the gateway: the owner of the record for which it has authorized the change. Empty if there was none. */
  checkedOwner?: string | undefined;
} & (
  | {
      action: "declare";
      declaration: WorkloadDeclaration;
      /** The default keeps the target of an existing record, and is `running` for a new one. */
      target?: "running" | "stopped" | undefined;
      /** Keeps an existing declaration, so that instances of two versions do not keep replacing each other's. */
      ifAbsent?: boolean | undefined;
    }
  | { action: "stop" }
  | {
      action: "open-incident";
      incident: Incident;
      /** Keeps an acknowledged incident closed if the message was reported before. It suits a cause that every start finds again. */
      ifChanged?: boolean | undefined;
    }
  /** The damage was repaired. Without a key, this applies to all incidents. */
  | { action: "resolve"; key?: string | undefined }
  /** The damage is accepted. */
  | { action: "acknowledge"; key?: string | undefined }
  /** The remaining actions need the Alter permission on the cluster. */
  | { action: "retire" }
  | { action: "remove" }
  /** The workload was deleted. Its open incidents remain, unless they affect only `deletedTopics`. */
  | { action: "end"; deletedTopics: string[] }
  /** Stores the record of another cluster, unless the workload has declared itself in this one. */
  | { action: "copy"; record: WorkloadRecord }
);

export interface WorkloadsDescription {
  /** The workloads whose group the caller may describe. */
  workloads: WorkloadRecord[];
  /** The topics that an open incident affects and those derived from them, as far as the caller may describe them. */
  affectedTopics: string[];
}

export function workloadKeyOf({ kind, name, service }: WorkloadId): string {
  return JSON.stringify([kind, service ?? null, name]);
}

export function workloadIdOf({ kind, name, service }: WorkloadId): WorkloadId {
  return { kind, name, service };
}

/** The group whose ACLs apply to the workload's record. */
export function guardingGroupOf({ name, service }: WorkloadId): string {
  return service ?? name;
}

export function openIncidentsOf({ incidents }: Pick<WorkloadRecord, "incidents">): Incident[] {
  return incidents.filter(({ isAcknowledged }) => !isAcknowledged);
}

/** The topics whose records the incidents of a workload may quote. A service has only state topics. */
export function quotedTopicsOf({ inputs, outputs, stateTopics, formerTopics = [] }: WorkloadRecord): string[] {
  return [...inputs, ...outputs, ...(inputs.length + outputs.length === 0 ? stateTopics : []), ...formerTopics];
}

/** The topics that the open incidents of a workload affect directly. */
export function damagedTopicsOf(record: WorkloadRecord): string[] {
  return openIncidentsOf(record).flatMap(({ topics }) => topics ?? record.outputs);
}

/** Adds the topics that queries and streams applications compute from `topics`, in any number of steps. */
export function withDerivedTopics(topics: readonly string[], records: readonly WorkloadRecord[]): string[] {
  if (topics.length === 0) return [];
  const readers = new Map<string, WorkloadRecord[]>();
  for (const record of records) {
    if (record.hasEnded || (record.kind !== "query" && record.kind !== "streams")) continue;
    for (const input of record.inputs) addTo(readers, input, record);
  }
  const found = new Set(topics);
  const visited = new Set<WorkloadRecord>();
  // The loop also visits the topics that it adds.
  for (const topic of found) {
    for (const reader of readers.get(topic) ?? []) {
      if (!visited.has(reader)) for (const output of reader.outputs) found.add(output);
      visited.add(reader);
    }
  }
  return [...found];
}

/** Returns an incident's repair. The stored repair needs the workload, so it no longer applies when that has ended. */
export function repairOf({ hasEnded }: WorkloadRecord, { repair, topics = [] }: Incident): string {
  if (!hasEnded) return repair;
  const removal = topics.length > 0 ? `Delete ${topics.join(", ")}, or correct` : "Correct";
  return `Only its results remain. ${removal} the data and acknowledge the incident.`;
}

/** Whether `workload` is a query or connector of `service`. */
export function isRunBy(workload: WorkloadId, { service }: { service: WorkloadId }): boolean {
  return workload.service === service.name && service.kind === (workload.kind === "query" ? "sql" : "connect");
}

/** What the readers of one of the `affectedTopics` are shown. */
export function affectedTopicWarning(topic: string): string {
  return `the topic ${topic} may have wrong or missing records, because a workload upstream has an open incident; see moldau workload list`;
}
