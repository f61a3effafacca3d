// Turns the HTTP services (SQL, Connect, the schema registry, the REST proxy) and their queries and connectors into stages:
// nodes in the graph of the cluster's pipeline. Each process of a service reports periodically. A sighting is the last report
// of one process, with its age. A workload is a query or a connector.

import { countText } from "@moldau/base";
import type { ServiceKind, ServiceReport, WorkloadReport } from "@moldau/extensions";
import { finding } from "@moldau/problems";
import type { GroupFacts, ServiceSighting } from "./pipeline-facts";
import { declarationOfService, declarationOfWorkload, idOfWorkload } from "./reported-workloads";
import { BEHIND_SECONDS, judgeProgress } from "./group-stages";
import { mark, newStage, type Stage, sumOf } from "./stage";
import { isReporting, SILENT_MS } from "./stored-services";

/** How long a process is shown as missing if others do its work, or if it stopped cleanly and left no work. */
const MISSED_MS = 3_600_000;
/** The groups of a SQL service; see `newApplicationId` of the SQL server. */
export const SQL_GROUP = /^(_moldau-sql-.+-)(?:servers|tasks|query_(\w+)_[0-9a-f]{12})$/;
/** The registry's default group after a tenant's prefix. */
const TENANT_REGISTRY_GROUP = /[._-]schema-registry$/;

type Groups = ReadonlyMap<string, GroupFacts>;

/**
 * The stages of all services. `mayMissReports` means that a gateway's reports are unavailable, so a silent service may still be
 * running.
 */
export function serviceStages(sightings: readonly ServiceSighting[], groups: Groups, mayMissReports: boolean): Stage[] {
  const newestFirst = sightings.toSorted((a, b) => a.ageMs - b.ageMs);
  const services = Map.groupBy(newestFirst, ({ report }) => `${report.kind} ${report.groupId}`);
  const stages = [...services.values()].flatMap((instances) => stagesOf(instances, groups, mayMissReports));
  return [...stages, ...unreportedStages(stages, groups)];
}

/** Returns the stage of one service, followed by those of its workloads. `instances` has its sightings, the newest first. */
function stagesOf(instances: readonly ServiceSighting[], groups: Groups, mayMissReports: boolean): Stage[] {
  const running = instances.filter(isReporting);
  const { report, ageMs, isCopy } = running[0] ?? instances[0]!;
  const hasWork = report.workloads.some(({ state }) => state !== "paused");
  if (report.isStopped && !hasWork && ageMs > MISSED_MS) return [];
  const service = newService(report.kind, declarationOfService(report).groups);
  service.clientIds = [report.clientId];
  service.view.detail = countText(running.length, "process", "processes");
  service.view.internalTopics = [...report.internalTopics];
  service.view.processes = running.map(({ report }) => ({
    instance: report.instance,
    state: report.problem === undefined ? "up" : "failed",
  }));

  const lost = running.length === 0 ? instances[0] : findUnreplacedProcess(instances, running);
  if (lost)
    service.view.processes.push({
      instance: lost.report.instance,
      state: lost.report.isStopped ? "stopped" : "silent",
    });
  const troubled = running.find((each) => each.report.problem !== undefined)?.report;
  if (report.isStopped) {
    mark(service, "paused", finding("service-stopped", { isCopy, ...report }));
  } else if (lost) {
    const silence = { kind: report.kind, instance: lost.report.instance, ageMs: lost.ageMs };
    if (mayMissReports) mark(service, "unknown", finding("service-unconfirmed", silence));
    else mark(service, "failed", finding("service-lost", silence));
  } else if (troubled) mark(service, "failed", finding("service-failing", { ...troubled, problem: troubled.problem! }));

  const workloads = running.length === 0 ? report.workloads : running.flatMap((each) => each.report.workloads);
  const stages = [...Map.groupBy(workloads, ({ name }) => name).values()].map((parts) => {
    const stage = workloadStage(report, parts, groups.get(parts[0]!.groupId ?? ""), running.length > 0);
    const { kind, name, state } = stage.view;
    if (running.length > 0 || state === "paused") return stage;
    const hosted = { title: `${kind} ${name}`, kind: report.kind };
    if (report.isStopped) mark(stage, "paused", finding("workload-service-stopped", { isCopy, ...hosted }));
    else if (service.view.state === "unknown") mark(stage, "unknown", finding("workload-unreported", hosted));
    else mark(stage, "stuck", finding("workload-lacks-service", hosted));
    return stage;
  });
  return [service, ...stages].map((stage) => Object.assign(stage, { serviceGroup: report.groupId }));
}

/**
 * Finds a lost process that was not replaced. A process that appeared after its last report, such as a new pod with another name,
 * counts as its replacement.
 */
function findUnreplacedProcess(instances: readonly ServiceSighting[], running: readonly ServiceSighting[]) {
  return instances.find(
    ({ report, ageMs }) =>
      !report.isStopped && ageMs > SILENT_MS && ageMs < MISSED_MS && running.every(({ knownMs }) => knownMs > ageMs),
  );
}

function newService(kind: ServiceKind, groups: readonly string[]): Stage {
  const stage = newStage("service", kind, { type: "cluster" });
  stage.check = kind;
  stage.view.internalGroups = [...groups];
  return stage;
}

