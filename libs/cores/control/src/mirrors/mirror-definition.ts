/**
 * Creates, updates and deletes the definition of a mirror, which copies topics from a source cluster into this one. Its copies
 * are read-only until a promotion or failover takes them over.
 */
import {
  aclsOfMirror,
  firstOwnProducerId,
  firstOwnProducerIdRecord,
  groupsOfMirror,
  isReadOnly,
  type MetadataRecord,
  type Mirror,
  type MirrorCommand,
  mirrorCreationError,
  mirroredAclRecord,
  mirroredGroupRecord,
  mirrorRecord,
  mirrorsOf,
  mirrorSourceRecords,
  record,
  storedDocuments,
  topicsOfMirror,
} from "@moldau/metadata";
import { type MirrorContext, type MirrorOutcome, rejected } from "./mirror-decision";
import { removeTopicRecords } from "./mirrored-topics";

type Command<K> = Extract<MirrorCommand, { kind: K }>;

/** Creates a mirror. If it exists already and the request is acceptable, only its connection to the source is updated. */
export function createMirror(context: MirrorContext, name: string, command: Command<"create">): MirrorOutcome {
  const { image, newUuid, nowMs } = context;
  const { source, sourceClusterId, options, isFailback } = command;
  const error = mirrorCreationError(image, { name, sourceClusterId, options, isFailback });
  if (error !== undefined) return rejected(error.message, error.code);
  const existing = mirrorsOf(image).get(name);
  if (existing !== undefined) return updateMirror(context, existing, { kind: "update", source });
  const mirror: Mirror = {
    name,
    connectionId: newUuid(),
    bootstrap: source.bootstrap,
    sourceClusterId,
    options,
    phase: "mirroring",
    isPaused: false,
    isFailback,
    createdMs: nowMs,
  };
  return [...ownProducerIdRecords(context), ...mirrorSourceRecords(image, name, source), mirrorRecord(name, mirror)];
}

/**
 * Every cluster counts producer ids from 0. A partition would take a new producer's batches for duplicates of a
 * mirrored producer's, so the first mirror moves this cluster's ids to a random place between 2^40 and 2^52.
 */
function ownProducerIdRecords({ image, random }: MirrorContext): MetadataRecord[] {
  if (firstOwnProducerId(image) > 0) return [];
  const lowest = Math.max(2 ** 40, image.producerIds.nextProducerId);
  const bits = () => Math.floor(random.next() * 2 ** 26);
  const first = lowest + ((bits() * 2 ** 26 + bits()) % Math.max(1, 2 ** 52 - lowest));
  return [
    firstOwnProducerIdRecord(first),
    record("ProducerIdsRecord", { brokerId: -1, brokerEpoch: -1, nextProducerId: first }),
  ];
}

export function updateMirror(context: MirrorContext, mirror: Mirror, command: Command<"update">): MirrorOutcome {
  const { source } = command;
  const options = { ...mirror.options, ...command.options };
  if (options.schemaTopic !== mirror.options.schemaTopic && mirror.options.schemaTopic !== null) {
    const { schemaTopic } = mirror.options;
    const topics = topicsOfMirror(context.image, mirror.name);
    if (topics.some(({ topic, mirrored }) => topic.name === schemaTopic && isReadOnly(mirrored))) {
      return rejected(
        `The schemas are being copied. End that first with moldau mirror failover ${mirror.name} --topic ${schemaTopic}.`,
      );
    }
  }
  // There are source records only if the connection settings have changed. The mirror then gets a new connection id.
  const sourceRecords = source === undefined ? [] : mirrorSourceRecords(context.image, mirror.name, source);
  const connection = source &&
    sourceRecords.length > 0 && { bootstrap: source.bootstrap, connectionId: context.newUuid() };
  return [...sourceRecords, mirrorRecord(mirror.name, { ...mirror, options, ...connection })];
}

/** Deletes a mirror. Its ACLs and the offsets of its groups stay, and belong to this cluster from now on. */
export function deleteMirror(context: MirrorContext, mirror: Mirror, command: Command<"delete">): MirrorOutcome {
  const { image } = context;
  const { name } = mirror;
  const topics = topicsOfMirror(image, name);
  // A topic is sealing while its partitions change from read-only copies to writable ones.
  if (topics.some(({ mirrored }) => mirrored.state === "sealing")) {
    return rejected("Some partitions have not completed the takeover. Start their brokers, and try again.");
  }
  const copies = topics.filter(({ mirrored }) => isReadOnly(mirrored));
  if (copies.length > 0 && !command.deletesTopics) {
    return rejected(
      `The mirror still has topics. To keep them, run moldau mirror failover ${name} first; to delete them, add --delete-topics.`,
    );
  }
  if (copies.length > 0 && mirror.phase !== "mirroring") {
    return rejected(`Applications may be writing to the topics. Run moldau mirror cutover ${name} --cancel first.`);
  }
  if (copies.some(({ mirrored }) => mirrored.state === "saving")) {
    return rejected("Records that only this cluster has are still being saved. Wait for that, or run a failover.");
  }
  return [
    ...topics.flatMap(({ topic, mirrored }) =>
      isReadOnly(mirrored)
        ? removeTopicRecords(context, topic.id)
        : storedDocuments.mirroredTopic.removal(image, topic.id),
    ),
    ...[...groupsOfMirror(image, name).keys()].map((groupId) => mirroredGroupRecord({ name, groupId }, undefined)),
    ...aclsOfMirror(image, name).map((aclId) => mirroredAclRecord({ name, aclId }, undefined)),
    ...storedDocuments.mirroredTenancy.removal(image, name),
    ...storedDocuments.mirrorNotes.removal(image, name),
    ...storedDocuments.mirrorSource.removal(image, name),
    mirrorRecord(name, undefined),
  ];
}
