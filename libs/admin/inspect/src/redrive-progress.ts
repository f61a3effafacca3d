// Stores how far a redrive has sent the dead letters of a topic back. The positions are the committed offsets of a consumer
// group without members: one group for the whole topic, and one for each share group whose letters were sent back alone.
//
// The offset's metadata is `TOPIC_ID {"clusterId":…,"run":…,"sending":…,"sent":…}`. `run` is set while a run works on the partition,
// `sending` describes the records that it is about to send, and `sent` lists the letters after the position that were sent back alone.
import { randomUUID } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import type { Admin, TopicDescription } from "@moldau/client";
import {
  decodeOffsets,
  encodeOffsets,
  readRedriveNote,
  REDRIVE_GROUP_PREFIX,
  REDRIVE_SENT_MAX,
} from "@moldau/extensions";
import { partitionName } from "@moldau/health";
import { sleep } from "@moldau/timers";

/** A run that has stored nothing for this long counts as killed. Its last requests have also arrived by then. */
const SETTLE_MS = 2_000;
/** The limit of `sent`, which leaves room for `sending` in the metadata. */
const SENT_LENGTH_MAX = 1_800;

/** The run has stopped at a letter, where the next run continues. */
export class RedriveError extends Error {
  override name = "RedriveError";
}

/** The range of dead letters that a run is about to send. After an interruption, any of them may have been sent. */
export interface Sending {
  readonly start: number;
  /** Exclusive. */
  readonly end: number;
  /** Records of at least this size may lack the redrive header, because they would not fit into their topic with it. Unit: bytes. */
  readonly unmarkedBytesMin?: number | undefined;
  /** The end offsets of the target partitions before the first record was sent. */
  readonly targets: readonly [topic: string, partition: number, offset: number][];
}

export interface Progress {
  readonly offset: number;
  readonly run?: string | undefined;
  readonly sending?: Sending | undefined;
  /** The letters from `offset` on that have been sent back. */
  readonly sent: ReadonlySet<number>;
}

export function canStore(sent: ReadonlySet<number>): boolean {
  return sent.size <= REDRIVE_SENT_MAX && encodeOffsets(sent).length <= SENT_LENGTH_MAX;
}

/** Topic names have no colon, so the ids are unambiguous. */
function progressGroupId(topic: string, shareGroupId?: string): string {
  return `${REDRIVE_GROUP_PREFIX}${topic}${shareGroupId === undefined ? "" : `:${shareGroupId}`}`;
}

/**
 * The progress by partition. Offsets of an earlier topic with this name are ignored. A mirror's copy of the topic has another id, but
 * the same offsets.
 */
export async function readProgress(
  admin: Admin,
  { name, topicId, formerTopicIds = [] }: TopicDescription,
  shareGroupId?: string,
): Promise<Map<number, Progress>> {
  const progress = new Map<number, Progress>();
  for (const { topic, partition, offset, metadata } of await admin.committedOffsets(
    progressGroupId(name, shareGroupId),
  )) {
    if (topic !== name) continue;
    const { topicId: id, note } = readRedriveNote(metadata);
    const { clusterId, sent = "", ...rest } = note;
    const isCopied = async () => clusterId !== undefined && clusterId !== (await admin.describeCluster()).clusterId;
    if (["", topicId, ...formerTopicIds].includes(id) || (await isCopied()))
      progress.set(partition, { ...rest, offset, sent: decodeOffsets(sent) });
  }
  return progress;
}

/**
 * A run's exclusive claim on one partition, stored as the run's id in the offset's metadata. A run that finds another id there
 * stops.
 */
export class Claim {
  readonly #run = randomUUID();
  #clusterId: string | undefined;

  constructor(
    private readonly admin: Admin,
    private readonly at: { topic: TopicDescription; partition: number; shareGroupId: string | undefined },
  ) {}

  /** Returns where to continue, which is at least `start`. */
  async take(start: number): Promise<Progress> {
    const found = await this.#read();
    if (found?.run !== undefined) {
      await sleep(SETTLE_MS);
      if (!isDeepStrictEqual(await this.#read(), found)) throw this.#contested();
    }
    const progress = { sent: new Set<number>(), ...found, offset: Math.max(start, found?.offset ?? 0), run: this.#run };
    await this.#write(progress);
    return progress;
  }

  /** `isLast` also ends the claim. */
  async store(progress: Progress, { isLast = false }: { isLast?: boolean } = {}): Promise<void> {
    if ((await this.#read())?.run !== this.#run) throw this.#contested();
    await this.#write({ ...progress, run: isLast ? undefined : this.#run });
  }

  async #read(): Promise<Progress | undefined> {
    const { topic, partition, shareGroupId } = this.at;
    return (await readProgress(this.admin, topic, shareGroupId)).get(partition);
  }

  async #write({ offset, run, sending, sent }: Progress): Promise<void> {
    const { topic, partition, shareGroupId } = this.at;
    const clusterId = (this.#clusterId ??= (await this.admin.describeCluster()).clusterId);
    const later = encodeOffsets(sent.values().filter((each) => each >= offset));
    const metadata = `${topic.topicId} ${JSON.stringify({ clusterId, run, sending, sent: later || undefined })}`;
    const position = { topic: topic.name, partition, offset, metadata };
    return this.admin.commitOffsets(progressGroupId(topic.name, shareGroupId), [position]);
  }

  #contested(): RedriveError {
    return new RedriveError(`another redrive of ${this.at.topic.name} is running; try again when it has ended`);
  }
}

export interface PendingRange {
  partition: number;
  start: number;
  /** Exclusive. */
  end: number;
}

/** The part of each partition after its position, up to its current end. `sent` has the letters in it that were sent back alone. */
export async function pendingRanges(
  admin: Admin,
  topic: TopicDescription,
  shareGroupId?: string,
): Promise<(PendingRange & { sent: ReadonlySet<number> })[]> {
  const partitions = topic.partitions.map(({ partition }) => ({ topic: topic.name, partition }));
  const [starts, ends, ofTopic, ofGroup] = await Promise.all([
    admin.listOffsets(partitions, "earliest"),
    admin.listOffsets(partitions, "latest", { isolation: "read_committed" }),
    readProgress(admin, topic),
    shareGroupId === undefined ? undefined : readProgress(admin, topic, shareGroupId),
  ]);
  return partitions.map((at) => {
    const { partition } = at;
    const end = ends.get(partitionName(at)) ?? 0;
    const start = Math.max(
      starts.get(partitionName(at)) ?? 0,
      ofTopic.get(partition)?.offset ?? 0,
      ofGroup?.get(partition)?.offset ?? 0,
    );
    const sent = [ofTopic, ofGroup].flatMap((progress) => [...(progress?.get(partition)?.sent ?? [])]);
    return {
      partition,
      start: Math.min(start, end),
      end,
      sent: new Set(sent.filter((each) => each >= start && each < end)),
    };
  });
}
