import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { splitAddress } from "@moldau/base";
import { until } from "@moldau/e2e-support";
import {
  ApiKey,
  type MetadataResponse,
  type ShareAcknowledgeResponse,
  type ShareFetchResponse,
  type ShareGroupHeartbeatResponse,
} from "@moldau/protocol";
import { RawConnection } from "./raw-connection";

export const [ACCEPT, RELEASE, REJECT, RENEW] = [1, 2, 3, 4];

type Acknowledgement = [firstOffset: number, lastOffset: number, type: number];

/** A member of a share group that sends exactly the requests that a test asks for, to the leader of a topic's partition 0. */
export class RawShareMember {
  epoch = 0;
  readonly #memberId = randomUUID();

  private constructor(
    private readonly connection: RawConnection,
    private readonly groupId: string,
    private readonly topicId: string,
  ) {}

  /** Joins the group, so that the share-partition is initialized, and leaves it again: leaders do not check membership. */
  static async connect(bootstrap: string, topic: string, groupId = topic): Promise<RawShareMember> {
    const { host, port } = splitAddress(bootstrap);
    const first = new RawConnection(host, port);
    const { brokers, topics } = await first.send<MetadataResponse>(ApiKey.Metadata, 12, { topics: [{ name: topic }] });
    await first.send(ApiKey.FindCoordinator, 4, { keyType: 0, coordinatorKeys: [groupId] });
    first.socket.destroy();
    const leader = brokers.find(({ nodeId }) => nodeId === topics[0]!.partitions[0]!.leaderId)!;
    const member = new RawShareMember(new RawConnection(leader.host, leader.port), groupId, topics[0]!.topicId);
    let response: ShareGroupHeartbeatResponse | undefined;
    await until(
      () => `the member has an assignment: ${JSON.stringify(response)}`,
      async () => {
        const memberEpoch = response?.errorCode === 0 ? response.memberEpoch : 0;
        response = await member.#heartbeat({ memberEpoch, subscribedTopicNames: [topic] });
        return response.assignment?.topicPartitions.length;
      },
    );
    await member.#heartbeat({ memberEpoch: -1 });
    return member;
  }

  /** The port of the leader at its gateway. */
  get port(): number {
    return this.connection.port;
  }

  #heartbeat(request: object): Promise<ShareGroupHeartbeatResponse> {
    return this.connection.send(ApiKey.ShareGroupHeartbeat, 1, {
      groupId: this.groupId,
      memberId: this.#memberId,
      ...request,
    });
  }

  #request(acknowledgements: readonly Acknowledgement[]) {
    const acknowledgementBatches = acknowledgements.map(([firstOffset, lastOffset, type]) => ({
      firstOffset,
      lastOffset,
      acknowledgeTypes: [type],
    }));
    const topics = [{ topicId: this.topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches }] }];
    return { groupId: this.groupId, memberId: this.#memberId, shareSessionEpoch: this.epoch++, topics };
  }

  /** `ranges` has the form "0-4#1 7-7#2", with the delivery count after each range. */
  async fetch(maxRecords: number, more: object = {}, ...acknowledgements: Acknowledgement[]) {
    const limits = {
      maxRecords,
      batchSize: maxRecords,
      maxWaitMs: 0,
      minBytes: 1,
      maxBytes: 1 << 20,
      shareAcquireMode: 1,
    };
    const request = { ...this.#request(acknowledgements), ...limits, ...more };
    const response = await this.connection.send<ShareFetchResponse>(ApiKey.ShareFetch, 2, request);
    const partition = response.responses[0]?.partitions[0];
    const ranges = (partition?.acquiredRecords ?? []).map(
      (each) => `${each.firstOffset}-${each.lastOffset}#${each.deliveryCount}`,
    );
    return {
      ranges: ranges.join(" "),
      errorCode: response.errorCode || (partition?.errorCode ?? 0),
      response,
      partition,
    };
  }

  /** Waits for records, and returns their ranges. */
  async take(maxRecords: number): Promise<string> {
    const { ranges, errorCode } = await this.fetch(maxRecords, { maxWaitMs: 20_000 });
    return errorCode === 0 ? ranges : `error ${errorCode}`;
  }

  /** Returns the error code. */
  async acknowledge(...acknowledgements: Acknowledgement[]): Promise<number> {
    const request = {
      ...this.#request(acknowledgements),
      isRenewAck: acknowledgements.some(([, , type]) => type === RENEW),
    };
    const response = await this.connection.send<ShareAcknowledgeResponse>(ApiKey.ShareAcknowledge, 2, request);
    return response.errorCode || response.responses[0]!.partitions[0]!.errorCode;
  }

  async whenClosed(): Promise<void> {
    if (!this.connection.socket.closed) await once(this.connection.socket.resume(), "close");
  }

  [Symbol.dispose](): void {
    this.connection.socket.destroy();
  }
}
