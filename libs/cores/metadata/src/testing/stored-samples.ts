// One change of each stored document of release 0.5, and what is read afterwards. It uses only functions that the release has.
import { createHash } from "node:crypto";
import * as metadata from "../index";

type Image = metadata.MetadataImage;
type Step = [
  change: (image: Image) => metadata.MetadataRecord | metadata.MetadataRecord[],
  read: (image: Image) => unknown,
];

const topicId = "AAAAAAAAAAAAAAAAAAAAZw";
const partition = { topicId, partition: 3 };
const copy = { name: "east", aclId: topicId };
const workload = { kind: "query", name: "totals", service: "sql" } as const;
/** The table does not interpret JSON documents, so one value stands for most of them. */
const sample = { text: "é😀\n", list: [1, null], absent: undefined } as never;
/** Several parts, one of which would end within a surrogate pair. */
const longSample = { text: "😀".repeat(2_000) } as never;
const retained = {
  id: topicId,
  name: "orders",
  deletedMs: 1_700_000_000_000,
  retentionMs: 60_000,
  leaderEpoch: 4,
  replicas: [[1, 2], [2]],
  leaders: [1, -1],
  configs: new Map([["retention.ms", "5"]]),
};

const steps: Step[] = [
  [() => metadata.bucketClaimRecords({ generation: 2, id: "claim" }), metadata.bucketClaimOf],
  [() => metadata.bucketLocationRecord("s3://bucket/a"), metadata.bucketLocationOf],
  [() => metadata.restoringRecord(true), metadata.isRestoring],
  [() => metadata.restoringRecord(false), metadata.isRestoring],
  [metadata.readOnlyRestoreRecord, (image) => metadata.overlayMismatch(image, { hasOverlay: true })],
  [(image) => metadata.bucketTermRecord(image, "first"), metadata.bucketTermOf],
  [(image) => metadata.bucketTermRecord(image, "second"), metadata.bucketTermOf],
  [() => metadata.outdatedAtRecord(0), metadata.outdatedAtOf],
  [() => metadata.retainTopicRecords(retained), metadata.retainedTopicsOf],
  [(image) => metadata.releaseTopicRecords(image, topicId), metadata.retainedTopicsOf],
  [() => metadata.ownMoveRecord(metadata.partitionKey(partition), sample), metadata.ownMovesOf],
  [() => metadata.ownMoveRecord(metadata.partitionKey(partition), null), metadata.ownMovesOf],
  [() => metadata.cordonRecord(1, true), metadata.cordonedBrokers],
  [() => metadata.decommissionedRecord({ nodeId: 1, logDirs: ["a", "b"] } as never), metadata.cordonedBrokers],
  [(image) => metadata.newAbsenceRecord(image, 1), () => null],
  [(image) => metadata.newAbsenceRecord(image, 1), () => null],
  [
    (image) => metadata.demotionRecords(image, 1, { fullLogDirs: ["a"], partitions: ["b:0"] }),
    (image) => metadata.hasDemotions(image, 1),
  ],
  [(image) => metadata.demotionRecords(image, 1, undefined), (image) => metadata.hasDemotions(image, 1)],
  [() => metadata.aclPolicyRecord({ superUsers: ["User:a"], opensUncovered: false }), metadata.storedAclPolicy],
  [(image) => metadata.clientPlanRecords(image, "edge", sample), (image) => metadata.clientPlanOf(image, "edge")],
  [() => metadata.mirrorRecord("east", sample), metadata.mirrorsOf],
  [
    (image) => metadata.mirrorSourceRecords(image, "east", longSample),
    (image) => metadata.mirrorSourceOf(image, "east"),
  ],
  [(image) => metadata.mirrorSourceRecords(image, "east", sample), (image) => metadata.mirrorSourceOf(image, "east")],
  [
    (image) => metadata.mirrorNotesRecords(image, { name: "east", task: "acls", notes: [sample] }),
    (image) => metadata.mirrorNotesOf(image, "east", "acls"),
  ],
  [(image) => metadata.mirrorReviewRecords(image, "east", sample), (image) => metadata.mirrorReviewOf(image, "east")],
  [() => metadata.firstOwnProducerIdRecord(2 ** 51), metadata.firstOwnProducerId],
  [() => metadata.mirroredTopicRecord(topicId, sample), (image) => metadata.mirroredTopicOf(image, topicId)],
  [
    (image) => metadata.copiedConfigsRecords(image, topicId, { a: "b" }),
    (image) => metadata.copiedConfigsOf(image, topicId),
  ],
  [() => metadata.mirrorStopRecord(partition, sample), (image) => metadata.mirrorStopOf(image, partition)],
  [() => metadata.handoverRecord(partition, sample), (image) => metadata.handoverOf(image, partition)],
  [() => metadata.formerIdsRecord(topicId, ["a"]), (image) => metadata.formerIdsOf(image, topicId)],
  [(image) => metadata.forgetMirroredTopic(image, topicId), (image) => metadata.mirroredTopicOf(image, topicId)],
  [
    () => metadata.mirroredGroupRecord({ name: "east", groupId: "billing" }, { mirror: "east" } as never),
    (image) => metadata.groupsOfMirror(image, "east"),
  ],
  [() => metadata.mirroredAclRecord(copy, sample), (image) => metadata.copiedAclOf(image, copy)],
  [
    () => metadata.mirroredAclRecord(copy, { resourceName: "n".repeat(10_000) } as never),
    (image) => [metadata.aclsOfMirror(image, "east"), metadata.copiedAclOf(image, copy)],
  ],
  [(image) => metadata.storeWorkload(image, workload, sample), metadata.workloadsOf],
  [(image) => metadata.storeWorkload(image, workload, undefined), (image) => metadata.workloadOf(image, workload)],
];

/** The bytes of each record as Latin-1, and each result. A digest replaces a long line. */
export function storedSamples(): string[] {
  let image = metadata.emptyImage();
  const lines = steps.flatMap(([change, read], offset) => {
    const written = [change(image)].flat().map(metadata.writeMetadataRecord);
    image = metadata.applyRecords(image, written.map(metadata.readMetadataRecord), { offset, epoch: 1 }).image;
    const result = JSON.stringify(read(image) ?? null, (_, value: unknown) =>
      value instanceof Map ? [...value] : value,
    );
    return [
      ...written.map((bytes) => `write ${JSON.stringify(Buffer.from(bytes).toString("latin1"))}`),
      `read ${result}`,
    ];
  });
  return lines.map((line) => (line.length > 1_000 ? createHash("sha256").update(line).digest("hex") : line));
}
