import {
  type DescribeSharePartitionsReply,
  type DescribeSharePartitionsRequest,
  microseconds,
  newPhases,
  newShareResult,
  type ShareJobsReply,
  type ShareJobsRequest,
  type SharePartitionRequest,
  type ShareReply,
  type ShareRequest,
  type ShareResult,
  ShareSessionEnd,
} from "@moldau/contracts";
import type { RoleContext } from "@moldau/host";
import type { CallContext } from "@moldau/rpc";
import type { Cell } from "@moldau/telemetry";
import type { Rejection } from "@moldau/share-partition";
import type { BrokerCore } from "../broker-core";
import type { SampledOffsets } from "../partitions/sampled-offsets";
import { describeSharePartition } from "./describe";
import { LedSharePartition } from "./led-share-partition";
import { QueueRetention } from "./queue-retention";
import { shareJobs } from "./share-jobs";
import { type ShareMetrics, shareMetrics } from "./share-metrics";
import { SharePartitions } from "./share-partitions";
import { WaitingFetch } from "./waiting-fetch";

/** The Broker service's methods for share groups (KIP-932). Nothing runs until the first call. */
export class ShareService {
  readonly retention: QueueRetention;
  readonly #metrics: ShareMetrics;
  #loaded: SharePartitions | undefined;
  #fetches = 0;

  constructor(
    private readonly context: RoleContext<"broker">,
    private readonly core: BrokerCore,
  ) {
    this.retention = new QueueRetention(context, core, () => this.#partitions);
    this.#metrics = shareMetrics(context.telemetry.metrics, () =>
      (this.#loaded?.all() ?? []).flatMap(({ labels, records }) => (records === undefined ? [] : [[labels, records]])),
    );
  }

  get #partitions(): SharePartitions {
    return (this.#loaded ??= new SharePartitions(this.context, this.core, this.#metrics));
  }

  /**
   * Serves ShareFetch and ShareAcknowledge for one share session, the `holder`. It applies the acknowledgements, and
   * acquires records while they are written. It responds when both have ended.
   *
   * A worker that has lost its session can reclaim the records that it is still processing. Such a request acquires from no
   * other partitions, and releases the member's records that the worker no longer names.
   */
  async share(request: ShareRequest, call: CallContext): Promise<ShareReply> {
    const { groupId, holder, end } = request;
    const { clock } = this.core;
    const arrivedMs = clock.monotonicMs();
    const opening = this.core.partitions.whenReady(request.partitions);
    if (opening) await opening;
    const partitions = this.#partitions;
    const opened = request.partitions.map((asked) => partitions.open(groupId, asked));
    const results = opened.map(() => newShareResult());
    const fetch = new WaitingFetch(partitions.host, request, call);
    const pending: Promise<void>[] = [];
    const onlyReclaims = request.partitions.some(({ reclaims }) => reclaims);
    request.partitions.forEach((asked, i) => {
      const { acknowledgements, acquires, isNew, reclaims } = asked;
      const led = opened[i]!;
      const result = results[i]!;
      const isOpen = led instanceof LedSharePartition;
      if (acknowledgements.length > 0) {
        const outcome = isOpen ? led.acknowledge(holder, acknowledgements) : led;
        if (outcome instanceof Promise) pending.push(outcome.then((rejection) => setAcknowledged(result, rejection)));
        else setAcknowledged(result, outcome);
      }
      if (!acquires || request.maxRecords <= 0) return;
      if (!isOpen) return void (result.errorCode = led.error);
      if (isNew) void led.load();
      if (!onlyReclaims || reclaims) fetch.addPartition(led, asked, result);
    });
    if (end !== ShareSessionEnd.SHARE_SESSION_END_UNSPECIFIED) {
      const lost = request.isGatewayGone ? "gateway gone" : "lost";
      const loss = end === ShareSessionEnd.SHARE_SESSION_END_LOST ? lost : "closed";
      for (const led of partitions.ofGroup(groupId)) led.release((each) => each === holder, loss);
    }
    const fetchMs = clock.monotonicMs();
    await fetch.run(this.#fetches++);
    const fetchedMs = clock.monotonicMs();
    opened.forEach((led, i) => {
      if (!(led instanceof LedSharePartition)) return;
      const { reclaims, reclaimed, kept } = request.partitions[i]!;
      const result = results[i]!;
      if (reclaims) {
        const offsets = new Set([...reclaimed, ...kept].map(({ offset }) => offset));
        withhold(result, led.releaseForgotten(fetch, offsets));
      }
      const locksStored = result.acquired.length > 0 ? led.whenLocksAreStored() : undefined;
      if (locksStored instanceof Promise) pending.push(locksStored.then((rejection) => withhold(result, rejection)));
      else withhold(result, locksStored);
    });
    for (const written of pending) await written;
    const counted = new Set<Cell>();
    opened.forEach((led, i) => {
      if (!(led instanceof LedSharePartition)) return;
      const deletedRecords = results[i]!.acquired.length > 0 ? led.takeDeletedCount() : 0;
      if (deletedRecords > 0) results[i]!.deletedRecords = deletedRecords;
      results[i]!.heldRecords = led.records?.heldBy(holder) ?? 0;
      if (led.hosted.sampled) addSampled(results[i]!, led.hosted.sampled);
      if (!led.hosted.isRemoved) this.#addCounters(counted, led.hosted.topic, request.partitions[i]!, results[i]!);
    });
    for (const cell of counted) cell.value++;
    const phases = newPhases(clock.monotonicMs() - arrivedMs);
    phases.idleUs = microseconds(fetchedMs - fetchMs);
    return { partitions: results, hasExtensions: true, phases };
  }

  /** As in Kafka, a request counts once for each topic. */
  #addCounters(
    cells: Set<Cell>,
    topic: string,
    { acquires, acknowledgements }: SharePartitionRequest,
    result: ShareResult,
  ): void {
    const metrics = this.#metrics;
    if (acquires) cells.add(metrics.fetches.cell(topic));
    if (acknowledgements.length > 0) cells.add(metrics.acknowledgements.cell(topic));
    if (result.errorCode !== 0) cells.add(metrics.failedFetches.cell(topic));
    if (result.acknowledgeErrorCode !== 0) cells.add(metrics.failedAcknowledgements.cell(topic));
  }

  async describe(request: DescribeSharePartitionsRequest): Promise<DescribeSharePartitionsReply> {
    const { partitions } = request;
    await this.core.partitions.whenReady(partitions);
    const described = partitions.map((address) => describeSharePartition(this.#partitions, request, address));
    return { partitions: await Promise.all(described) };
  }

  async jobs(request: ShareJobsRequest): Promise<ShareJobsReply> {
    await this.core.partitions.whenReady([request]);
    return shareJobs(this.#partitions, request);
  }

  stop(): void {
    this.retention.stop();
    this.#loaded?.stop();
  }
}

function addSampled(result: ShareResult, sampled: SampledOffsets): void {
  const records = result.acquired.flatMap(
    (range) => sampled.between(range.firstOffset, range.lastOffset + 1)?.records ?? [],
  );
  if (records.length > 0) result.sampled = { records };
}

/** If there is a rejection, removes the acquired records from the result and reports the error instead. */
function withhold(result: ShareResult, rejection: Rejection | undefined): void {
  if (rejection === undefined) return;
  Object.assign(result, { errorCode: rejection.error, errorMessage: rejection.message, records: [], acquired: [] });
}

function setAcknowledged(result: ShareResult, rejection: Rejection | undefined): void {
  if (rejection === undefined) return;
  result.acknowledgeErrorCode = rejection.error;
  result.acknowledgeErrorMessage = rejection.message;
}
