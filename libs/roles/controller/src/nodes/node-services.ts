import { atOnce, type Clock, KafkaError, kafkaErrorName, type NodeId, type Uuid } from "@moldau/base";
import type { ControllerDefinition, RegisterNodeRequest, ReportRecordLossReply } from "@moldau/contracts";
import {
  allocateProducerIds,
  alterPartitionInSteps,
  assignReplicasToDirsInSteps,
  continueAboveLogs,
  type ControlSettings,
  heartbeatInSteps,
  mayChangeNode,
  type NodeSessions,
  registerNodeInSteps,
  reportRecordLoss,
  reportRewinds,
} from "@moldau/control";
import { isTooOldHeartbeat, isTooOldRegistration, type MetadataImage, tooOldText } from "@moldau/metadata";
import type { Service } from "@moldau/rpc";
import type { Logger } from "@moldau/telemetry";
import { type ControllerQueue, isTemporaryFailure, NotActiveError } from "../metadata/controller-queue";
import type { MetadataLog } from "../metadata/metadata-log";
import type { Quorum } from "../quorum";
import type { RollCall } from "../replicas/roll-call";
import { historyObjection, isOtherHistory, isSuperseded } from "./foreign-node";
import type { WaitingBrokers } from "./waiting-brokers";
import { minIsrRecords } from "./follow-min-isr";
import type { LastHeartbeats } from "./unsupported-levels";

export interface NodeServicesOptions {
  queue: Pick<ControllerQueue, "decide">;
  metadata: Pick<MetadataLog, "image" | "includes" | "provablyIncludes">;
  quorum: Pick<Quorum, "isActive" | "leaderId" | "readBarrier">;
  settings: ControlSettings;
  sessions: NodeSessions;
  rollCall: Pick<RollCall, "after">;
  heartbeats: LastHeartbeats;
  waiting: WaitingBrokers;
  clock: Clock;
  log: Pick<Logger, "info" | "warn">;
}

type NodeServices = Pick<
  Service<typeof ControllerDefinition>,
  | "registerNode"
  | "heartbeat"
  | "alterPartition"
  | "assignReplicasToDirs"
  | "allocateProducerIds"
  | "reportRecordLoss"
  | "reportRewinds"
>;

