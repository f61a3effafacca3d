// The requests that read and change workload records. A workload is an application, queue, query or connector, and its record in the
// metadata lists its topics and incidents. The requests arrive as tagged fields of DescribeCluster, and each handler returns the fields of
// that response.
import { KafkaError } from "@moldau/base";
import {
  ADMINISTRATOR_ACTIONS,
  type CallRequest,
  type ServiceReport,
  type WorkloadChange,
  type WorkloadId,
} from "@moldau/extensions";
import { auditedNames, storeWorkloadChanges } from "@moldau/host";
import { ConfigResourceType, isDeletedQueue, workloadAfter, workloadOf, workloadsOf } from "@moldau/metadata";
import { responseTag } from "@moldau/protocol";
import { changesOfReport } from "@moldau/health";
import type { Gateway } from "../gateway";
import type { Call } from "../requests/call";
import { authorizedChange, denialOf } from "./ownership";
import { type May, permissionsOf, permittedDeclaration, permittedIncident, permittedReport } from "./permitted";
import { visibleWorkloads } from "./visible-workloads";
import { waitForController } from "../requests/waits";

const { NONE, POLICY_VIOLATION, TOPIC_AUTHORIZATION_FAILED } = KafkaError;
const AUDITED: ReadonlySet<WorkloadChange["action"]> = new Set([...ADMINISTRATOR_ACTIONS, "acknowledge", "resolve"]);

/** Keeps the periodic report of a service, such as Connect, and stores the changes of workload records that follow from it. */
export async function handleServiceReport(call: Call, gateway: Gateway, request: ServiceReport) {
  const { requester } = call;
  const author = { principal: requester.principal, may: permissionsOf(requester, gateway.access) };
  const report = permittedReport(request, author.may);
  const service = { kind: report.kind, name: report.groupId };
  // Nothing is stopped here. The change only tests whether the caller may change the service's record.
  if (!authorizedChange({ action: "stop", workload: service }, author, gateway.image)) return denied(service);
  if (!gateway.pipeline.services.receive(report, gateway.clock.monotonicMs()))
    return { errorCode: POLICY_VIOLATION, errorMessage: "The gateway has no room for more service reports." };
  const changes = changesOfReport(report, gateway.image)
    .filter((each) => report.isStopped || hasEffect(each, gateway))
    .flatMap((each) => authorizedChange(each, author, gateway.image) ?? []);
  // The next report repeats what could not be stored.
  const { errorCode, errorMessage } = await store(call, gateway, changes);
  if (errorCode === POLICY_VIOLATION) gateway.pipeline.noteUnstored(errorMessage);
  return { unknownTags: [responseTag("serviceReport", true)] };
}

export async function handleWorkloadRequest(call: Call, gateway: Gateway, request: CallRequest<"workloads">) {
  const { principal, host } = call.requester;
  const may = permissionsOf(call.requester, gateway.access);
  if (request.action === "describe") {
    const records = workloadsOf(gateway.image).filter((record) => !isDeletedQueue(gateway.image, record));
    return { unknownTags: [responseTag("workloads", visibleWorkloads(records, { principal, may }, request))] };
  }
  const change = authorizedChange(permittedChange(request, may, gateway), { principal, may }, gateway.image);
  if (change === undefined) return denied(request.workload);
  // This gateway's metadata may be stale, so it only skips the change that running workloads keep repeating.
  const isRedundant = change.action === "declare" && change.ifAbsent && !hasEffect(change, gateway);
  const outcome = await store(call, gateway, isRedundant ? [] : [change]);
  if (outcome.errorCode === POLICY_VIOLATION) gateway.pipeline.noteUnstored(outcome.errorMessage);
  if (outcome.errorCode !== NONE) return outcome;
  if (AUDITED.has(change.action)) {
    const names = auditedNames([`${change.action} ${change.workload.kind} ${change.workload.name}`]);
    const clientId = call.clientId ?? "";
    gateway.context.audit?.write({ event: "change", principal, host, clientId, api: "Workload", ...names });
  }
  return { unknownTags: [responseTag("workloads", true)] };
}

function denied(workload: WorkloadId) {
  return { errorCode: TOPIC_AUTHORIZATION_FAILED, errorMessage: denialOf(workload) };
}

function permittedChange(change: WorkloadChange, may: May, { image }: Gateway): WorkloadChange {
  if (change.action === "open-incident")
    return Object.assign({}, change, { incident: permittedIncident(change.incident, may) });
  if (change.action !== "declare") return change;
  const { kind, name } = change.workload;
  const declaration = permittedDeclaration(change.declaration, may);
  // Brokers write the dead letters, so a worker neither knows their topic nor needs a permission on it.
  const deadLetters = image.configs(ConfigResourceType.GROUP, name).get("errors.deadletterqueue.topic.name");
  if (kind === "queue" && deadLetters) declaration.outputs = [...new Set([...declaration.outputs, deadLetters])];
  return Object.assign({}, change, { declaration });
}

/**
 * Whether the change would alter the stored record. The principal and time are placeholders, because the result is only
 * compared.
 */
function hasEffect(change: WorkloadChange, { image }: Gateway): boolean {
  const before = workloadOf(image, change.workload);
  return workloadAfter(before, change, { principal: "", nowMs: 0 }) !== before;
}

function store(call: Call, { context }: Gateway, changes: readonly WorkloadChange[]) {
  const storing = storeWorkloadChanges(context, call.requester.principal, changes);
  return changes.length === 0 ? storing : waitForController(call, context, storing);
}
