// Builds the pipeline: the graph of a cluster's producers, topics, services, queries, connectors and groups, each of which is a
// stage. The inputs are the facts that a gateway has gathered from all processes, and the metadata. The metadata has a stored
// record for each workload (a service, query, connector, streams application or queue), with its desired state and its
// incidents.

import { countText, withNodeNames } from "@moldau/base";
import {
  GROUP_CHECKS,
  type HealthCheckName,
  type HealthFinding,
  isServiceTopic,
  openIncidentsOf,
  type PipelineDescription,
  SERVICE_KINDS,
  SERVICE_TITLES,
  stateTopicsByApplication,
  WORKLOAD_TITLES,
  type WorkloadId,
  type WorkloadRecord,
} from "@moldau/extensions";
import {
  ConfigResourceType,
  isEphemeral,
  isGroupHeld,
  isReadOnly,
  leavesPoolEmpty,
  nodeNamesOf,
  type MetadataImage,
  mirroredTopicOf,
  mirrorsOf,
  poolOf,
  type TopicImage,
  workloadOf,
  workloadsOf,
} from "@moldau/metadata";
import { finding, findingsFor } from "@moldau/problems";
import type { GatheredFacts, GroupFacts } from "./pipeline-facts";
import { restoreFindings } from "../cluster/restore-findings";
import { clientStages } from "./client-stages";
import { groupStage } from "./group-stages";
import { lossFindings } from "./loss-findings";
import { certificateFindings } from "./process-findings";
import { replicaFindings } from "./replica-findings";
import { serviceStages, SQL_GROUP } from "./service-stages";
import { mark, newStage, type Stage, sumOf } from "./stage";
import { isReporting, withStoredServices } from "./stored-services";
import { workloadFindings } from "./workload-findings";
import { ownedBy } from "./tenant-findings";

/** The whole cluster, before it is filtered for a caller. */
export interface Pipeline extends Pick<PipelineDescription, "counts" | "omitsClients"> {
  stages: Stage[];
  /** The findings that belong to no stage. */
  findings: HealthFinding[];
  /** The records that have findings of their own. */
  troubled: WorkloadRecord[];
}

/**
 * Creates the stages of services, then those of the remaining groups, then those of other clients and of topics, and collects
 * the findings. `uptimeMs` is how long this gateway has been receiving reports, and `nowMs` is the time since 1970.
 */
