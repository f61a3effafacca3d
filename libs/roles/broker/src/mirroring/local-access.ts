// How a mirrored partition, the copy of a partition in another cluster, differs for this cluster's own clients and replicas.
// Its topic is read-only in the states `copying` and `saving`; in the latter, a failback saves the records that the new source
// lacks. In the state `sealing`, this cluster is taking the topic over, and a partition is writable once its leader has
// written the seal that ends the source's records. An `owned` topic is an ordinary one.
import { KafkaError } from "@moldau/base";
import { isReadOnly, mirrorsOf } from "@moldau/metadata";
import type { EpochEnd } from "@moldau/partition";
import { type BatchHeader, isControl } from "@moldau/record-batch";
import type { BrokerCore } from "../broker-core";
import type { HostedPartition, Refusal } from "../partitions/hosted-partition";
import type { TopicSettings } from "../partitions/topic-settings";
import { ownSeal } from "./mirrored-partition";

/**
 * The outcome of a local append that must not be written; undefined if it may be. `metadataOffset` is the offset of the caller's
 * metadata.
 */
export function localAppendOutcome(
  { observer: { image } }: BrokerCore,
  hosted: HostedPartition,
  { header, metadataOffset = -1 }: { header: BatchHeader; metadataOffset?: number | undefined },
): Refusal | undefined {
  const { state, mirror: name } = hosted.mirror!.topic;
  const retry = { error: KafkaError.NOT_LEADER_OR_FOLLOWER, message: `mirror ${name} is changing its phase` };
  if (state === "owned") return undefined;
  if (state === "sealing") return ownSeal(hosted) ? undefined : retry;
  if (isControl(header.attributes)) {
    // A coordinator repeats a marker until it succeeds. Only a transaction from before a failback has records here.
    const isOpen = hosted.replica.producers.openTransactions().some((each) => each.producerId === header.producerId);
    return state === "saving" && isOpen ? undefined : { error: KafkaError.NONE, message: "" };
  }
  const isMirroring = state === "saving" || mirrorsOf(image).get(name)?.phase === "mirroring";
  if (!isMirroring || image.offset < metadataOffset) return retry;
  return {
    error: KafkaError.POLICY_VIOLATION,
    message: `Topic ${hosted.topic} is a read-only copy of mirror ${name}. Write to its source, or run moldau mirror cutover ${name}.`,
  };
}

/**
 * See LeaderEpochs.endOffsetFor. A mirror's log lacks its leaders' own epochs, and may lack the source's latest ones, so
 * an epoch above all of its epochs ends where the log ends.
 */
export function endOfEpochIn({ log, mirror }: HostedPartition, epoch: number): EpochEnd {
  const end = log.endOffsetForEpoch(epoch);
  if (end.endOffset >= 0 || epoch < 0 || !isReadOnly(mirror?.topic)) return end;
  return { epoch: log.leaderEpochs.latest()?.epoch ?? epoch, endOffset: log.logEndOffset };
}

/** Whether a consumer's offset beyond the log may still be copied. OFFSET_OUT_OF_RANGE would reset its position. */
export function isStillToCopy({ clock }: BrokerCore, { mirror, replica }: HostedPartition, offset: number): boolean {
  if (mirror?.topic.state !== "copying" || offset < replica.logEndOffset) return false;
  const nowMs = clock.monotonicMs();
  return !replica.isLeader || mirror.watch(nowMs).mayReach(offset, nowMs);
}

const UNLIMITED = { retentionMs: -1, retentionBytes: -1 };
const unlimited = new WeakMap<TopicSettings, TopicSettings>();

/** A mirrored topic follows the source's log start offset, so that it keeps its records while the source is lost. */
export function withoutRetention(settings: TopicSettings): TopicSettings {
  const { log, tier } = settings;
  if (!unlimited.has(settings))
    unlimited.set(settings, { ...settings, log: { ...log, ...UNLIMITED }, tier: { ...tier, total: UNLIMITED } });
  return unlimited.get(settings)!;
}
