// Filters the result of the health checks by a caller's ACLs. That result, the *pipeline*, consists of *stages* (topics, groups, clients,
// queries, connectors) and of *findings*, which are problems. A stage's `guard` names the resource whose permission is needed to see it.
// With Describe on the cluster, a caller also learns that a hidden stage has a problem, but neither its name nor the cause.
import { HEALTH_CHECKS, type HealthFinding, type PipelineDescription, type PipelineStage } from "@moldau/extensions";
import type { MetadataImage } from "@moldau/metadata";
import { type Access, AclOperation, CLUSTER_NAME, type Requester } from "@moldau/security";
import { type Pipeline, seenFromOutside, type Stage, workloadFindings } from "@moldau/health";
import { finding, findingsFor } from "@moldau/problems";
import { tenantOf, tenantOwning } from "@moldau/tenants";
import { CLUSTER, GROUP, TOPIC } from "../requests/authorization";
import { type May, permissionsOf } from "../workloads/permitted";
import { visibleWorkload } from "../workloads/visible-workloads";
const { DESCRIBE, READ, ALTER } = AclOperation;
interface Caller {
  requester: Requester;
  access: Pick<Access, "allows">;
  wantsStages: boolean;
}

export function visiblePipeline(pipeline: Pipeline, image: MetadataImage, caller: Caller): PipelineDescription {
  const permissions = new Permissions(caller, image);
  const { describesCluster, tenant } = permissions;
  const findings = describesCluster
    ? pipeline.findings.map((each) => withoutHiddenTopic(each, permissions))
    : [
        ...findingsFor(HEALTH_CHECKS, "check-denied", {}),
        ...pipeline.findings.filter((each) => tenant !== undefined && each.tenant === tenant),
      ];
  const stages: PipelineStage[] = [];
  for (const stage of pipeline.stages) {
    const found = stage.finding;
    if (!caller.wantsStages && found === undefined) continue;
    const view = permissions.maySee(stage) ? permissions.viewOf(stage) : undefined;
    if (view && caller.wantsStages) stages.push(view);
    if (found === undefined) continue;
    if (view) findings.push({ ...found, message: view.problem! });
    else if (describesCluster) findings.push(anonymousProblem(found, stage.view));
  }
  for (const record of pipeline.troubled) {
    const visible = visibleWorkload(record, { principal: caller.requester.principal, may: permissions.may });
    if (visible) findings.push(...workloadFindings(visible, image));
    else if (describesCluster) findings.push(...workloadFindings(record, image).map(anonymousFinding));
  }
  return {
    findings: tenant === undefined ? findings.map(seenFromOutside) : findings,
    counts: describesCluster ? pipeline.counts : {},
    hiddenPartitions: hiddenPartitions(image, permissions),
    stages,
    omitsClients: pipeline.omitsClients,
  };
}

/** The findings whose subject is a topic. Any finding that is not listed is shown to all who may describe the cluster. */
const ABOUT_TOPICS = new Set<string | undefined>([
  "transaction-hanging",
  "transaction-aborted",
  "topic-lacks-replicas",
  "records-lost",
]);

function withoutHiddenTopic(found: HealthFinding, permissions: Permissions): HealthFinding {
  const isAboutTopic = found.check === "restore" || ABOUT_TOPICS.has(found.id);
  if (!isAboutTopic || permissions.describesTopic(found.subject)) return found;
  if (found.check === "restore") return finding("restore-unfinished", {});
  if (found.id === "transaction-hanging") return finding("hidden-transaction-hanging", {});
  return finding("hidden-problem", { kind: "topic", predicate: "has lost committed records" });
}

function anonymousFinding({ check, level, tenant }: HealthFinding): HealthFinding {
  const predicate = check === "incidents" ? "has an open incident" : "has a state topic with too few replicas";
  return { ...finding("hidden-problem", { check, kind: "workload", predicate }), level, tenant };
}

function anonymousProblem({ check, level, tenant }: HealthFinding, { kind, state }: PipelineStage): HealthFinding {
  const predicate = predicateOf(state);
  const title = kind === "streams" ? "streams application" : kind;
  return { ...finding("hidden-problem", { check, kind: title, predicate }), level, tenant };
}

