/**
 * AlterReplicaLogDirs, versions 1–2. As with DescribeLogDirs, the node is the one whose port (or, under `self`, whose process)
 * was asked. Its replicas move between its log directories; replicas that do not exist yet are created in the given one. NONE
 * means that a move has begun; DescribeLogDirs reports its progress. KIP: 113.
 */
import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import { LoopTurn } from "@moldau/host";
import {
  type AlterReplicaLogDirsResponseAlterReplicaLogDirTopicResult,
  readAlterReplicaLogDirsRequest,
  writeAlterReplicaLogDirsResponse,
} from "@moldau/protocol";
import { AclOperation } from "@moldau/security";
import { type ResponseFrame, type Call, decode, callContext } from "../requests/call";
import { CLUSTER_DENIED, mayUseCluster } from "../requests/authorization";
import { unavailabilityOf } from "../routing/forward";
import type { Gateway } from "../gateway";
import { respondInSlices } from "../slices";
import { waitForRole } from "../requests/waits";

const timeoutMs = 30_000;
/** The most replicas in one call, so that gateway and broker can do other work in between. */
const askedAtOnce = 1_000;

export async function alterReplicaLogDirs(call: Call, gateway: Gateway): Promise<ResponseFrame> {
  const { dirs } = decode(call, readAlterReplicaLogDirsRequest);
  const nodeId = call.targetNode ?? gateway.homeNode();
  const turn = new LoopTurn(gateway.clock);
  const replicas: { path: string; topicName: string; partition: number }[] = [];
  for (const { path, topics } of dirs) {
    for (const { name, partitions } of topics)
      for (const partition of partitions) replicas.push({ path, topicName: name, partition });
    if (turn.isOver()) await turn.next();
  }
  const results = new Map<string, AlterReplicaLogDirsResponseAlterReplicaLogDirTopicResult>();
  let failure: KafkaErrorCode | undefined = mayUseCluster(call, gateway, AclOperation.ALTER)
    ? undefined
    : CLUSTER_DENIED;
  for (let from = 0; from < replicas.length; from += askedAtOnce) {
    await turn.next();
    const asked = replicas.slice(from, from + askedAtOnce);
    let errorCodes: readonly number[] = [];
    try {
      if (failure === undefined) {
        const broker = gateway.context.peers.broker(nodeId);
        const replying = broker.alterReplicaLogDirs({ replicas: asked }, callContext(call, gateway, timeoutMs));
        ({ errorCodes } = await waitForRole(call, gateway.context, { kind: "broker", nodeId }, replying));
      }
    } catch (error) {
      const trouble = unavailabilityOf(call, gateway, error, `broker ${nodeId}`);
      failure = trouble ? KafkaError.BROKER_NOT_AVAILABLE : KafkaError.UNKNOWN_SERVER_ERROR;
    }
    asked.forEach(({ topicName, partition }, i) => {
      let result = results.get(topicName);
      if (!result) {
        result = { topicName, partitions: [] };
        results.set(topicName, result);
      }
      result.partitions.push({ partitionIndex: partition, errorCode: failure ?? errorCodes[i]! });
    });
  }
  return respondInSlices(call, gateway.clock, writeAlterReplicaLogDirsResponse, {
    items: [...results.values()],
    describe: (result) => result,
    messageWith: (all) => ({ results: all }),
  });
}
