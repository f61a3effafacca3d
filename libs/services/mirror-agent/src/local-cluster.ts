import { addTo, KafkaError, type KafkaErrorCode, type NodeId, type Uuid } from "@moldau/base";
import type { ProtocolCall } from "@moldau/client";
import { type MirroredPartitionQuery, MirroredPartitionState } from "@moldau/contracts";
import { MIRROR_CLIENT_ID, type MirrorAgentHost, type RoleContext } from "@moldau/host";
import type { MetadataImage, MirrorChange } from "@moldau/metadata";
import { Reader, readResponseHeader, Writer, writeRequestHeader } from "@moldau/protocol";
import { messageOf, MirrorError } from "./mirror-error";

const CALL_MS = 10_000;

export interface PartitionRef {
  readonly topicId: Uuid;
  readonly partition: number;
}

/** The cluster that this agent is part of. */
export class LocalCluster {
  readonly context: RoleContext<"gateway">;

  constructor(private readonly host: MirrorAgentHost) {
    this.context = host.context;
  }

  get image(): MetadataImage {
    return this.context.observer.image;
  }

  /** The context of a call to another role. */
  call(deadlineMs = CALL_MS) {
    return { traceparent: "", deadlineMs, callerNodeId: this.context.nodeId };
  }

  /** Sends a request of Kafka's protocol to this gateway, in the call's highest version. */
  async request<Q, S>(call: ProtocolCall<Q, S>, request: NoInfer<Q>, clientId = MIRROR_CLIENT_ID): Promise<S> {
    const writer = new Writer();
    writeRequestHeader(writer, { apiKey: call.key, apiVersion: call.max, correlationId: 0, clientId });
    call.write(writer, request, call.max);
    const reader = new Reader(await this.host.request(writer.toBytes()));
    readResponseHeader(reader, call.key, call.max);
    return call.read(reader, call.max);
  }

  /**
   * Resolves when `image` shows the change.
   * @throws MirrorError if it is rejected; with a retriable code if its outcome is unknown
   */
  async change(name: string, change: MirrorChange): Promise<void> {
    const { peers, observer } = this.context;
    const unknown = (error: unknown): never => {
      throw new MirrorError(`The controller did not respond: ${messageOf(error)}.`, KafkaError.REQUEST_TIMED_OUT);
    };
    const request = { name, change: JSON.stringify(change) };
    const reply = await peers.controller().changeMirror(request, this.call()).catch(unknown);
    if (reply.errorCode === KafkaError.NOT_CONTROLLER) unknown("no controller is active");
    await observer.waitFor(reply.metadataOffset, CALL_MS).catch(unknown);
    if (reply.errorCode !== KafkaError.NONE)
      throw new MirrorError(reply.errorMessage, reply.errorCode as KafkaErrorCode);
  }

  /** Brings `image` up to date with an empty change. */
  synchronize(name: string): Promise<void> {
    return this.change(name, { kind: "stop", partitions: [] });
  }

  /** Calls the leader of each item's partition once. The results have the order of the items. */
  async atLeaders<T extends PartitionRef, R>(
    items: readonly T[],
    call: (leaderId: NodeId, items: T[]) => Promise<R[]>,
    failed: (item: T) => R,
  ): Promise<R[]> {
    const byLeader = new Map<NodeId, number[]>();
    for (const [i, { topicId, partition }] of items.entries()) {
      const leaderId = this.image.partition(topicId, partition)?.leader ?? -1;
      addTo(byLeader, leaderId, i);
    }
    const results: R[] = [];
    const ask = async ([leaderId, indexes]: [NodeId, number[]]) => {
      const own = indexes.map((i) => items[i]!);
      const replies = leaderId < 0 ? [] : await call(leaderId, own).catch((): R[] => []);
      for (const [at, i] of indexes.entries()) results[i] = replies[at] ?? failed(own[at]!);
    };
    await Promise.all([...byLeader].map(ask));
    return results;
  }

  /** The state of mirrored partitions at their leaders. A leader that cannot be reached gives LEADER_NOT_AVAILABLE. */
  describe(
    queries: readonly (PartitionRef & Partial<MirroredPartitionQuery>)[],
    { includesLastBatch = false, deadlineMs = 3_000 } = {},
  ): Promise<MirroredPartitionState[]> {
    return this.atLeaders(
      queries,
      async (leaderId, own) => {
        const partitions = own.map(
          ({ topicId, partition, report, maxWaitMs = 0, awaitedOffset = 0, takesLetters, lettersOutcome }) => {
            return { topicId, partition, report, maxWaitMs, awaitedOffset, takesLetters, lettersOutcome };
          },
        );
        const request = { partitions, includesLastBatch, metadataOffset: this.image.offset };
        return (await this.context.peers.broker(leaderId).describeMirrored(request, this.call(deadlineMs))).partitions;
      },
      () => ({ ...MirroredPartitionState.decode(new Uint8Array()), errorCode: KafkaError.LEADER_NOT_AVAILABLE }),
    );
  }
}
