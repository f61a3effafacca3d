/**
 * DescribeUserScramCredentials, version 0: which mechanisms users can authenticate with, and the iterations, but no keys. Without
 * names it lists all users; kafka-configs sends it before it shows the quotas of users. KIP: 554.
 */
import { KafkaError } from "@moldau/base";
import type { MetadataImage } from "@moldau/metadata";
import { readDescribeUserScramCredentialsRequest, writeDescribeUserScramCredentialsResponse } from "@moldau/protocol";
import { AclOperation, denialFor } from "@moldau/security";
import { type ResponseFrame, encodeResponse, type Call, decode } from "../requests/call";
import { CLUSTER, mayUseCluster } from "../requests/authorization";
import type { Gateway } from "../gateway";
import { respondInSlices } from "../slices";

export async function describeUserScramCredentials(call: Call, gateway: Gateway): Promise<ResponseFrame> {
  const { users, withIds } = decode(call, readDescribeUserScramCredentialsRequest);
  const asked = users ?? [];
  const { image, clock } = gateway;
  if (!mayUseCluster(call, gateway, AclOperation.DESCRIBE)) {
    return encodeResponse(call, writeDescribeUserScramCredentialsResponse, { ...denialFor[CLUSTER], results: [] });
  }
  const counts = new Map<string, number>();
  for (const { name } of asked) counts.set(name, (counts.get(name) ?? 0) + 1);
  if (asked.length === 0) for (const name of image.scramCredentials.keys()) counts.set(name, 1);
  return respondInSlices(call, clock, writeDescribeUserScramCredentialsResponse, {
    items: [...counts],
    describe: ([user, count]) => ({ user, ...(count > 1 ? twice(user) : credentialsOf(image, user, withIds)) }),
    messageWith: (results) => ({ errorCode: 0, errorMessage: null, results }),
  });
}

function credentialsOf({ scramCredentials }: MetadataImage, user: string, withIds: boolean) {
  const credentials = scramCredentials.get(user);
  if (credentials === undefined) return noCredentials(user);
  // Each password gets a new salt, which is not secret: SCRAM sends it before the client is authenticated (RFC 5802).
  const credentialInfos = [...credentials].map(([mechanism, { iterations, salt }]) => ({
    mechanism,
    iterations,
    credentialId: withIds ? Buffer.from(salt).toString("base64url") : "",
  }));
  return { credentialInfos };
}

export function noCredentials(user: string) {
  const errorMessage = `Attempt to describe a user credential that does not exist: ${user}`;
  return { errorCode: KafkaError.RESOURCE_NOT_FOUND, errorMessage };
}

function twice(user: string) {
  const errorMessage = `Cannot describe SCRAM credentials for the same user twice in a single request: ${user}`;
  return { errorCode: KafkaError.DUPLICATE_RESOURCE, errorMessage };
}
