/** Stores and removes topic policies, which are the rules that an administrator sets for new and changed topics. */
import { KafkaError } from "@moldau/base";
import type { PolicyRequest, TopicPolicy } from "@moldau/extensions";
import { type MetadataImage, storedDocuments } from "@moldau/metadata";
import { type CompileNamePattern, policiesOf, policyProblem } from "@moldau/policies";
import { tenantNamed } from "@moldau/tenants";
import { type ApiError, apiError, type Decision, noError } from "../decision";

/** This limit exists because every process keeps all policies in memory, and each new topic is compared with their scopes. */
const POLICIES_MAX = 2_000;

const { policy: storedPolicy } = storedDocuments.topicPolicies;

export function changePolicy(
  image: MetadataImage,
  change: Extract<PolicyRequest, { action: "set" | "delete" }>,
  compile: CompileNamePattern,
): Decision<ApiError> {
  const [name, policy] = change.action === "set" ? [change.policy.name, change.policy] : [change.name, undefined];
  const existing = policiesOf(image).get(name);
  if (!policy && !existing) return { records: [], reply: unknownPolicy(name) };
  const error = policy && policyRejection(image, policy, compile);
  const isWritten = !error && !change.validateOnly && JSON.stringify(policy) !== JSON.stringify(existing);
  return { records: isWritten ? [storedPolicy.record(policy, name)] : [], reply: error ?? noError };
}

export function unknownPolicy(name: string): ApiError {
  return apiError(KafkaError.RESOURCE_NOT_FOUND, `There is no policy ${name}.`);
}

function policyRejection(image: MetadataImage, policy: TopicPolicy, compile: CompileNamePattern): ApiError | undefined {
  const problem = policyProblem(policy, compile);
  if (problem !== undefined) return apiError(KafkaError.INVALID_REQUEST, problem);
  const policies = policiesOf(image);
  if (policies.size >= POLICIES_MAX && !policies.has(policy.name))
    return apiError(KafkaError.POLICY_VIOLATION, `A cluster has at most ${POLICIES_MAX} policies.`);
  if (policy.tenant !== undefined && tenantNamed(image, policy.tenant) === undefined)
    return apiError(KafkaError.RESOURCE_NOT_FOUND, `There is no tenant ${policy.tenant}.`);
  return undefined;
}
