// A workload is an application, queue, query or connector, and its record in the metadata lists its topics and incidents. This file decides
// who may change such a record. The Read permission on its group, which the call itself needs, is often granted for all
// groups. The caller must therefore also be the record's owner, or have the permissions with which the workload runs.
import { openIncidentsOf, type WorkloadChange, type WorkloadId, type WorkloadRecord } from "@moldau/extensions";
import { type MetadataImage, workloadOf } from "@moldau/metadata";
import { AclOperation, CLUSTER_NAME } from "@moldau/security";
import { CLUSTER, TOPIC } from "../requests/authorization";
import type { May } from "./permitted";

const { READ, WRITE, ALTER } = AclOperation;

export interface Author {
  readonly principal: string;
  readonly may: May;
}

type Image = Pick<MetadataImage, "configs">;

/** Returns undefined if the author may not make the change. The controller rejects the result if this gateway's record was stale. */
export function authorizedChange(change: WorkloadChange, author: Author, image: Image): WorkloadChange | undefined {
  if (author.may(ALTER, CLUSTER, CLUSTER_NAME)) return Object.assign({}, change, { checkedOwner: undefined });
  const record = workloadOf(image, change.workload);
  const service = serviceOf(change.workload, image);
  // A service manages its queries and connectors even after it has lost a permission on their topics.
  const isManagedByService = service !== undefined && service.stateTopics.length > 0 && !isVacant(service);
  const isAllowed = isManagedByService
    ? mayChange(service, author) || (record !== undefined && handlesIncidents(change, record, author))
    : record === undefined || mayChange(record, author);
  return isAllowed ? Object.assign({}, change, { checkedOwner: record?.owner ?? "" }) : undefined;
}

export function denialOf({ kind, name }: WorkloadId): string {
  return `The record of the ${kind} workload ${name} belongs to another principal. A change needs the workload's permissions on its topics, or the Alter permission on the cluster. If that workload is gone, run moldau workload retire.`;
}

function serviceOf({ kind, service }: WorkloadId, image: Image): WorkloadRecord | undefined {
  return service === undefined
    ? undefined
    : workloadOf(image, { kind: kind === "query" ? "sql" : "connect", name: service });
}

/** The team that owns the topics of a query or connector can settle its incidents. */
function handlesIncidents({ action }: WorkloadChange, record: WorkloadRecord, author: Author): boolean {
  return (action === "acknowledge" || action === "resolve") && mayChange(record, author);
}

/** Whether the workload is retired and has no open incident, so that anyone may take over its record. */
function isVacant(record: WorkloadRecord): boolean {
  return record.target === "retired" && openIncidentsOf(record).length === 0;
}

function mayChange(record: WorkloadRecord, { principal, may }: Author): boolean {
  if (record.owner === principal || isVacant(record)) return true;
  const { kind, inputs, outputs, stateTopics, incidents } = record;
  const reads = [...inputs, ...stateTopics];
  // Brokers write the dead letters of a queue.
  const writes = kind === "queue" ? stateTopics : [...outputs, ...stateTopics];
  if (reads.length + writes.length === 0) return incidents.length === 0;
  return reads.every((name) => may(READ, TOPIC, name)) && writes.every((name) => may(WRITE, TOPIC, name));
}
