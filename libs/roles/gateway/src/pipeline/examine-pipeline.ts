// Combines the facts of all processes with the metadata into the stages of the pipeline and the findings about it.
import {
  countText,
  GROUP_CHECKS,
  type HealthCheckName,
  type HealthFinding,
  isServiceTopic,
  type PipelineDescription,
  restoreFindings,
  SERVICE_KINDS,
} from "@moldau/base";
import type { GatheredFacts } from "@moldau/host";
import { ConfigResourceType, type MetadataImage, mirrorsOf, type TopicImage } from "@moldau/metadata";
import { clientStages } from "./client-stages";
import { groupStage } from "./group-stages";
import { serviceStages } from "./service-stages";
import { groupBy, mark, newStage, type Stage, sumOf } from "./stage";

/** The whole cluster, before it is filtered for a caller. */
export interface Pipeline extends Pick<PipelineDescription, "counts" | "omitsClients"> {
  stages: Stage[];
  /** The findings that belong to no stage. */
  findings: HealthFinding[];
}

/** The suffixes with which Kafka Streams names its internal topics. */
const STREAMS_TOPIC = /-(?:changelog|repartition|subscription-(?:registration|response)(?:-\d+)?-topic)$/i;
const MISSING = {
  "no response": "does not respond",
  "no listener": "has not reported its state",
  "earlier release": "runs a release that does not report its state",
};

export function examinePipeline(facts: GatheredFacts, image: MetadataImage): Pipeline {
  const lacksGateway = facts.missing.some(({ roles }) => roles.includes("gateway"));
  const omitsClients = lacksGateway || facts.overflowing.length > 0;
  // The brokers' rates include transaction markers, but also dead letters, which pass no gateway.
  const produced = omitsClients ? [] : facts.flows.filter(({ direction, rate }) => direction === "produce" && rate > 0);
  const topicRates = new Map([...sums(facts.topicRates), ...sums(produced.map(({ topic, rate }) => [topic, rate]))]);
  const groups = new Map(facts.groups.map((group) => [group.groupId, group]));
  const services = serviceStages(facts.services, groups, lacksGateway);
  for (const stage of services) checkInputs(stage, image);
  const owned = new Set(services.flatMap(({ view }) => view.internalGroups));
  const around = {
    topicRates,
    knowsConnectors: services.some(({ check, level }) => check === "connect" && level === undefined),
    failedJobs: sums(facts.failedJobs),
    lostJobs: sums(facts.lostJobs),
    configOf: (groupId: string) => image.configs(ConfigResourceType.GROUP, groupId),
  };
  const readers = [...groups.values()]
    .filter(({ groupId, topics, kind }) => !owned.has(groupId) && (topics.length > 0 || kind === "queue"))
    .map((group) => groupStage(group, around));
  const owners = [...services, ...readers];
  const topics = foldTopics(owners, image);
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
  for (const same of groupBy([...owners, ...clients], ({ view }) => view.id).values())
    for (const [i, { view }] of same.entries()) if (i > 0) view.id = `${i}:${view.id}`;

  const counts: Pipeline["counts"] = {
    certificates: facts.certificateDays.length,
    mirrors: mirrorsOf(image).size,
    replication: sumOf([...image.topicsByName.values()], ({ partitions }) => partitions.length),
  };
  for (const { check } of owners) if (check) counts[check] = (counts[check] ?? 0) + 1;
  const findings = [
    ...facts.findings,
    ...nodeFindings(image),
    ...restoreFindings(image.topicsByName.keys()),
    ...facts.missing.flatMap(missingFindings),
  ];
  for (const { check, level, view } of services)
    if (check === "connect" && level === "unsupported")
      findings.push({ check: "connectors", level, subject: "", message: view.problem! });
  return {
    stages: [...owners, ...clients, ...Array.from(topics.values(), (topic) => topicStage(topic, topicRates))],
    findings,
    counts,
    omitsClients,
  };
}

