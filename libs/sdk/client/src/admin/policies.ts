import { KafkaError } from "@moldau/base";
import type { PolicyRequest, PolicyResponse } from "@moldau/extensions";
import { callTag, readResponseTag, type TaggedField } from "@moldau/protocol";
import { calls } from "../calls";
import { check, KafkaClientError } from "../client-error";
import type { Cluster } from "../cluster";
import { onController } from "./on-controller";

/** The first version of each API that has tagged fields (KIP-482). */
const TAGGED_SINCE = { createTopics: 5, createPartitions: 2, incrementalAlterConfigs: 1, reassignments: 0 };

/**
 * Reads or changes the topic policies, which are Moldau's rules for new and changed topics. Kafka has no API for them, so
 * the request travels as a tagged field of a CreatePartitions request without topics.
 */
export function policies(cluster: Cluster, request: PolicyRequest): Promise<PolicyResponse> {
  return onController(cluster, async (ask) => {
    const { results, unknownTags } = await ask(calls.createPartitions, (version) => ({
      topics: [],
      timeoutMs: cluster.timeoutMs,
      unknownTags: version >= TAGGED_SINCE.createPartitions ? [callTag("policies", request)] : [],
    }));
    for (const { errorCode, errorMessage } of results) check("topic policies", errorCode, errorMessage);
    const result = readResponseTag("policies", unknownTags);
    if (result) return result;
    const message = "this cluster has no topic policies; they need Moldau 0.7 or later";
    throw new KafkaClientError(message, KafkaError.UNSUPPORTED_VERSION);
  });
}

interface TaggedRequest {
  api: keyof typeof TAGGED_SINCE;
  version: number;
  ignorePolicies?: boolean;
  adjustableConfigs?: readonly string[];
}

/** The tags of a request that creates or changes topics. Warnings are requested only if they have a listener. */
export function policyTags(
  cluster: Cluster,
  { api, version, ignorePolicies, adjustableConfigs }: TaggedRequest,
): { unknownTags?: TaggedField[] } {
  const unknownTags = [
    ...(cluster.events.hasListener ? [callTag("policyWarnings", true)] : []),
    ...(ignorePolicies ? [callTag("ignorePolicies", true)] : []),
    ...(adjustableConfigs?.length ? [callTag("adjustableConfigs", adjustableConfigs)] : []),
  ];
  return unknownTags.length > 0 && version >= TAGGED_SINCE[api] ? { unknownTags } : {};
}

export function emitPolicyWarnings(cluster: Cluster, topic: string, result?: { unknownTags?: TaggedField[] }): void {
  for (const message of readResponseTag("policyWarnings", result?.unknownTags) ?? [])
    cluster.events.emit({ type: "policy-warning", topic, message });
}
