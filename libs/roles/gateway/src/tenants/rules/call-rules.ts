/**
 * Confines extension calls to a tenant. An extension call is one of Moldau's own operations, which travels as a tagged field
 * of a Kafka request. Its request gets full names, with the tenant's prefix, and its response gets the tenant's names back.
 */
import { type CallName, type CallRequest, type CallResponse, extensionCalls } from "@moldau/extensions";
import { callTag, readResponseTag, receiveCall, responseTag, type TaggedField } from "@moldau/protocol";
import type { NameMapping } from "../name-mapping";
import { outsideTenant, type Scope } from "./api-rule";
import { fullClientQuery, localClients } from "./clients";
import { fullServiceReport, fullWorkloadRequest, localPipeline, localWorkloads } from "./workloads";

/**
 * What happens to a tenant's call. Its carrier is the Kafka request that has the call in a tagged field.
 * - `unchanged`: the call has no names, and concerns only what its carrier names.
 * - `ignored`: the carrier is handled without it, as by Apache Kafka.
 * - `rejected`: the carrier fails with CLUSTER_AUTHORIZATION_FAILED.
 */
type CallRule<Name extends CallName> =
  | "unchanged"
  | "ignored"
  | "rejected"
  | {
      /** Returns the request with full names; undefined if it was rejected. */
      request(request: CallRequest<Name>, scope: Scope, mapping: NameMapping): CallRequest<Name> | undefined;
      response?(response: CallResponse<Name>, scope: Scope): CallResponse<Name>;
    };

/** Adapts a call whose handler shows or changes the whole cluster for a caller with a permission on it. */
function withoutCluster<Request>(request: Request, scope: Scope): Request {
  scope.withholdCluster();
  return request;
}

const ofJob = {
  request: <Job extends { topicId: string }>(job: Job, _scope: Scope, mapping: NameMapping): Job =>
    Object.assign({}, job, { topicId: mapping.fullTopicId(job.topicId) }),
};

/** How each extension call works for a tenant's user. A call without a rule is rejected. */
export const callRules: { [Name in CallName]?: CallRule<Name> } = {
  trace: "unchanged",
  // A Fetch request is mapped in place, and the delivery of a sampled record adds the prefix to this group.
  consumerGroup: "unchanged",
  inspection: "unchanged",
  rebalances: "unchanged",
  formerTopicIds: "unchanged",
  deduplication: "unchanged",
  growing: "unchanged",
  missingTopics: "ignored",
  acceptDataLoss: "rejected",
  policyWarnings: {
    request: (request) => request,
    response: (messages, { names }) => messages.map((message) => names.localMessage(message)),
  },
  ignorePolicies: "ignored",
  adjustableConfigs: "unchanged",
  policies: {
    request: withoutCluster,
    response: (response, { names }) =>
      Object.assign({}, response, {
        violations: response.violations.map((each) =>
          Object.assign({}, each, { topic: names.localTopic(each.topic)! }),
        ),
      }),
  },
  nodes: "ignored",
  pipeline: { request: withoutCluster, response: localPipeline },
  clients: { request: fullClientQuery, response: localClients },
  serviceReport: { request: fullServiceReport },
  workloads: { request: fullWorkloadRequest, response: localWorkloads },
  mirror: {
    // A service checks whether a mirror still copies its topic.
    request: (request, scope) =>
      request.action === "check"
        ? Object.assign({}, request, { topic: scope.names.fullTopic(request.topic) })
        : reject("mirror", scope),
  },
  tenants: { request: withoutCluster },
  balancerStatus: "rejected",
  compareReplicas: "rejected",
  acknowledgeLosses: "rejected",
  decommission: "rejected",
  listJobs: ofJob,
  changeJob: ofJob,
  changeJobs: ofJob,
};

interface Carrier {
  unknownTags?: TaggedField[];
}

/** Maps the calls in a request, and removes all other tags. Returns a function that maps their responses. */
export function mapCalls(
  api: string,
  request: Carrier,
  scope: Scope,
  mapping: NameMapping,
): (response: Carrier) => void {
  const { unknownTags: tags = [] } = request;
  const kept: TaggedField[] = [];
  const awaited: CallName[] = [];
  for (const field of tags) {
    const name = callsOf(api).find((each) => extensionCalls[each].tag === field.tag);
    const mapped = name && fullTag(name, field, scope, mapping);
    if (mapped === undefined) continue;
    kept.push(mapped);
    awaited.push(name!);
  }
  request.unknownTags = kept;
  return (response) => {
    // A call responds in the message itself, or in each of its results.
    const results = Object.values(response).flatMap((value) => (Array.isArray(value) ? (value as Carrier[]) : []));
    for (const name of awaited) {
      for (const carrier of [response, ...results].filter(({ unknownTags }) => unknownTags !== undefined))
        carrier.unknownTags = carrier.unknownTags!.map((field) => localTag(name, field, scope));
    }
  };
}

export function callsOf(api: string): CallName[] {
  return (Object.keys(extensionCalls) as CallName[]).filter((name) => extensionCalls[name].carriers.includes(api));
}

function fullTag<Name extends CallName>(name: Name, field: TaggedField, scope: Scope, mapping: NameMapping) {
  const rule: CallRule<Name> = callRules[name] ?? "rejected";
  if (rule === "unchanged") return field;
  if (rule === "ignored") return undefined;
  if (rule === "rejected") return reject(name, scope);
  // The handler checks the permission, with the full names.
  const received = receiveCall(name, [field], () => true);
  if (received?.error !== undefined) return field;
  const request = received && rule.request(received.request, scope, mapping);
  return request === undefined ? undefined : callTag(name, request);
}

function localTag<Name extends CallName>(name: Name, field: TaggedField, scope: Scope): TaggedField {
  const rule: CallRule<Name> | undefined = callRules[name];
  if (typeof rule !== "object" || rule.response === undefined) return field;
  const response = readResponseTag(name, [field]);
  return response === undefined ? field : responseTag(name, rule.response(response, scope));
}

function reject(name: CallName, scope: Scope): undefined {
  scope.respond(
    outsideTenant(`The users of a tenant cannot make this call (${name}), which concerns the whole cluster.`),
  );
  return undefined;
}
