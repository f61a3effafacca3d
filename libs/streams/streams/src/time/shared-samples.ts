// The requests behind a sample of upstream progress. The topologies of a runtime share them: with dozens of waiting
// topologies, separate samples would take the CPU time from the tasks for which they wait.
import { setTimeout as delay } from "node:timers/promises";
import type { Admin, CommittedOffset, TopicPartitionName } from "@moldau/client";
import { within } from "@moldau/timers";
import { nameOf } from "../reading/offset-lookup";
import { describeExisting, type Topics } from "../topics/prepare-topics";

/** A shared round is followed by a pause of this many times its duration, in which further topologies gather. */
const PAUSE_PER_ROUND = 3;
const PAUSE_MS_MAX = 1000;
/** After this time, each topology repeats its own requests, so that another topology's unavailable partition does not block it. */
const SHARED_MS_MAX = 5000;

interface SampleRequest {
  /** The partitions whose committed offsets are needed, by application id. */
  readonly groups: readonly (readonly [id: string, partitions: readonly TopicPartitionName[]])[];
  /** The partitions whose ends and topics are needed. */
  readonly partitions: readonly TopicPartitionName[];
}

/** The responses, in the order in which they were requested. They may also cover the requests of other topologies. */
interface RawSample {
  readonly offsets: ReadonlyMap<string, readonly CommittedOffset[]>;
  readonly atMs: number;
  readonly ends: ReadonlyMap<string, number>;
  readonly topics: Topics;
}

export class SharedSamples {
  private gathering:
    | { readonly requests: SampleRequest[]; readonly result: Promise<RawSample | undefined> }
    | undefined;
  /** Resolves when the next round may begin. */
  private ready: Promise<unknown> = Promise.resolve();

  constructor(private readonly admin: Admin) {}

  /** The result comes from requests that are sent after the call. */
  async take(request: SampleRequest): Promise<RawSample> {
    const { requests, result } = (this.gathering ??= this.gather());
    requests.push(request);
    return (await result) ?? this.request([request]);
  }

  private gather() {
    const requests: SampleRequest[] = [];
    let startedMs = 0;
    const result = this.ready.then(() => {
      this.gathering = undefined;
      startedMs = performance.now();
      const sample = this.request(requests).catch(() => undefined);
      return within(SHARED_MS_MAX, sample, undefined);
    });
    this.ready = result.then(() => {
      if (requests.length === 1 && this.gathering === undefined) return undefined;
      const pauseMs = Math.min(PAUSE_MS_MAX, Math.round(PAUSE_PER_ROUND * (performance.now() - startedMs)));
      return delay(pauseMs, undefined, { ref: false });
    });
    return { requests, result };
  }

  private async request(requests: readonly SampleRequest[]): Promise<RawSample> {
    const { admin } = this;
    const groups = new Map<string, TopicPartitionName[]>();
    for (const [id, partitions] of requests.flatMap((each) => each.groups))
      groups.set(id, distinct([...(groups.get(id) ?? []), ...partitions]));
    const offsets = await Promise.all(
      [...groups].map(async ([id, partitions]) => [id, await admin.committedOffsets(id, { partitions })] as const),
    );
    const atMs = performance.now();
    const partitions = distinct(requests.flatMap((each) => each.partitions));
    // High watermarks, because records that an open transaction hides are still to come.
    const ends = await admin.listOffsets(partitions, "latest");
    const topics = await describeExisting(
      admin,
      partitions.map(({ topic }) => topic),
    );
    return { offsets: new Map(offsets), atMs, ends, topics };
  }
}

function distinct(partitions: readonly TopicPartitionName[]): TopicPartitionName[] {
  return [...new Map(partitions.map((at) => [nameOf(at), at])).values()];
}