/** Handles the requests of nodes. A controller that is not active responds with the id of the active one. */
export function nodeServices(options: NodeServicesOptions): NodeServices {
  const { queue, metadata, quorum, settings, sessions, rollCall, heartbeats, waiting, clock, log } = options;
  /** The late request of a killed process must not replace its successor, which would look like a loss of the disk. */
  const endedIncarnations = new Map<NodeId, readonly Uuid[]>();
  /** Runs `work`, or returns the response of `refuse` if this controller is not active, or stops being active meanwhile. */
  const orNotActive = async <R>(work: () => Promise<R>, refuse: () => R): Promise<R> => {
    if (!quorum.isActive) return refuse();
    try {
      return await work();
    } catch (error) {
      if (isTemporaryFailure(error)) return refuse();
      throw error;
    }
  };
  const storeReport = (decide: Parameters<typeof queue.decide>[0]) =>
    orNotActive<ReportRecordLossReply>(
      async () => {
        await queue.decide(decide);
        return { errorCode: KafkaError.NONE, leaderId: quorum.leaderId };
      },
      () => ({ errorCode: KafkaError.NOT_CONTROLLER, leaderId: quorum.leaderId }),
    );

  /**
   * Whether the node has applied metadata that this controller lacks. A node of another cluster is rejected for that reason
   * instead.
   */
  const lacksMetadataOf = async ({ appliedMetadata, clusterId }: RegisterNodeRequest): Promise<boolean> => {
    if (appliedMetadata === undefined || metadata.includes(appliedMetadata)) return false;
    await quorum.readBarrier().catch((error: Error) => Promise.reject(new NotActiveError(error.message)));
    // A new cluster has its id when its first records are committed.
    await queue.decide(() => ({ records: [], reply: undefined }));
    if (isSuperseded(metadata.image, appliedMetadata)) return false;
    return clusterId === metadata.image.clusterId && !metadata.includes(appliedMetadata);
  };
  const notRegistered = (errorCode: number) => {
    return {
      errorCode,
      errorMessage: "",
      nodeEpoch: -1,
      leaderId: quorum.leaderId,
      clusterId: metadata.image.clusterId,
    };
  };
  const notAlive = (errorCode: number) => {
    return { errorCode, isFenced: true, isCaughtUp: false, shouldShutDown: false, leaderId: quorum.leaderId };
  };

  return {
    registerNode: (request) =>
      orNotActive(
        async () => {
          const { nodeId, roles, logEpochs } = request;
          if (isTooOldRegistration(request)) {
            const errorMessage = tooOldText(`Node ${nodeId}`);
            log.warn({ nodeId, roles }, `registration rejected: ${errorMessage}`);
            // Such a node logs the message of this code as an error, and keeps its data.
            return { ...notRegistered(KafkaError.INVALID_REGISTRATION), errorMessage };
          }
          // A new process means that the previous one has failed. The other members of its ISRs are probed first, in case they
          // have too.
          if (metadata.image.brokers.get(nodeId)?.incarnationId !== request.incarnationId)
            await rollCall.after([nodeId]);
          if (endedIncarnations.get(nodeId)?.includes(request.incarnationId))
            return notRegistered(KafkaError.DUPLICATE_BROKER_REGISTRATION);
          // Reject a node whose metadata comes from an unrelated log, or is ahead of this one.
          const { reply: objection } = await queue.decide((image) => ({
            records: [],
            reply: historyObjection(image, request),
          }));
          if (objection !== undefined) {
            log.warn({ nodeId }, `registration rejected: ${objection}`);
            return {
              ...notRegistered(KafkaError.INCONSISTENT_CLUSTER_ID),
              errorMessage: objection,
              isOtherHistory: true,
            };
          }
          if (await lacksMetadataOf(request)) {
            log.warn(
              { nodeId },
              "registration rejected: the broker has applied metadata that the controllers have lost",
            );
            return notRegistered(KafkaError.OFFSET_OUT_OF_RANGE);
          }
          // If the metadata is older than the broker's logs, skip the leader epochs and producer ids that those may already
          // contain.
          if (logEpochs) await queue.decide((image) => continueAboveLogs(image, logEpochs.logs));
          const { reply, offset } = await queue.decide((image) =>
            registerNodeInSteps(image, settings, sessions, request, clock.monotonicMs()),
          );
          // The epoch of a new registration is the offset of its record.
          const nodeEpoch = reply.nodeEpoch >= 0 ? reply.nodeEpoch : (offset ?? -1);
          if (reply.errorCode === KafkaError.NONE) {
            endedIncarnations.set(nodeId, request.previousIncarnationIds);
            sessions.touch(nodeId, nodeEpoch, clock.monotonicMs());
            log.info({ nodeId, nodeEpoch, roles, rack: request.rack }, "node registered");
          } else {
            const error = kafkaErrorName(reply.errorCode);
            log.warn({ nodeId, roles, error }, `registration rejected: ${reply.errorMessage ?? error}`);
          }
          return {
            errorCode: reply.errorCode,
            errorMessage: reply.errorMessage ?? "",
            nodeEpoch,
            leaderId: quorum.leaderId,
            clusterId: metadata.image.clusterId,
            hasAppliedMetadata: request.appliedMetadata && metadata.provablyIncludes(request.appliedMetadata),
          };
        },
        () => {
          waiting.onRegistration(request);
          return notRegistered(KafkaError.NOT_CONTROLLER);
        },
      ),

    heartbeat: (request) =>
      orNotActive(
        async () => {
          // The node was registered by a previous controller. It now registers again, and so learns why it is rejected.
          if (isTooOldHeartbeat(request)) return notAlive(KafkaError.STALE_BROKER_EPOCH);
          // The same epoch may exist in this history, and belong to a process with other logs.
          if (isOtherHistory(metadata.image, request.historyId)) return notAlive(KafkaError.STALE_BROKER_EPOCH);
          // The broker may lead after this heartbeat, and must then have the same minimum as the controller.
          const lastOf = (nodeId: NodeId) => (nodeId === request.nodeId ? request : heartbeats.get(nodeId));
          if (minIsrRecords(metadata.image, settings, lastOf).length > 0)
            await queue.decide((image) => ({ records: minIsrRecords(image, settings, lastOf), reply: undefined }));
          const decide = (image: MetadataImage) =>
            heartbeatInSteps(image, settings, sessions, request, clock.monotonicMs());
          // Most heartbeats change nothing. They are served from the committed image, without the queue and the disk.
          const { image } = metadata;
          const direct = mayChangeNode(image, request) ? undefined : atOnce(decide(image));
          const { reply } = direct?.records.length === 0 ? direct : await queue.decide(decide);
          if (reply.errorCode === KafkaError.NONE) heartbeats.set(request.nodeId, request);
          return { ...reply, leaderId: quorum.leaderId };
        },
        () => {
          waiting.onHeartbeat(request);
          return notAlive(KafkaError.NOT_CONTROLLER);
        },
      ),

    alterPartition: (request) =>
      orNotActive(
        async () => {
          const { reply } = await queue.decide((image) => alterPartitionInSteps(image, settings, request));
          return {
            errorCode: reply.errorCode,
            partitions: reply.partitions.map((each) => ({ ...each, isr: [...each.isr] })),
            leaderId: quorum.leaderId,
          };
        },
        () => ({ errorCode: KafkaError.NOT_CONTROLLER, partitions: [], leaderId: quorum.leaderId }),
      ),

    assignReplicasToDirs: (request) =>
      orNotActive(
        async () => {
          const { reply } = await queue.decide((image) => assignReplicasToDirsInSteps(image, settings, request));
          return { ...reply, results: [...reply.results], leaderId: quorum.leaderId };
        },
        () => ({ errorCode: KafkaError.NOT_CONTROLLER, results: [], leaderId: quorum.leaderId }),
      ),

    reportRecordLoss: (request) => storeReport((image) => reportRecordLoss(image, request, clock.nowMs())),
    reportRewinds: ({ rewinds }) => storeReport((image) => reportRewinds(image, rewinds)),

    allocateProducerIds: (request) =>
      orNotActive(
        async () => {
          const { reply } = await queue.decide((image) => allocateProducerIds(image, request));
          return { ...reply, leaderId: quorum.leaderId };
        },
        () => ({ errorCode: KafkaError.NOT_CONTROLLER, firstProducerId: -1, count: 0, leaderId: quorum.leaderId }),
      ),
  };
}
