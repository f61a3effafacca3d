import { hasCode, KafkaError } from "@moldau/base";
import { createAdmin } from "@moldau/client";
import type { WritingCluster } from "@moldau/connect";
import { unlessForbidden } from "../connector/failures";
import type { ThreadServices } from "../thread/scope";

/**
 * Identifies the cluster for which tasks write. It uses the worker's credentials, because a connector's principal may lack
 * access to the worker's topics.
 */
export async function writingClusterOf({ client, configTopic }: ThreadServices): Promise<WritingCluster | undefined> {
  if (configTopic === undefined) return undefined;
  await using admin = createAdmin(client);
  const ask = async () => {
    const { term } = await admin.mirror({ action: "check", topic: configTopic });
    return { clusterId: (await admin.describeCluster()).clusterId, sinceMs: 0, replaces: [], ...term };
  };
  try {
    return await unlessForbidden(ask());
  } catch (error) {
    const { UNSUPPORTED_VERSION, CLUSTER_AUTHORIZATION_FAILED } = KafkaError;
    if (hasCode(error, UNSUPPORTED_VERSION, CLUSTER_AUTHORIZATION_FAILED)) return undefined;
    throw error;
  }
}