/** The stage of a query or connector. `parts` has one report from each process. */
function workloadStage(
  service: ServiceReport,
  parts: readonly WorkloadReport[],
  group: GroupFacts | undefined,
  isRunning: boolean,
): Stage {
  const { name, detail, reads, writes, clientId, state, isPartial, formerDefaults } = parts[0]!;
  const isQuery = service.kind === "sql";
  const stage = isQuery
    ? newStage(
        "query",
        name,
        isPartial
          ? { type: "group", name: service.groupId }
          : { type: "topics", names: [...reads, ...writes], group: service.groupId },
      )
    : newStage("connector", name, { type: "connector", name: `${service.groupId}.${name}` });
  const { view } = stage;
  stage.check = isQuery ? "queries" : "connectors";
  stage.clientIds = [clientId ?? service.clientId, ...(group?.clientIds ?? [])];
  // A task that has failed is no longer a member of its group.
  if (!isQuery) stage.clientIds.push(`connector-consumer-${name}-0`);
  Object.assign(view, { detail, reads: [...reads], writes: [...writes] }, formerDefaults && { formerDefaults });
  view.internalGroups = [...declarationOfWorkload(parts[0]!).groups];
  stage.workload = idOfWorkload(service, name);
  stage.isPartial = isPartial;
  view.errors = sumOf(parts, ({ errors }) => errors);
  const lags = [group, ...parts].flatMap((each) => each?.lagSeconds ?? []);
  view.lagSeconds = lags.length === 0 ? null : Math.max(...lags);
  if (state === "paused") view.state = "paused";
  if (!isRunning) return stage;

  view.rate = sumOf(parts, ({ rate }) => rate);
  const title = `${view.kind} ${name}`;
  const inState = (wanted: WorkloadReport["state"]) => parts.find((part) => part.state === wanted);
  stage.cause = (inState("failed") ?? inState("retrying"))?.error;
  if (inState("failed")) mark(stage, "failed", finding("workload-failed", { title }));
  else if (inState("retrying")) mark(stage, "stuck", finding("workload-retrying", { title }));
  else if (inState("unassigned")) mark(stage, "stuck", finding("tasks-unassigned", { title }));
  else if (state === "running") judgeLag(stage, parts, group);
  return stage;
}

/** Judges the lag by the tasks' own reports, which are more exact than commits: a sink may commit only once an hour. */
function judgeLag(stage: Stage, parts: readonly WorkloadReport[], group: GroupFacts | undefined): void {
  const { view } = stage;
  const title = `${view.kind} ${view.name}`;
  const lags = parts.flatMap(({ lag, lagSeconds }) => (lag === 0 ? 0 : (lagSeconds ?? [])));
  if (view.kind === "query" && group !== undefined && lags.length < parts.length) {
    judgeProgress(stage, Object.assign({}, group, { members: parts.length }), title, { isMild: false });
  } else if (lags.length > 0) {
    view.lagSeconds = Math.max(...lags);
    if (view.lagSeconds > BEHIND_SECONDS)
      mark(stage, "behind", finding("reader-behind", { title, seconds: view.lagSeconds }));
  }
}

/** Derives stages from the groups of services and queries that have neither a report nor a workload record. */
function unreportedStages(reported: readonly Stage[], groups: Groups): Stage[] {
  const owners = new Map(reported.flatMap((stage) => stage.view.internalGroups.map((id) => [id, stage] as const)));
  return [...groups.values()].flatMap((group) => {
    const { groupId } = group;
    if (owners.has(groupId)) return [];
    const [, prefix, queryId] = SQL_GROUP.exec(groupId) ?? [];
    if (queryId !== undefined) {
      // A reporting server is about to start this query, or to delete what a terminated one has left.
      const server = owners.get(`${prefix}servers`);
      server?.view.internalGroups.push(groupId);
      return server ? [] : unreportedQuery(queryId, group, groups.get(`${prefix}tasks`)?.members ?? 0);
    }
    const kind = groupId === `${prefix}servers` ? "sql" : group.kind;
    if (group.members === 0) return [];
    if (kind !== "sql" && kind !== "connect" && kind !== "registry") return [];
    if (kind === "registry" && isServedForTenant(group, reported)) return [];
    const stage = newService(kind, groupId === `${prefix}servers` ? [groupId, `${prefix}tasks`] : [groupId]);
    stage.serviceGroup = groupId;
    mark(stage, "unknown", finding("service-unreported", { kind, groupId }));
    return stage;
  });
}

/** A registry that serves all tenants joins a group in each of them, and reports only under its own. */
function isServedForTenant({ groupId, clientIds }: GroupFacts, reported: readonly Stage[]): boolean {
  const isOfRegistry = (clientId: string) =>
    reported.some((stage) => stage.check === "registry" && stage.clientIds.includes(clientId));
  return TENANT_REGISTRY_GROUP.test(groupId) && clientIds.every(isOfRegistry);
}

function unreportedQuery(id: string, group: GroupFacts, members: number): Stage {
  const stage = newStage("query", id, { type: "group", name: group.groupId });
  stage.check = "queries";
  Object.assign(stage.view, { reads: group.topics, lagSeconds: group.lagSeconds, internalGroups: [group.groupId] });
  mark(stage, "unknown", finding("workload-unreported", { title: `query ${id}`, kind: "sql" }));
  if (members === 0) judgeProgress(stage, Object.assign({}, group, { members }), `query ${id}`, { isMild: false });
  return stage;
}
