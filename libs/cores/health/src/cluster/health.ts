import { HEALTH_CHECKS, type HealthCheck, type HealthFinding, type ServiceKind } from "@moldau/extensions";
import { finding, findingsFor } from "@moldau/problems";
import { balancerFindings } from "./balancer-findings";
import { type ClusterFigures, figuresOf } from "./cluster-figures";
import { diskFindings, hiddenTopicFindings, outages, weaknesses } from "./cluster-findings";
import { damageFindings } from "./damage-findings";
import { type CheckCounts, checksOf, worstFirst } from "./health-checks";
import type { HealthFacts } from "./health-facts";
import { mirrorFindings } from "./mirror-findings";
import { replicaFindings } from "./replica-findings";
import { partitionStorageOf } from "./tiered-storage";

export interface Health extends ClusterFigures {
  /**
   * degraded: all partitions can be read and written, but redundancy is missing or a part of a pipeline has failed.
   * unknown: nothing is known to be wrong, but a process has not responded or the caller lacks a permission.
   */
  status: "healthy" | "degraded" | "unhealthy" | "unknown";
  /** The reasons for the status. One line each, the worst first. */
  problems: string[];
  /** The findings that do not affect the status. */
  warnings: string[];
  checks: HealthCheck[];
}

export interface HealthOptions {
  /** With `cluster`, the status depends only on what a rolling restart must wait for. */
  scope?: "all" | "cluster" | undefined;
  /** These must be running, in either scope. */
  nodes?: readonly number[] | undefined;
  services?: readonly ServiceKind[] | undefined;
}

/** The status that a finding of each level causes. Findings of other levels do not affect the status. */
const VERDICTS: Partial<Record<HealthFinding["level"], Health["status"]>> = {
  unhealthy: "unhealthy",
  degraded: "degraded",
  unreachable: "unknown",
  denied: "unknown",
};

/**
 * Runs all checks on the collected facts. A finding is one problem that a check sees, and the worst finding in scope decides
 * the status. The pipeline is the graph of services, queries, connectors and consumers, whose findings a gateway has computed.
 */
export function assessHealth(facts: HealthFacts, options: HealthOptions = {}): Health {
  const figures = figuresOf(facts);
  const ofCluster = [
    ...outages(facts, figures),
    ...weaknesses(facts, figures),
    ...hiddenTopicFindings(facts),
    ...damageFindings(facts.logDirs ?? []),
    ...unmetExpectations(facts, figures, options),
    ...(facts.gaps ?? []),
  ];
  // During a rolling upgrade, controllers of the last release advise a setting that no longer exists.
  const ofPipeline = (facts.pipeline?.findings ?? []).filter(({ id }) => id !== "cluster-creation-allowed");
  const others = [
    ...diskFindings(facts),
    ...replicaFindings(facts),
    ...balancerFindings(facts.balancer),
    ...findingsOfMirrors(facts),
    ...ofPipeline,
  ];
  const isInScope = ({ check }: HealthFinding) =>
    options.scope !== "cluster" || options.services?.includes(check as ServiceKind);
  const decisive = worstFirst([...ofCluster, ...others.filter(isInScope)]).filter(({ level }) => level in VERDICTS);
  const problems = new Set(decisive.map(({ message }) => message));
  const all = worstFirst([...ofCluster, ...others]);
  const warnings = all.filter(({ level, message }) => level !== "unsupported" && !problems.has(message));
  return {
    status: (decisive[0] && VERDICTS[decisive[0].level]) ?? "healthy",
    ...figures,
    problems: [...problems],
    warnings: [...new Set(warnings.map(({ message }) => message))],
    checks: checksOf(all, countsOf(facts, figures)),
  };
}

/** The checks of a cluster that serves no requests. `missingRoles`: the roles of which no node is known to run. */
export function checksOfSilentCluster(missingRoles: readonly ("broker" | "gateway")[]): HealthCheck[] {
  const missing = missingRoles.map((role) => finding("role-missing", { check: `${role}s`, role }));
  return checksOf([...missing, ...findingsFor(HEALTH_CHECKS, "cluster-silent", {})], {});
}

function findingsOfMirrors({ mirrors = [] }: HealthFacts): HealthFinding[] {
  if (!("message" in mirrors)) return mirrorFindings(mirrors);
  return findingsFor(["mirrors"], "check-failed", { what: "the mirrors", error: mirrors.message });
}

/** Reports the nodes and services that the caller requires, but that are not running properly. */
function* unmetExpectations(
  { pipeline }: HealthFacts,
  figures: ClusterFigures,
  { nodes = [], services = [] }: HealthOptions,
): Generator<HealthFinding> {
  const absent = nodes.filter((id) => !figures.nodes.includes(id));
  if (absent.length > 0) yield finding("nodes-missing", { ids: absent });
  for (const check of services) {
    const troubled = pipeline?.findings.filter((each) => each.check === check && each.subject === check) ?? [];
    // A tenant's failed service does not count against one that works.
    if ((pipeline?.counts[check] ?? 0) > troubled.length && troubled.every(({ tenant }) => tenant !== undefined))
      continue;
    yield finding("service-required", { check, subject: check, kind: check });
  }
}

function countsOf({ logDirs = [], pipeline }: HealthFacts, figures: ClusterFigures): CheckCounts {
  const running = (role: string) => figures.roles[role]?.length ?? 0;
  return {
    controllers: figures.quorum?.voters.length ?? 1,
    brokers: running("broker"),
    coordinators: running("coordinator"),
    gateways: running("gateway"),
    replication: figures.partitions,
    disks: logDirs.flatMap(({ dirs }) => dirs).length,
    bucket: partitionStorageOf(logDirs).length,
    restore: 1,
    processes: figures.nodes.length,
    ...pipeline?.counts,
  };
}
