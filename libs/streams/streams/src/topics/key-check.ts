// Keeps the tasks of a topology from joining misplaced keys. An instance reads only some partitions, and only from its offsets on,
// so while little is known about a joined topic, the tasks wait until the last records of all partitions have been compared.
import { setTimeout as delay } from "node:timers/promises";
import { KafkaError } from "@moldau/base";
import { KafkaClientError, type PartitionReaders, type TopicPartitionName } from "@moldau/client";
import { asError } from "../errors";
import { nameOf, type OffsetLookup } from "../reading/offset-lookup";
import type { KeyedRecord, KeyPlacement } from "./key-placement";

/** How many offsets at the end of a partition are read. */
const SAMPLE_OFFSETS = 200;
const SAMPLING_MS_MAX = 30_000;
const POLL_MS = 2;

interface Services {
  readonly offsets: OffsetLookup;
  readonly createReaders: () => PartitionReaders;
  readonly signal: AbortSignal;
  readonly wake: () => void;
}

export class KeyCheck {
  /** The partitions to sample, by name. */
  private readonly due = new Map<string, TopicPartitionName>();
  /** The offset after the last sample of each partition. */
  private readonly sampled = new Map<string, number>();
  private isSampling = false;
  private failure: Error | undefined;

  constructor(
    private readonly placement: KeyPlacement,
    private readonly services: Services,
  ) {}

  /** Takes the records of one partition before its task processes them. */
  inspect(records: readonly KeyedRecord[]): void {
    for (const at of this.placement.inspect(records) ?? []) this.due.set(nameOf(at), at);
  }

  /**
   * Returns whether the records that were inspected may be processed, and begins to find that out if necessary.
   * @throws StreamsRuntimeError if a key is misplaced, or the error of a failed sample, which the next call repeats
   */
  permitsProcessing(): boolean {
    const error = this.placement.error ?? this.failure;
    this.failure = undefined;
    if (error) throw error;
    if (!this.isSampling && this.due.size > 0) void this.sampleDue();
    return !this.isSampling;
  }

  private async sampleDue(): Promise<void> {
    const partitions = [...this.due.values()];
    this.due.clear();
    this.isSampling = true;
    try {
      await this.sample(partitions);
    } catch (error) {
      for (const at of partitions) this.due.set(nameOf(at), at);
      this.failure = asError(error);
    }
    this.isSampling = false;
    this.services.wake();
  }

  private async sample(partitions: readonly TopicPartitionName[]): Promise<void> {
    const { offsets, createReaders, signal } = this.services;
    const deadlineMs = performance.now() + SAMPLING_MS_MAX;
    const tails = await Promise.all(
      partitions.map(async (at) => {
        const [{ start }, end] = await Promise.all([offsets.range(at), offsets.lastStable(at)]);
        return { at, end, start: Math.max(start, end - SAMPLE_OFFSETS, this.sampled.get(nameOf(at)) ?? 0) };
      }),
    );
    const unread = tails.filter(({ start, end }) => start < end);
    if (unread.length === 0) return;
    const readers = createReaders();
    try {
      let open = unread.map(({ at, start, end }) => ({ at, end, reader: readers.open({ ...at, offset: start }) }));
      while (open.length > 0) {
        if (performance.now() > deadlineMs)
          throw new KafkaClientError(`the keys of ${nameOf(open[0]!.at)} cannot be read`, KafkaError.REQUEST_TIMED_OUT);
        await delay(POLL_MS, undefined, { signal });
        for (const { reader } of open) this.placement.inspect(reader.read(SAMPLE_OFFSETS));
        for (const { reader, end } of open) if (reader.position >= end) reader.close();
        open = open.filter(({ reader, end }) => reader.position < end);
      }
    } finally {
      await readers.close();
    }
    for (const { at, end } of unread) this.sampled.set(nameOf(at), end);
  }
}