/**
 * Returns the worst state among the partitions that the caller may not describe. Every caller learns this much, because a
 * rolling restart that continues too early loses data.
 */
function hiddenPartitions(image: MetadataImage, permissions: Permissions): PipelineDescription["hiddenPartitions"] {
  let worst: PipelineDescription["hiddenPartitions"] = "in-sync";
  for (const { name, partitions } of image.topicsByName.values()) {
    const isOffline = partitions.some(({ leader }) => leader < 0);
    const lacksReplica = partitions.some(({ replicas, isr, adding }) =>
      replicas.some((id) => !isr.includes(id) && !adding.includes(id)),
    );
    if ((!isOffline && !lacksReplica) || permissions.describesTopic(name)) continue;
    if (isOffline) return "offline";
    worst = "under-replicated";
  }
  return worst;
}

class Permissions {
  readonly may: May;
  readonly tenant: string | undefined;
  readonly describesCluster: boolean;
  private readonly isAdministrator: boolean;

  constructor(
    private readonly caller: Caller,
    private readonly image: MetadataImage,
  ) {
    this.tenant = tenantOf(image, caller.requester.principal)?.name;
    this.may = permissionsOf(caller.requester, caller.access);
    this.describesCluster = this.may(DESCRIBE, CLUSTER, CLUSTER_NAME);
    this.isAdministrator = this.may(ALTER, CLUSTER, CLUSTER_NAME);
  }

  readonly describesTopic = (name: string): boolean => this.may(DESCRIBE, TOPIC, name);

  maySee({ guard, view, serviceGroup }: Stage): boolean {
    switch (guard.type) {
      case "topics":
        return guard.names.every(this.describesTopic) && !this.isOfOtherTenant(guard);
      case "group":
        return this.may(DESCRIBE, GROUP, guard.name);
      case "connector":
        return this.isAdministrator || this.describesTopic(guard.name);
      case "cluster":
        // A tenant's user has no permission on the cluster, and may describe no group of another tenant.
        if (this.tenant !== undefined && serviceGroup !== undefined) return this.may(DESCRIBE, GROUP, serviceGroup);
        // A client may see its own stage without Describe on the cluster.
        if (!this.describesCluster && guard.orPrincipal !== this.caller.requester.principal) return false;
        return view.kind === "service" || [...view.reads, ...view.writes].some(this.describesTopic);
    }
  }

  /** A tenant sees its own queries, and those of the cluster that use only the tenant's topics. */
  private isOfOtherTenant({ group, names }: { group?: string; names: readonly string[] }): boolean {
    if (this.tenant === undefined || group === undefined) return false;
    const ownerOf = (name: string) => tenantOwning(this.image, name)?.name;
    const owner = ownerOf(group);
    return owner === undefined ? names.some((name) => ownerOf(name) !== this.tenant) : owner !== this.tenant;
  }

  viewOf(stage: Stage): PipelineStage {
    const { view, cause } = stage;
    if (view.kind === "topic") return view;
    return Object.assign({}, view, {
      problem: cause && this.maySeeRecords(stage) ? `${view.problem}: ${cause.replace(/\.$/, "")}` : view.problem,
      reads: view.reads.filter(this.describesTopic),
      writes: view.writes.filter(this.describesTopic),
      internalTopics: view.internalTopics.filter(this.describesTopic),
      internalGroups: view.internalGroups.filter((id) => this.describesCluster || this.may(DESCRIBE, GROUP, id)),
    });
  }

  /**
   * Whether the caller may see the cause of a stage's failure. The cause of a failure may quote records, so it needs Read on
   * all of the stage's topics, which must all be known.
   */
  private maySeeRecords({ guard, view, isPartial }: Stage): boolean {
    if (this.isAdministrator) return true;
    if (isPartial) return false;
    if (guard.type === "connector" && !this.may(ALTER, TOPIC, guard.name)) return false;
    const topics = guard.type === "topics" ? guard.names : [...view.reads, ...view.writes];
    return topics.every((name) => this.may(READ, TOPIC, name));
  }
}

function predicateOf(state: string): string {
  if (state === "failed") return "has failed";
  if (state === "incident") return "has lost data";
  return state === "unknown" ? "is not reported" : `is ${state}`;
}
