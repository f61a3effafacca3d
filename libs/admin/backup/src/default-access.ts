import { hasCode, KafkaError } from "@moldau/base";
import type { Admin } from "@moldau/client";
import { unless } from "./backup-error";

const { CLUSTER_AUTHORIZATION_FAILED, SECURITY_DISABLED, UNSUPPORTED_VERSION } = KafkaError;

/**
 * Whether only super users can read a topic without ACLs. A cluster with an authorizer is taken to deny unless it reports
 * `allow.everyone.if.no.acl.found=true`, whose value Apache Kafka hides.
 */
export async function deniesByDefault(admin: Admin): Promise<boolean> {
  try {
    await admin.describeAcls();
  } catch (error) {
    if (hasCode(error, SECURITY_DISABLED, UNSUPPORTED_VERSION)) return false;
    if (!hasCode(error, CLUSTER_AUTHORIZATION_FAILED)) throw error;
  }
  const nodeId = Math.min(...(await admin.describeCluster()).nodes.map((node) => node.nodeId));
  const request = admin.describeConfigs({ type: "broker", name: `${nodeId}` });
  const settings = (await unless(request, CLUSTER_AUTHORIZATION_FAILED)) ?? [];
  return !settings.some(({ name, value }) => name === "allow.everyone.if.no.acl.found" && /^true$/i.test(value ?? ""));
}
