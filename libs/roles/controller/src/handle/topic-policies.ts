// A topic policy is a set of rules for the names, sizes and settings of topics. A violation rejects the request or, if the policy
// only warns, is logged. This file has the call that manages the policies, and their check of the requests that create or change
// topics.
import { KafkaError, type Steps } from "@moldau/base";
import { type ApiError, apiError, changePolicy, type Decision, unknownPolicy } from "@moldau/control";
import type { PolicyRequest, PolicyResponse, PolicyViolation, TopicPolicy } from "@moldau/extensions";
import type { MetadataImage } from "@moldau/metadata";
import { policiesOf, policiesOfTenant, PolicyCheck } from "@moldau/policies";
import { receiveCall, responseTag, type TaggedField } from "@moldau/protocol";
import { aclCheck, AclOperation, AclResourceType } from "@moldau/security";
import { tenantOf } from "@moldau/tenants";
import { runInTurns } from "../turns";
import type { Client, ControllerContext } from "./controller-api";

const VIOLATIONS_MAX = 10_000;
const WARNINGS_LOGGED_MAX = 20;

interface Request {
  readonly unknownTags?: TaggedField[] | undefined;
  readonly validateOnly?: boolean;
}

/** The policies for one request. A decision can be repeated, so each gets a check of its own, and the last one counts. */
export class RequestPolicies {
  private check: PolicyCheck | undefined;

  constructor(
    private readonly context: ControllerContext,
    private readonly client: Client,
    private readonly request: Request,
  ) {}

  /**
   * Creates the check for one attempt at the decision. Returns undefined if there are no policies, or if the client is
   * exempt.
   */
  of(image: MetadataImage): PolicyCheck | undefined {
    const { context, client, request } = this;
    const isExempt = () =>
      tenantOf(image, client.principal) === undefined &&
      receiveCall("ignorePolicies", request.unknownTags, aclCheck(context.access, client))?.request;
    this.check = policiesOf(image).size === 0 || isExempt() ? undefined : new PolicyCheck(image, context.policyRules);
    return this.check;
  }

  /** Logs the warnings about the results that succeeded, and adds them to these results if the client has asked for that. */
  withWarnings<R extends ApiError>(
    results: readonly R[],
    topicOf: (result: R) => string | undefined,
  ): readonly (R & { unknownTags?: TaggedField[] })[] {
    const { check, context, client, request } = this;
    if (check === undefined || check.warnings.size + check.adjustments.size === 0) return results;
    const entriesOf = <Entry>(byTopic: ReadonlyMap<string, Entry[]>, result: R) => {
      const topic = result.errorCode === KafkaError.NONE ? topicOf(result) : undefined;
      return (topic !== undefined && byTopic.get(topic)) || [];
    };
    const warningsOf = (result: R) => entriesOf(check.warnings, result);
    if (!request.validateOnly) logPolicyWarnings(context, results.flatMap(warningsOf), { principal: client.principal });
    if (!receiveCall("policyWarnings", request.unknownTags)?.request) return results;
    return results.map((result) => {
      const messages = [...entriesOf(check.adjustments, result), ...warningsOf(result).map(({ message }) => message)];
      return messages.length === 0 ? result : { ...result, unknownTags: [responseTag("policyWarnings", messages)] };
    });
  }
}

export function logPolicyWarnings(
  { log }: Pick<ControllerContext, "log">,
  warnings: readonly PolicyViolation[],
  cause: { principal: string } | { mirror: string },
): void {
  for (const { topic, policy, message } of warnings.slice(0, WARNINGS_LOGGED_MAX))
    log.warn({ topic, policy, ...cause }, `a topic violates a policy that only warns: ${message}`);
  if (warnings.length > WARNINGS_LOGGED_MAX)
    log.warn(cause, `${warnings.length - WARNINGS_LOGGED_MAX} more violations; moldau policy violations lists them`);
}

/** Handles the `policies` call, which has been authorized. */
export async function handlePolicyRequest(
  request: PolicyRequest,
  context: ControllerContext,
  client: Client,
): Promise<{ result: PolicyResponse | ApiError; offset: number | undefined }> {
  if (request.action === "own") return { result: await ownPolicies(context, client), offset: undefined };
  // A tenant's administrator has permissions on the cluster, but they apply only within the tenant.
  if (tenantOf(context.image(), client.principal) !== undefined) {
    const message = "Only the cluster's administrators manage topic policies.";
    return { result: apiError(KafkaError.CLUSTER_AUTHORIZATION_FAILED, message), offset: undefined };
  }
  const { reply, offset, image } = await context.queue.decide((image) => decide(image, request, context));
  if ("errorCode" in reply) return { result: reply, offset };
  const isListed = request.action === "violations" || request.action === "set";
  // The topics are examined outside the queue, so that they delay no other change.
  const found = isListed
    ? await runInTurns(findViolations(image, reply, context, client))
    : { violations: [], omitted: 0 };
  return { result: { policies: reply, ...found }, offset };
}

/** Returns the policies that apply to the caller's tenant, and their violations. */
async function ownPolicies(context: ControllerContext, client: Client): Promise<PolicyResponse> {
  const image = context.image();
  const tenant = tenantOf(image, client.principal);
  const policies = tenant === undefined ? [] : byName(policiesOfTenant(image, tenant));
  return { policies, ...(await runInTurns(findViolations(image, policies, context, client))) };
}

function byName(policies: TopicPolicy[]): TopicPolicy[] {
  return policies.sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** Decides a request about topic policies. The reply has the policies that the request concerns. */
function decide(
  image: MetadataImage,
  request: PolicyRequest,
  { policyRules }: ControllerContext,
): Decision<TopicPolicy[] | ApiError> {
  const all = policiesOf(image);
  const named = (name: string) => (all.has(name) ? [all.get(name)!] : unknownPolicy(name));
  if (request.action === "set" || request.action === "delete") {
    const { records, reply } = changePolicy(image, request, policyRules.compile);
    if (reply.errorCode !== KafkaError.NONE) return { records, reply };
    return { records, reply: request.action === "set" ? [request.policy] : named(request.name) };
  }
  if (request.action === "violations" && request.name !== undefined) return { records: [], reply: named(request.name) };
  return { records: [], reply: byName([...all.values()]) };
}

function* findViolations(
  image: MetadataImage,
  policies: readonly TopicPolicy[],
  { access, policyRules }: ControllerContext,
  client: Client,
): Steps<Omit<PolicyResponse, "policies">> {
  const check = new PolicyCheck(image, policyRules, policies);
  const violations: PolicyViolation[] = [];
  let omitted = 0;
  for (const name of [...image.topicsByName.keys()].sort()) {
    yield;
    if (!access.allows(client, AclOperation.DESCRIBE_CONFIGS, AclResourceType.TOPIC, name, { quiet: true })) continue;
    for (const each of yield* check.violationsOf(image.topicsByName.get(name)!)) {
      if (violations.length < VIOLATIONS_MAX) violations.push(each);
      else omitted++;
    }
  }
  return { violations, omitted };
}
