import { KafkaError } from "@moldau/base";
import { ApiKey, type FetchResponse, readFetchResponse, writeFetchRequest } from "@moldau/protocol";
import { batchesOf } from "@moldau/record-batch";
import { KafkaChannel } from "../clients/kafka-channel";
import type { World } from "../world";
import { type ComparisonPlan, portOf, type ReaderPlan } from "./comparison-plan";
import type { Experience } from "./model";

export const TOPIC = "history";
const FETCH = { apiKey: ApiKey.Fetch, version: 12, write: writeFetchRequest, read: readFetchResponse };
/** The default of `request.timeout.ms`. */
const REQUEST_TIMEOUT_MS = 30_000;
/** A consumer whose fetches do not wait pauses for this long after an empty response. */
const POLL_MS = 5;

/** A consumer of all partitions, behind a link of limited speed. Each batch has one record, whose timestamp tells when it was written. */
export class Reader {
  batches = 0;
  readonly #positions: number[];
  readonly #channel: KafkaChannel;
  /** The positions that the gateway knows. */
  #session = { id: 0, epoch: 0, positions: [] as number[] };
  readonly #historyBytes: number;
  #linkBytes = 0;
  #startedMs = 0;
  #sizeBytes = 0;
  #disconnects = 0;
  #catchUpMs: number;
  readonly #delaysMs: number[] = [];

  constructor(
    private readonly world: World,
    private readonly plan: ComparisonPlan,
    private readonly own: ReaderPlan,
  ) {
    this.#positions = Array<number>(plan.partitions).fill(Math.floor(own.skippedPart * plan.history.batches));
    const { batches, batchBytes } = plan.history;
    this.#historyBytes = plan.partitions * (batches - this.#positions[0]!) * batchBytes;
    this.#catchUpMs = this.#historyBytes === 0 ? 0 : Infinity;
    this.#channel = new KafkaChannel(world.admin.client, world.ports, portOf(plan), {
      requestTimeoutMs: REQUEST_TIMEOUT_MS,
      readMs: (sizeBytes) => this.#readMs(sizeBytes),
    });
  }

  get experience(): Experience {
    const delayMs = this.#delaysMs.reduce((sum, each) => sum + each, 0) / this.#delaysMs.length;
    return { sizeBytes: this.#sizeBytes, disconnects: this.#disconnects, catchUpMs: this.#catchUpMs, delayMs };
  }

  /** Resolves when it has all batches, or has lost its connection. */
  async run(): Promise<void> {
    const { world, plan, own } = this;
    await world.admin.client.sleep(own.startMs);
    this.#startedMs = Date.now();
    while (this.#disconnects === 0) {
      if (this.#delaysMs.length === plan.live.batches) return this.#channel.close();
      const before = this.#sizeBytes;
      await this.#fetch();
      const waits = own.limits.maxWaitMs > 0 && own.limits.minBytes > 0;
      if (this.#sizeBytes === before && !waits) await world.admin.client.sleep(POLL_MS);
    }
  }

  #readMs(sizeBytes: number): number {
    const { bytesPerMs, stallsAtBytes, stallMs } = this.own;
    const stalls = this.#linkBytes <= stallsAtBytes && stallsAtBytes < this.#linkBytes + sizeBytes;
    this.#linkBytes += sizeBytes;
    return sizeBytes / bytesPerMs + (stalls ? stallMs : 0);
  }

  async #fetch(): Promise<void> {
    const { usesSession, partitionMaxBytes, limits } = this.own;
    const session = this.#session;
    const positions = [...this.#positions];
    const partitions = positions
      .map((fetchOffset, partition) => ({ partition, fetchOffset, partitionMaxBytes }))
      .filter(({ partition, fetchOffset }) => session.positions[partition] !== fetchOffset);
    const sessionEpoch = usesSession ? session.epoch : -1;
    const topics = [{ topic: TOPIC, partitions }];
    const response = await this.#channel.send(FETCH, { ...limits, sessionId: session.id, sessionEpoch, topics });
    if (response === undefined) return void this.#disconnects++;
    if (usesSession) this.#session = { id: response.sessionId, epoch: session.epoch + 1, positions };
    this.#take(response);
    // The order of the partitions is free, and a response's bytes arrive at the speed of the link.
    const surplusBytes = this.#sizeBytes - this.#historyBytes;
    if (surplusBytes >= 0 && this.#catchUpMs === Infinity)
      this.#catchUpMs = Date.now() - this.#startedMs - surplusBytes / this.own.bytesPerMs;
  }

  #take({ errorCode, responses }: FetchResponse): void {
    const fetched = responses.flatMap(({ partitions }) => partitions);
    const error = errorCode || fetched.find((each) => each.errorCode !== KafkaError.NONE)?.errorCode;
    if (error) this.world.violation("fetch-error", `a fetch has failed with the error code ${error}`);
    for (const { partitionIndex, records } of fetched) {
      for (const { header } of batchesOf(records ?? new Uint8Array(0))) {
        const offset = this.#positions[partitionIndex]!++;
        if (header.baseOffset !== offset)
          this.world.violation("other-bytes", `offset ${header.baseOffset} has arrived instead of ${offset}`);
        this.batches++;
        this.#sizeBytes += header.sizeBytes;
        if (offset >= this.plan.history.batches)
          this.#delaysMs.push(Date.now() - Math.max(header.maxTimestamp, this.#startedMs));
      }
    }
  }
}
