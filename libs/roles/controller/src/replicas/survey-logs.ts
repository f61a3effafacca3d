import { NO_NODE, type NodeId } from "@moldau/base";
import type { ReplicaAddress, ReplicaLog, SetAsideFile } from "@moldau/contracts";
import {
  type BrokerLogs,
  disputedOffsets,
  isActiveBroker,
  type LogSurvey,
  type TopicPartitionImage,
} from "@moldau/control";
import type { RoleContext } from "@moldau/host";
import { type MetadataImage, partitionKey } from "@moldau/metadata";
import { noContext } from "@moldau/rpc";

/** The most partitions in one message. */
export const SURVEY_PARTITIONS_MAX = 2_000;

export interface SurveyRequest {
  image: MetadataImage;
  partitions: readonly TopicPartitionImage[];
  deadlineMs: number;
  /** Whether brokers also list the files in which they have kept records that they truncated. */
  includeSetAside?: boolean;
}

type Caller = Pick<RoleContext<"controller">, "peers" | "nodeId" | "telemetry">;

interface SurveyResult {
  survey: LogSurvey;
  setAside: ReadonlyMap<NodeId, SetAsideFile[]>;
}

/**
 * Asks the running brokers to describe their logs of these partitions, so that the controller can compare the replicas.
 * Brokers that do not respond are omitted.
 */
export async function surveyLogs(caller: Caller, request: SurveyRequest): Promise<SurveyResult> {
  // The offsets at which the replicas of a leaderless partition may differ. A second round requests the batches there.
  const disputes = new Map<string, number[]>();
  const first = await describeLogs(caller, request, disputes);
  const responses = [...first.survey.values()];
  for (const [{ id: topicId }, { partition, leader }] of request.partitions) {
    const key = partitionKey({ topicId, partition });
    const offsets = leader === NO_NODE ? disputedOffsets(responses.flatMap(({ logs }) => logs.get(key) ?? [])) : [];
    if (offsets.length > 0) disputes.set(key, offsets);
  }
  return disputes.size > 0 ? describeLogs(caller, request, disputes) : first;
}

async function describeLogs(
  { peers, nodeId, telemetry }: Caller,
  { image, partitions, deadlineMs, includeSetAside = false }: SurveyRequest,
  disputes: ReadonlyMap<string, number[]>,
): Promise<SurveyResult> {
  const wanted = new Map<NodeId, ReplicaAddress[]>();
  for (const id of image.brokers.keys()) if (isActiveBroker(image, id)) wanted.set(id, []);
  for (const [{ id: topicId }, { partition, replicas }] of partitions) {
    const batchOffsets = disputes.get(partitionKey({ topicId, partition })) ?? [];
    for (const id of replicas) wanted.get(id)?.push({ topicId, partition, batchOffsets });
  }
  const survey = new Map<NodeId, BrokerLogs>();
  const setAside = new Map<NodeId, SetAsideFile[]>();
  const call = { ...noContext, deadlineMs, callerNodeId: nodeId };
  await Promise.all(
    [...wanted].map(async ([brokerId, addresses]) => {
      if (addresses.length === 0 && !includeSetAside) return;
      try {
        const logs = new Map<string, ReplicaLog & { brokerId: NodeId }>();
        do {
          const request = { partitions: addresses.splice(0, SURVEY_PARTITIONS_MAX), includeSetAside };
          const reply = await peers.broker(brokerId).describeReplicas(request, call);
          if (reply.brokerEpoch !== image.brokers.get(brokerId)!.epoch) return;
          for (const log of reply.logs) logs.set(partitionKey(log), { brokerId, ...log });
          survey.set(brokerId, { brokerEpoch: reply.brokerEpoch, logs });
          setAside.set(brokerId, reply.setAside);
        } while (addresses.length > 0);
      } catch (error) {
        telemetry.log.debug({ err: error, brokerId }, "a broker has not described its replicas");
      }
    }),
  );
  return { survey, setAside };
}