/** A sink waits for a topic that does not exist, and reports no error. */
function checkInputs(stage: Stage, { topicsByName }: MetadataImage): void {
  const { kind, name, state, reads } = stage.view;
  const absent = reads.filter((topic) => !topicsByName.has(topic));
  if (state !== "ok" || absent.length === 0) return;
  mark(stage, "stuck", "warning", `${kind} ${name} reads a topic that does not exist`);
  stage.cause = absent.join(", ");
}

/** Gives the internal topics to their owners, and returns the other topics. */
function foldTopics(owners: readonly Stage[], { topicsByName }: MetadataImage): Map<string, TopicImage> {
  const applications = new Map<string | undefined, Stage>();
  const topics = new Map(topicsByName);
  for (const stage of owners) {
    const { view } = stage;
    if (view.kind === "streams") applications.set(view.name, stage);
    if (view.kind === "query") applications.set(view.internalGroups[0], stage);
    view.internalTopics = view.internalTopics.filter((name) => topics.delete(name));
  }
  for (const { name, internal } of topics.values()) {
    let owner: Stage | undefined;
    // The longest application id wins, because one id may be the prefix of another.
    for (let end = STREAMS_TOPIC.test(name) ? name.length : 0; end > 0 && !owner; end = name.lastIndexOf("-", end - 1))
      owner = applications.get(name.slice(0, end));
    owner?.view.internalTopics.push(name);
    if (owner || internal || isServiceTopic(name)) topics.delete(name);
  }
  return topics;
}

function topicStage({ name, partitions }: TopicImage, rates: ReadonlyMap<string, number>): Stage {
  const stage = newStage("topic", name, { type: "topics", names: [name] });
  stage.view.detail = countText(partitions.length, "partition");
  stage.view.rate = rates.get(name) ?? 0;
  const offline = partitions.filter(({ leader }) => leader < 0).length;
  if (offline > 0) mark(stage, "failed", undefined, `topic ${name} has ${countText(offline, "partition")} offline`);
  return stage;
}

/** A node that has shut down cleanly was stopped on purpose. */
function* nodeFindings({ brokers, topicsByName }: MetadataImage): Generator<HealthFinding> {
  const nodes = [...brokers.values()];
  for (const { nodeId, roles, fenced, inControlledShutdown } of nodes) {
    if (!fenced || inControlledShutdown) continue;
    const message = `node ${nodeId} (${roles.join(", ")}) is not running, and has not shut down cleanly`;
    const hasReplicas = [...topicsByName.values()].some(({ partitions }) =>
      partitions.some(({ replicas }) => replicas.includes(nodeId)),
    );
    const level = roles.includes("broker") && !hasReplicas ? "warning" : "degraded";
    for (const role of roles) yield { check: `${role}s` as HealthCheckName, level, subject: String(nodeId), message };
  }
  if (nodes.some(({ roles, fenced }) => !fenced && roles.includes("coordinator"))) return;
  const message = "groups cannot be examined without a coordinator";
  for (const check of GROUP_CHECKS) yield { check, level: "unreachable", subject: "", message };
}

function missingFindings({ nodeId, roles, reason }: GatheredFacts["missing"][number]): HealthFinding[] {
  const level = reason === "no response" ? "unreachable" : "unsupported";
  const checks: HealthCheckName[] = ["processes", "certificates"];
  if (level === "unreachable") checks.push(...roles.map((role) => `${role}s` as HealthCheckName));
  if (roles.includes("coordinator")) checks.push(...GROUP_CHECKS);
  if (roles.includes("gateway")) checks.push(...SERVICE_KINDS, "queries", "connectors");
  const message = `node ${nodeId} (${roles.join(", ")}) ${MISSING[reason]}`;
  return [...new Set(checks)].map((check) => ({ check, level, subject: String(nodeId), message }));
}

function sums(entries: readonly (readonly [string, number])[]): Map<string, number> {
  const totals = new Map<string, number>();
  for (const [key, value] of entries) totals.set(key, value + (totals.get(key) ?? 0));
  return totals;
}
