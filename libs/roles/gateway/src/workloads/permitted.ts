// Limits what a principal declares to what its ACLs cover. The rest is left out instead of rejected, because a service
// whose permission was revoked must still be able to report the resulting failure.
import {
  type Incident,
  type ServiceReport,
  WORKLOAD_LIMITS,
  type WorkloadDeclaration,
  type WorkloadReport,
} from "@moldau/extensions";
import { type Access, AclOperation, type AclResourceType, type Requester } from "@moldau/security";
import { declarationOfService, declarationOfWorkload } from "@moldau/health";
import { GROUP, TOPIC } from "../requests/authorization";

const { READ, WRITE } = AclOperation;

export type May = (operation: AclOperation, type: AclResourceType, name: string) => boolean;

/** Denials are not logged, because the caller has not tried to use the resource. */
export function permissionsOf(requester: Requester, access: Pick<Access, "allows">): May {
  return (operation, type, name) => access.allows(requester, operation, type, name, { quiet: true });
}

export function permittedDeclaration(declaration: WorkloadDeclaration, may: May): WorkloadDeclaration {
  let isPartial = declaration.isPartial || undefined;
  function topics(names: readonly string[], ...operations: AclOperation[]): string[] {
    const kept = permitted(names, (name) => operations.every((operation) => may(operation, TOPIC, name)));
    if (kept.length < new Set(names).size) isPartial = true;
    return kept.sort();
  }
  const { contents, replicationFactor, isStandalone, offsetsTarget } = declaration;
  const stateTopics = topics(declaration.stateTopics, READ, WRITE);
  return {
    groups: permitted(declaration.groups, (name) => may(READ, GROUP, name)),
    inputs: topics(declaration.inputs, READ),
    outputs: topics(declaration.outputs, WRITE),
    stateTopics,
    contents: contents && stateTopics.map((name) => contents[declaration.stateTopics.indexOf(name)] ?? "other"),
    replicationFactor,
    isStandalone,
    offsetsTarget,
    isPartial,
  };
}

export function permittedIncident(incident: Incident, may: May): Incident {
  const topics = incident.topics && permitted(incident.topics, (name) => may(WRITE, TOPIC, name));
  return Object.assign({}, incident, { topics });
}

export function permittedReport(report: ServiceReport, may: May): ServiceReport {
  const { groups, stateTopics: internalTopics, contents } = permittedDeclaration(declarationOfService(report), may);
  const workloads = report.workloads.map((workload): WorkloadReport => {
    const { groups, inputs, outputs, stateTopics, isPartial } = permittedDeclaration(
      declarationOfWorkload(workload),
      may,
    );
    const groupId = groups.find((each) => each === workload.groupId);
    return Object.assign({}, workload, { groupId, groups, reads: inputs, writes: outputs, stateTopics, isPartial });
  });
  return Object.assign({}, report, { groups, internalTopics, contents, workloads });
}

function permitted(names: readonly string[], isPermitted: (name: string) => boolean): string[] {
  return [...new Set(names)].slice(0, WORKLOAD_LIMITS.listLength).filter(isPermitted);
}
