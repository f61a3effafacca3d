// Maps the topic and group names in Moldau's own calls for a tenant: in workload records (what an application declares about
// itself), in the reports of services, and in the result of the health checks (the pipeline). Requests get full names, with the
// tenant's prefix. Responses get local names, and omit what is outside the tenant. An alias is a local name for a topic that
// another tenant has shared.
import {
  type CallRequest,
  type CallResponse,
  guardingGroupOf,
  type Incident,
  type PipelineDescription,
  type PipelineStage,
  type ServiceReport,
  type WorkloadDeclaration,
  type WorkloadId,
  type WorkloadRecord,
} from "@moldau/extensions";
import type { Scope } from "./api-rule";

/** One direction of the mapping. Undefined omits a name. Only the topics that are read can have aliases. */
interface MapName<Mapped = string | undefined> {
  (name: string): Mapped;
  readonly input: (topic: string) => Mapped;
}

const toFull = ({ names }: Scope): MapName<string> =>
  Object.assign((name: string) => names.full(name), {
    input: (topic: string) => names.aliasedTopic(topic) ?? names.full(topic),
  });
const toLocal = ({ names }: Scope): MapName =>
  Object.assign((name: string) => names.local(name), {
    input: (topic: string) => names.local(topic) ?? names.aliasOf(topic)?.name,
  });
const mapNames = (names: readonly string[], map: (name: string) => string | undefined) =>
  names.flatMap((name) => map(name) ?? []);
const copyWith = <T extends object>(value: T, changes: Partial<T>): T => Object.assign({}, value, changes);

/** A query or connector keeps its name, which is unique within its service. */
function mapId<Id extends WorkloadId>(id: Id, map: MapName): Id {
  const group = map(guardingGroupOf(id))!;
  return Object.assign({}, id, id.service === undefined ? { name: group } : { service: group });
}

function mapDeclaration<Declared extends WorkloadDeclaration>(declared: Declared, map: MapName): Declared {
  return Object.assign({}, declared, {
    groups: mapNames(declared.groups, map),
    inputs: mapNames(declared.inputs, map.input),
    outputs: mapNames(declared.outputs, map),
    stateTopics: mapNames(declared.stateTopics, map),
    contents: declared.contents?.filter((_, at) => map(declared.stateTopics[at] ?? "") !== undefined),
  });
}

function mapIncident(incident: Incident, map: MapName): Incident {
  return copyWith(incident, { topics: incident.topics && mapNames(incident.topics, map) });
}

function mapRecord(record: WorkloadRecord, map: MapName): WorkloadRecord {
  return copyWith(mapDeclaration(record, map), {
    incidents: record.incidents.map((each) => mapIncident(each, map)),
    formerTopics: record.formerTopics && mapNames(record.formerTopics, map),
  });
}

export function fullWorkloadRequest(request: CallRequest<"workloads">, scope: Scope): CallRequest<"workloads"> {
  if (request.action === "describe") return request;
  const map = toFull(scope);
  const change = copyWith(request, { workload: mapId(request.workload, map) });
  switch (change.action) {
    case "declare":
      return copyWith(change, { declaration: mapDeclaration(change.declaration, map) });
    case "open-incident":
      return copyWith(change, { incident: mapIncident(change.incident, map) });
    case "end":
      return copyWith(change, { deletedTopics: mapNames(change.deletedTopics, map) });
    case "copy":
      return copyWith(change, { record: copyWith(mapRecord(change.record, map), change.workload) });
    case "stop":
    case "resolve":
    case "acknowledge":
    case "retire":
    case "remove":
      return change;
  }
}

export function localWorkloads(response: CallResponse<"workloads">, scope: Scope): CallResponse<"workloads"> {
  if (response === true) return response;
  const map = toLocal(scope);
  const own = response.workloads.filter((record) => map(guardingGroupOf(record)) !== undefined);
  return {
    workloads: own.map((record) => mapId(mapRecord(record, map), map)),
    affectedTopics: mapNames(response.affectedTopics, map.input),
  };
}

export function fullServiceReport(report: ServiceReport, scope: Scope): ServiceReport {
  const map = toFull(scope);
  return copyWith(report, {
    groupId: map(report.groupId),
    groups: report.groups?.map(map),
    internalTopics: report.internalTopics.map(map),
    workloads: report.workloads.map((workload) =>
      Object.assign({}, workload, {
        groupId: workload.groupId && map(workload.groupId),
        groups: workload.groups?.map(map),
        reads: workload.reads.map(map.input),
        writes: workload.writes.map(map),
        stateTopics: workload.stateTopics?.map(map),
      }),
    ),
  });
}

/** These stages are named after a topic or group. */
const NAMED_STAGES: readonly PipelineStage["kind"][] = ["topic", "streams", "queue", "group"];

/** The pipeline was filtered without the permissions on the cluster, so it has only the tenant's stages and their findings. */
export function localPipeline(pipeline: PipelineDescription, scope: Scope): PipelineDescription {
  const map = toLocal(scope);
  const text = (message: string) => scope.names.localMessage(message);
  const findings = scope.describesCluster()
    ? pipeline.findings.filter(({ id }) => id !== "check-denied")
    : pipeline.findings;
  return {
    findings: findings.map((each) => copyWith(each, { subject: text(each.subject), message: text(each.message) })),
    counts: {},
    hiddenPartitions: "in-sync",
    stages: pipeline.stages.map((stage) =>
      copyWith(stage, {
        ...localIdentity(stage, scope),
        detail: text(stage.detail),
        problem: stage.problem && text(stage.problem),
        reads: mapNames(stage.reads, map.input),
        writes: mapNames(stage.writes, map),
        internalTopics: mapNames(stage.internalTopics, map),
        internalGroups: mapNames(stage.internalGroups, map),
      }),
    ),
    omitsClients: pipeline.omitsClients,
  };
}

function localIdentity({ id, kind, name }: PipelineStage, { names }: Scope): Pick<PipelineStage, "id" | "name"> {
  const alias = kind === "topic" ? names.aliasOf(name) : undefined;
  if (alias !== undefined) return { id: `${kind}:${alias.name}`, name: alias.name };
  return { id: names.localMessage(id), name: NAMED_STAGES.includes(kind) ? names.localMessage(name) : name };
}
