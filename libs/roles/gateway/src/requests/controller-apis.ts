import { ApiKey } from "@moldau/protocol";
import { apiVersions, type VersionsCall } from "../apis/18-api-versions";
import { describeControllers } from "../apis/60-describe-controllers";
import type { Gateway } from "../gateway";
import type { ResponseFrame } from "./call";
import { advertised, type ServedApi, servedApis } from "./served-apis";

/**
 * The APIs that Kafka's controllers serve to administrators (KIP-919), as far as this gateway supports them. Source:
 * ApiMessageType.ListenerType.
 */
const keys: readonly number[] = [
  ApiKey.SaslHandshake,
  ApiKey.CreateTopics,
  ApiKey.DeleteTopics,
  ApiKey.DescribeAcls,
  ApiKey.CreateAcls,
  ApiKey.DeleteAcls,
  ApiKey.DescribeConfigs,
  ApiKey.AlterConfigs,
  ApiKey.SaslAuthenticate,
  ApiKey.CreatePartitions,
  ApiKey.CreateDelegationToken,
  ApiKey.RenewDelegationToken,
  ApiKey.ExpireDelegationToken,
  ApiKey.DescribeDelegationToken,
  ApiKey.ElectLeaders,
  ApiKey.IncrementalAlterConfigs,
  ApiKey.AlterPartitionReassignments,
  ApiKey.ListPartitionReassignments,
  ApiKey.AlterClientQuotas,
  ApiKey.DescribeUserScramCredentials,
  ApiKey.AlterUserScramCredentials,
  ApiKey.DescribeQuorum,
  ApiKey.UpdateFeatures,
  ApiKey.UnregisterBroker,
  ApiKey.UnregisterController,
  ApiKey.AddRaftVoter,
  ApiKey.RemoveRaftVoter,
];

/** The APIs at the listeners of controllers (controller.listener.names). */
export const controllerApis: ReadonlyMap<number, ServedApi> = new Map<number, ServedApi>([
  [
    ApiKey.ApiVersions,
    {
      ...servedApis.get(ApiKey.ApiVersions)!,
      handler: handleControllerVersions,
    },
  ],
  [ApiKey.DescribeCluster, { ...servedApis.get(ApiKey.DescribeCluster)!, handler: describeControllers }],
  ...keys.map((key) => [key, servedApis.get(key)!] as const),
]);

/** ApiVersions at those listeners. */
export function handleControllerVersions(call: VersionsCall, gateway: Gateway): ResponseFrame {
  return apiVersions(call, gateway, () => advertised(controllerApis), "controllers");
}