export function examinePipeline(
  facts: GatheredFacts,
  image: MetadataImage,
  times: { uptimeMs: number; nowMs: number },
): Pipeline {
  const lacksGateway = facts.missing.some(({ roles }) => roles.includes("gateway"));
  const omitsClients = lacksGateway || facts.overflowing.length > 0;
  // The brokers' rates include transaction markers, but also dead letters, which pass no gateway.
  const produced = omitsClients ? [] : facts.flows.filter(({ direction, rate }) => direction === "produce" && rate > 0);
  const topicRates = new Map([...sums(facts.topicRates), ...sums(produced.map(({ topic, rate }) => [topic, rate]))]);
  const groups = new Map(facts.groups.map((group) => [group.groupId, group]));
  const records = workloadsOf(image);
  const hasTopic = (name: string) =>
    image.topicsByName.has(name) && !isReadOnly(mirroredTopicOf(image, image.topicsByName.get(name)!.id));
  const { sightings, absent } = withStoredServices(facts.services, { records, hasTopic, ...times });
  for (const id of absent.flatMap((record) => record.groups)) if (groups.get(id)?.members === 0) groups.delete(id);
  const services = serviceStages(sightings, groups, lacksGateway);
  for (const stage of services) checkInputs(stage, image);
  const groupsOfServices = new Set(services.flatMap(({ view }) => view.internalGroups));
  const surroundings = {
    topicRates,
    knowsConnectors: services.some((stage) => stage.check === "connect" && stage.finding === undefined),
    failedJobs: sums(facts.failedJobs),
    lostJobs: sums(facts.lostJobs),
    configOf: (groupId: string) => image.configs(ConfigResourceType.GROUP, groupId),
    recordOf: (workload: WorkloadId) => workloadOf(image, workload),
  };
  const readers = [...groups.values()]
    .filter(({ groupId, topics, kind }) => !groupsOfServices.has(groupId) && (topics.length > 0 || kind === "queue"))
    .map((group) => groupStage(withRuntimeMembers(group, groups, image), surroundings));
  // These stages can own internal topics and groups, which are then not shown separately.
  const owners = [...services, ...readers];
  for (const stage of [...services.filter(({ view }) => view.kind === "query"), ...readers]) {
    const groupId = stage.view.kind === "query" ? stage.view.internalGroups[0] : stage.view.name;
    if (groupId !== undefined && awaitsTakeover(image, groupId))
      mark(stage, "paused", `${stage.view.name} belongs to the source of a mirror`);
  }
  for (const stage of owners) {
    showIncidents(stage, image);
    stage.finding &&= ownedBy(stage.finding, image, stage.serviceGroup ?? stage.view.name);
  }
  const topics = foldTopics(owners, image, records);
  const clients = clientStages(
    facts.flows.filter(({ topic }) => topics.has(topic)),
    owners,
  );
  for (const { view } of [...owners, ...clients]) {
    view.reads = [...new Set(view.reads)].filter((name) => topics.has(name));
    view.writes = [...new Set(view.writes)].filter((name) => topics.has(name));
    view.internalGroups = view.internalGroups.filter((id) => groups.has(id));
  }
  // Two users may choose the same client id, and two Connect clusters the same connector name.
  for (const same of Map.groupBy([...owners, ...clients], ({ view }) => view.id).values())
    for (const [i, { view }] of same.entries()) if (i > 0) view.id = `${i}:${view.id}`;

  const certificates = certificatesOfServices(sightings);
  const counts: Pipeline["counts"] = {
    certificates: facts.certificateDays.length + certificates.length,
    incidents: records.length,
    mirrors: mirrorsOf(image).size,
    replication: sumOf([...image.topicsByName.values()], ({ partitions }) => partitions.length),
  };
  for (const { check } of owners) if (check) counts[check] = (counts[check] ?? 0) + 1;
  const nodes = Array.from(nodeNamesOf(image), ([nodeId, name]) => ({ nodeId, name }));
  // A process knows only its id. The subject remains the id, for scripts.
  const named = (found: HealthFinding) => ({ ...found, message: withNodeNames(found.message, nodes) });
  const findings = [
    ...facts.findings.map(named),
    ...certificates.flatMap((each) => certificateFindings(each).map((found) => ownedBy(found, image, each.groupId))),
    ...nodeFindings(image),
    ...lossFindings(image),
    ...replicaFindings(image),
    ...restoreFindings(image.topicsByName.keys()),
    ...facts.missing.flatMap(missingFindings).map(named),
  ];
  // If a Connect cluster cannot be examined, neither can its connectors.
  for (const { finding: found } of services)
    if (found?.check === "connect" && found.level === "unsupported")
      findings.push({ ...found, check: "connectors", subject: "" });
  return {
    stages: [...owners, ...clients, ...Array.from(topics.values(), (topic) => topicStage(topic, topicRates))],
    findings,
    troubled: records.filter((record) => workloadFindings(record, image).length > 0),
    counts,
    omitsClients,
  };
}

/**
 * Whether a group waits for the takeover of a mirror. Such a group cannot run here, so its lag is no fault of this cluster.
 * A rehearsal's own queries have no mirrored group.
 */
function awaitsTakeover(image: MetadataImage, groupId: string): boolean {
  const prefix = SQL_GROUP.exec(groupId)?.[1];
  const commands = prefix === undefined ? undefined : image.topicsByName.get(`${prefix}commands`);
  return isGroupHeld(image, groupId) || (commands !== undefined && isReadOnly(mirroredTopicOf(image, commands.id)));
}

/**
 * A `StreamsRuntime` runs several topologies with one shared group. Each topology commits offsets under a group of its own,
 * which has no members. Such a group gets the member count of the shared group, which is the second group in its workload
 * record.
 */
function withRuntimeMembers(
  group: GroupFacts,
  groups: ReadonlyMap<string, GroupFacts>,
  image: MetadataImage,
): GroupFacts {
  const record = workloadOf(image, { kind: "streams", name: group.groupId });
  const runtime = group.members === 0 && record?.target === "running" && groups.get(record.groups[1] ?? "");
  return runtime ? Object.assign({}, group, { members: runtime.members }) : group;
}

/** Marks a stage as stuck if an input topic does not exist. A sink would wait for that topic without reporting an error. */
function checkInputs(stage: Stage, { topicsByName }: MetadataImage): void {
  const { kind, name, state, reads } = stage.view;
  const absent = reads.filter((topic) => !topicsByName.has(topic));
  if (state !== "ok" || absent.length === 0) return;
  mark(stage, "stuck", finding("input-missing", { title: `${kind} ${name}` }));
  stage.cause = absent.join(", ");
}

/**
 * Marks a stage whose workload has open incidents, which need not stop it. The incidents are findings of their own, which also cover
 * workloads without a stage.
 */
