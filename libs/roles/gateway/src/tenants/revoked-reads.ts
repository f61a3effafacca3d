// A fetch is authorized before it waits, so its response could have records that were written after a revocation.
import { KafkaError } from "@moldau/base";
import type { MetadataImage } from "@moldau/metadata";
import { isOffered } from "@moldau/tenants";
import type { TenantNames } from "./tenant-names";

/** What the responses of Fetch and ShareFetch have in common, with full names. */
export interface Fetched {
  responses?: { topic?: string; topicId?: string; partitions: { partitionIndex: number }[] }[];
}

const DENIED = { errorCode: KafkaError.TOPIC_AUTHORIZATION_FAILED, highWatermark: -1, records: new Uint8Array(0) };

/** Replaces the results for the topics that are not offered in `image` by denials. */
export function denyRevokedTopics({ responses = [] }: Fetched, names: TenantNames, image: MetadataImage): void {
  for (const fetched of responses) {
    const alias = names.aliasOf(fetched.topic || (image.topicsById.get(fetched.topicId ?? "")?.name ?? ""));
    if (alias === undefined || isOffered(image, alias)) continue;
    fetched.partitions = fetched.partitions.map(({ partitionIndex }) => ({ partitionIndex, ...DENIED }));
  }
}
