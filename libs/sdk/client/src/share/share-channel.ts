// The wire side of a share session with one broker: its connection, its epoch and its partitions. The broker releases
// the records of a session when its connection closes, so a session never changes its connection. Source: KIP-932.
import { KafkaError } from "@moldau/base";
import type { ShareAcknowledgeResponse, ShareFetchResponse } from "@moldau/protocol";
import type { Call, RequestFor } from "../calls";
import { check, KafkaClientError } from "../client-error";
import type { Cluster } from "../cluster";
import type { Connection } from "../connection";
import { type PartitionAcknowledgements, type Reclaim, requestTopics, type SharePartition } from "./acknowledgements";
import { shareCalls } from "./share-calls";

const FINAL_EPOCH = -1;
const EPOCH_MAX = 0x7fff_ffff;
/** The first version with renewals and acquire modes (KIP-1222, KIP-1206). */
const RENEW_VERSION = 2;
/** A broker that has been silent for so long may have lost its partitions. */
const SILENT_MS = 2_000;
const CLOSE_MS = 3_000;

export interface ShareIdentity {
  groupId: string;
  memberId: string;
}

/**
 * The tagged fields that a job worker adds to a fetch: whether it accepts a job that may have crashed another worker, and
 * how much longer than usual its locks should last.
 */
export interface WorkerTerms {
  takesSuspect: boolean;
  extraLockMs: number;
}

export interface FetchTerms {
  partitions: ReadonlyMap<string, SharePartition>;
  /** Only for `partitions`, since a partition that a fetch names joins the session. */
  acknowledgements: readonly PartitionAcknowledgements[];
  maxRecords: number;
  maxBytes: number;
  maxWaitMs: number;
  isRecordLimit: boolean;
  worker: WorkerTerms | undefined;
  /**
   * The running jobs whose lost locks the worker wants back. If there are any, the fetch acquires only those, and has no
   * acknowledgements.
   */
  reclaims: readonly Reclaim[];
}

/** One request at a time. After a request has rejected, the channel is closed. */
export class ShareChannel {
  private epoch = 0;
  private partitions: ReadonlyMap<string, SharePartition> = new Map();
  /** When the request in flight is overdue. One timer watches all requests, which is cheaper than a timer for each. */
  private overdueAtMs = Infinity;
  private readonly watch = setInterval(() => void this.checkSilence(), SILENT_MS / 2).unref();

  private constructor(
    private readonly cluster: Cluster,
    private readonly nodeId: number,
    private readonly identity: ShareIdentity,
    private readonly connection: Connection,
  ) {}

  static async open(cluster: Cluster, nodeId: number, identity: ShareIdentity): Promise<ShareChannel> {
    return new ShareChannel(cluster, nodeId, identity, await cluster.connectionTo(nodeId, "fetch"));
  }

  get isClosed(): boolean {
    return this.connection.closed;
  }

  get canRenew(): boolean {
    return (this.connection.versionOf(shareCalls.acknowledge) ?? 0) >= RENEW_VERSION;
  }

  fetch(terms: FetchTerms): Promise<ShareFetchResponse> {
    const { partitions, acknowledgements, maxRecords, maxBytes, maxWaitMs } = terms;
    // A session is incremental: a fetch names only the partitions that are new, or have acknowledgements or reclaims.
    const named = new Map(acknowledgements.map((each) => [each.at.key, each]));
    for (const reclaim of terms.reclaims) named.set(reclaim.at.key, { at: reclaim.at, ranges: [], reclaim });
    for (const [key, at] of partitions) {
      if (!this.partitions.has(key) && !named.has(key)) named.set(key, { at, ranges: [] });
    }
    const forgotten = [...this.partitions.values()].filter(({ key }) => !partitions.has(key));
    this.partitions = partitions;
    const request = {
      shareSessionEpoch: this.nextEpoch(),
      maxWaitMs,
      minBytes: 1,
      maxBytes,
      maxRecords,
      batchSize: maxRecords,
      shareAcquireMode: terms.isRecordLimit ? 1 : 0,
      topics: requestTopics([...named.values()]),
      forgottenTopicsData: [...Map.groupBy(forgotten, ({ topicId }) => topicId)].map(([topicId, list]) => ({
        topicId,
        partitions: list.map(({ partition }) => partition),
      })),
      wantsExtensions: true,
      isWorker: terms.worker !== undefined,
      ...terms.worker,
      ...this.identity,
    };
    return this.request(shareCalls.fetch, request, maxWaitMs);
  }

  acknowledge(all: readonly PartitionAcknowledgements[], isRenewAck: boolean): Promise<ShareAcknowledgeResponse> {
    const request = { shareSessionEpoch: this.nextEpoch(), isRenewAck, topics: requestTopics(all), ...this.identity };
    return this.request(shareCalls.acknowledge, request, 0);
  }

  /** Ends the session, which releases its records. If the request fails, closing the connection has the same effect. */
  async close(): Promise<void> {
    if (this.epoch > 0) {
      const request = { shareSessionEpoch: FINAL_EPOCH, ...this.identity };
      await this.connection.request(shareCalls.acknowledge, request, CLOSE_MS).catch(() => undefined);
    }
    this.disconnect("the share session has ended");
  }

  disconnect(reason: string): void {
    clearInterval(this.watch);
    this.connection.close(new KafkaClientError(reason, KafkaError.NETWORK_EXCEPTION));
  }

  private nextEpoch(): number {
    const { epoch } = this;
    this.epoch = epoch === EPOCH_MAX ? 1 : epoch + 1;
    return epoch;
  }

  private async request<Q, S extends { errorCode: number; errorMessage: string | null }>(
    call: Call<Q, S>,
    request: RequestFor<Q>,
    waitMs: number,
  ): Promise<S> {
    this.overdueAtMs = performance.now() + waitMs + SILENT_MS;
    try {
      const response = await this.connection.request(call, request, waitMs + this.cluster.timeoutMs);
      this.overdueAtMs = Infinity;
      const what = `share session of group ${this.identity.groupId} with node ${this.nodeId}`;
      check(what, response.errorCode, response.errorMessage);
      return response;
    } catch (error) {
      this.disconnect((error as Error).message);
      throw error;
    }
  }

  /** The connection to a frozen broker stays open, and other brokers take over long before a request times out. */
  private async checkSilence(): Promise<void> {
    if (this.isClosed) return clearInterval(this.watch);
    const { overdueAtMs } = this;
    if (performance.now() < overdueAtMs || (await this.leadsAnyPartition().catch(() => true))) return;
    if (this.overdueAtMs !== overdueAtMs) return;
    this.disconnect(`node ${this.nodeId} is not responding, and its partitions have other leaders`);
  }

  private async leadsAnyPartition(): Promise<boolean> {
    const partitions = [...this.partitions.values()];
    await this.cluster.metadata([...new Set(partitions.map(({ topic }) => topic))]);
    return partitions.some((at) => this.cluster.topic(at.topic)?.partitions[at.partition]?.leader === this.nodeId);
  }
}