function showIncidents(stage: Stage, image: MetadataImage): void {
  const record = stage.workload && workloadOf(image, stage.workload);
  const open = record ? openIncidentsOf(record) : [];
  if (open.length === 0 || stage.finding !== undefined) return;
  mark(
    stage,
    "incident",
    `${WORKLOAD_TITLES[record!.kind]} ${record!.name} has ${countText(open.length, "open incident")}`,
  );
  stage.cause = `${open[0]!.message} ${open[0]!.repair}`;
  stage.isPartial ||= record!.isPartial;
}

/** Gives the internal topics to their owners, and returns the other topics. */
function foldTopics(
  owners: readonly Stage[],
  { topicsByName }: MetadataImage,
  records: readonly WorkloadRecord[],
): Map<string, TopicImage> {
  const applications = new Map<string | undefined, Stage>();
  const topics = new Map(topicsByName);
  for (const stage of owners) {
    const { view } = stage;
    if (view.kind === "streams") applications.set(view.name, stage);
    if (view.kind === "query") applications.set(view.internalGroups[0], stage);
    view.internalTopics = view.internalTopics.filter((name) => topics.delete(name));
  }
  for (const [id, names] of stateTopicsByApplication(topics.keys(), { records, isGroup: (id) => applications.has(id) }))
    if (id !== undefined)
      applications.get(id)?.view.internalTopics.push(...names.filter((name) => topics.delete(name)));
  for (const { name, internal } of topics.values()) if (internal || isServiceTopic(name)) topics.delete(name);
  return topics;
}

/** The days until each certificate of a running service expires. */
function certificatesOfServices(sightings: GatheredFacts["services"]) {
  return sightings.filter(isReporting).flatMap(({ report: { kind, instance, groupId, certificateDays = [] } }) =>
    certificateDays.map((days) => ({
      days,
      groupId,
      holder: `the ${SERVICE_TITLES[kind]} ${instance}`,
      subject: kind,
    })),
  );
}

function topicStage({ name, partitions }: TopicImage, rates: ReadonlyMap<string, number>): Stage {
  const stage = newStage("topic", name, { type: "topics", names: [name] });
  stage.view.detail = countText(partitions.length, "partition");
  stage.view.rate = rates.get(name) ?? 0;
  const offline = partitions.filter(({ leader }) => leader < 0).length;
  if (offline > 0) mark(stage, "failed", `topic ${name} has ${countText(offline, "partition")} offline`);
  return stage;
}

/**
 * Reports registered nodes that have failed. A node that has shut down cleanly was stopped on purpose. Ephemeral gateways come
 * and go, so they are reported only if their pool has no gateway left.
 */
function* nodeFindings({ brokers, topicsByName }: MetadataImage): Generator<HealthFinding> {
  const nodes = [...brokers.values()];
  for (const pool of new Set(
    nodes.filter((node) => isEphemeral(node) && leavesPoolEmpty({ brokers }, node)).map(poolOf),
  ))
    yield finding("pool-empty", { subject: pool });
  for (const { nodeId, roles, fenced, inControlledShutdown } of nodes.filter((node) => !isEphemeral(node))) {
    if (!fenced || inControlledShutdown) continue;
    const hasReplicas = [...topicsByName.values()].some(({ partitions }) =>
      partitions.some(({ replicas }) => replicas.includes(nodeId)),
    );
    const isMild = roles.includes("broker") && !hasReplicas;
    yield* findingsFor(checksOfRoles(roles), "node-lost", { subject: String(nodeId), nodeId, roles, isMild });
  }
  if (nodes.some(({ roles, fenced }) => !fenced && roles.includes("coordinator"))) return;
  yield* findingsFor(GROUP_CHECKS, "groups-unexamined", {});
}

/** Reports a node that has sent no facts, under every check that lacks them. */
function missingFindings({ nodeId, roles, reason }: GatheredFacts["missing"][number]): HealthFinding[] {
  const checks: HealthCheckName[] = ["processes", "certificates"];
  if (reason === "no response") checks.push(...checksOfRoles(roles));
  if (roles.includes("coordinator")) checks.push(...GROUP_CHECKS);
  if (roles.includes("gateway")) checks.push(...SERVICE_KINDS, "queries", "connectors");
  const node = { subject: String(nodeId), nodeId, roles };
  return findingsFor([...new Set(checks)], reason === "no response" ? "node-unresponsive" : "node-unreported", node);
}

function checksOfRoles(roles: readonly string[]): HealthCheckName[] {
  return roles.map((role) => `${role}s` as HealthCheckName);
}

function sums(entries: readonly (readonly [string, number])[]): Map<string, number> {
  const totals = new Map<string, number>();
  for (const [key, value] of entries) totals.set(key, value + (totals.get(key) ?? 0));
  return totals;
}
