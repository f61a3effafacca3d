import { KafkaError } from "@moldau/base";
import { StorageError, type TimestampMatch } from "@moldau/segment-store";
import { epochAt, type Manifest, maxTimestampOf } from "@moldau/tiering";
import type { HostedPartition } from "../partitions/hosted-partition";
import type { RemoteLog } from "./remote-log";

export interface FoundOffset {
  readonly offset: number;
  readonly leaderEpoch?: number | undefined;
}

/** ListOffsets for a tiered partition. Each call throws a StorageError if it needs the store and the store fails. */
export class RemoteOffsets {
  readonly #hosted: HostedPartition;

  constructor(hosted: HostedPartition) {
    this.#hosted = hosted;
  }

  async earliest(): Promise<FoundOffset> {
    // Without deleted local segments, the response does not depend on the store.
    if (this.#hosted.log.logStartOffset > 0) await this.#remote().loadManifest();
    return this.#at(this.#hosted.logStartOffset);
  }

  /** Source: KIP-1005. */
  async latestTiered(): Promise<FoundOffset | undefined> {
    const { logStartOffset, endOffset } = await this.#remote().loadManifest();
    return endOffset > logStartOffset ? this.#at(endOffset - 1) : undefined;
  }

  /** Source: KIP-1023. */
  async earliestPendingUpload(): Promise<FoundOffset> {
    const { endOffset } = await this.#remote().loadManifest();
    return this.#at(Math.max(endOffset, this.#hosted.logStartOffset));
  }

  async offsetForTimestamp(timestamp: number): Promise<TimestampMatch | undefined> {
    for (;;) {
      const localStartOffset = this.#hosted.log.logStartOffset;
      const remote = localStartOffset > 0 && (await this.#remote().offsetForTimestamp(timestamp, localStartOffset));
      const found = remote || (await this.#hosted.log.offsetForTimestamp(timestamp));
      // Neither search has covered the segments that local retention deleted meanwhile.
      if (remote || this.#hosted.log.logStartOffset === localStartOffset)
        return this.#earliestMatch(timestamp, found, localStartOffset);
    }
  }

  /**
   * The bucket's indexes lack the records of batches whose headers understate their timestamps (`understatesTimestamp`). So the
   * search continues backward from their result, until a chunk has an older record before its match.
   */
  async #earliestMatch(
    timestamp: number,
    indexed: TimestampMatch | undefined,
    localStartOffset: number,
  ): Promise<TimestampMatch | undefined> {
    for (let found = indexed; ;) {
      const offset = found?.offset ?? this.#hosted.log.logEndOffset;
      const earlier = offset > 0 && offset <= localStartOffset && (await this.#remote().matchBefore(timestamp, offset));
      if (!earlier) return found;
      found = earlier;
    }
  }

  async maxTimestampOffset(): Promise<TimestampMatch | undefined> {
    const local = await this.#hosted.log.maxTimestampOffset();
    if (this.#hosted.log.logStartOffset === 0) return local;
    const timestamp = remoteMaxTimestamp(await this.#remote().loadManifest());
    if (timestamp < Math.max(0, local?.timestamp ?? 0)) return local;
    return (await this.offsetForTimestamp(timestamp)) ?? local;
  }

  #at(offset: number): FoundOffset {
    const { log, remote } = this.#hosted;
    const manifest = offset < log.logStartOffset ? remote?.manifest : undefined;
    return { offset, leaderEpoch: manifest ? epochAt(manifest, offset) : log.epochForOffset(offset) };
  }

  #remote(): RemoteLog {
    const { remote, name } = this.#hosted;
    if (!remote) throw new StorageError(KafkaError.NOT_LEADER_OR_FOLLOWER, name, "the leadership has changed");
    return remote;
  }
}

function remoteMaxTimestamp({ pages, segments }: Manifest): number {
  return Math.max(maxTimestampOf(pages), maxTimestampOf(segments));
}
