import {
  damagedTopicsOf,
  guardingGroupOf,
  quotedTopicsOf,
  withDerivedTopics,
  type WorkloadRecord,
  type WorkloadsDescription,
} from "@moldau/extensions";
import { AclOperation, CLUSTER_NAME } from "@moldau/security";
import { CLUSTER, GROUP, TOPIC } from "../requests/authorization";
import type { Author } from "./ownership";

const { DESCRIBE, READ, ALTER } = AclOperation;
const WITHHELD = {
  message: "The details need the Read permission on the workload's topics.",
  repair: "Ask its owner.",
};

/**
 * Filters workload records by the caller's ACLs. A workload is an application, queue, query or connector, and its record
 * lists its topics and incidents. `affectedTopics` are the topics that an incident has damaged, and those derived from them.
 */
export function visibleWorkloads(
  records: readonly WorkloadRecord[],
  caller: Author,
  { withIncidents }: { withIncidents?: boolean },
): WorkloadsDescription {
  const listed = withIncidents ? records.filter(({ incidents }) => incidents.length > 0) : records;
  const affected = withDerivedTopics(records.flatMap(damagedTopicsOf), records);
  return {
    workloads: listed.flatMap((record) => visibleWorkload(record, caller) ?? []),
    affectedTopics: affected.filter((name) => caller.may(DESCRIBE, TOPIC, name)),
  };
}

/** The part of a record that the caller's ACLs allow. An incident may quote a record of the workload's topics. */
export function visibleWorkload(record: WorkloadRecord, { principal, may }: Author): WorkloadRecord | undefined {
  if (may(ALTER, CLUSTER, CLUSTER_NAME)) return record;
  const group = guardingGroupOf(record);
  if (!may(DESCRIBE, GROUP, group)) return undefined;
  const { inputs, outputs, stateTopics } = record;
  const describes = (name: string) => may(DESCRIBE, TOPIC, name);
  const quoted = quotedTopicsOf(record);
  // Without any topic, no permission would be needed.
  const isCheckable = quoted.length > 0 || record.owner === principal;
  const readsQuotedTopics = isCheckable && quoted.every((name) => may(READ, TOPIC, name));
  // A partial record does not list all of its topics, so Read on its group is needed too.
  const seesDetails = readsQuotedTopics && (!record.isPartial || may(READ, GROUP, group));
  return Object.assign({}, record, {
    groups: record.groups.filter((name) => may(DESCRIBE, GROUP, name)),
    inputs: inputs.filter(describes),
    outputs: outputs.filter(describes),
    stateTopics: stateTopics.filter(describes),
    formerTopics: record.formerTopics?.filter(describes),
    contents: record.contents?.filter((_, i) => describes(stateTopics[i] ?? "")),
    isPartial: record.isPartial || ![...inputs, ...outputs, ...stateTopics].every(describes) || undefined,
    incidents: record.incidents.map((each) =>
      Object.assign({}, each, { topics: each.topics?.filter(describes) }, seesDetails ? {} : WITHHELD),
    ),
  });
}
