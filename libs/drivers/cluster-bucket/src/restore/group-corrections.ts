// The records that make a partition of `__consumer_offsets` agree with the restored partitions.
import { type EncodedRecord, type GroupRecord, groupRecords } from "@moldau/protocol";
import type { Commit } from "@moldau/restore";
import type { LoggedRecord } from "./committed-records";

/** A group's offset that was beyond the restored end of its partition, and was lowered to that end. */
export interface CutOffset {
  readonly group: string;
  readonly topic: string;
  readonly partition: number;
  readonly from: number;
  readonly to: number;
}

export interface Corrections {
  /** The committed offsets in the log. Share groups have none. */
  readonly commits?: readonly Commit[];
  readonly records: readonly EncodedRecord[];
  readonly cutOffsets: readonly CutOffset[];
  /** All groups that have a position in the log. */
  readonly groups: ReadonlySet<string>;
}

/** The version of OffsetCommitValue and of GroupMetadataValue that Kafka 4.0 writes. */
const VALUE_VERSION = 3;

/** Returns undefined for a partition that the restored cluster does not have. */
type EndOffsetOf = (topic: string, partition: number) => number | undefined;

/** The records of a member in a consumer, share or streams group, in the order in which a coordinator deletes them. */
const MEMBER_RECORDS = [/CurrentMemberAssignment$/, /TargetAssignmentMember$/, /MemberMetadata$/];

/**
 * Cuts committed offsets to the ends of their partitions, and removes all members. A member that stayed would delay the first
 * rebalance by its session timeout, or would continue at a position after the end.
 */
export async function groupCorrections(
  log: AsyncIterable<readonly LoggedRecord[]>,
  { endOffsetOf, nowMs }: { endOffsetOf: EndOffsetOf; nowMs: number },
): Promise<Corrections> {
  const records: EncodedRecord[] = [];
  const cutOffsets: CutOffset[] = [];
  const commits: Commit[] = [];
  const groups = new Set<string>();
  const members = MEMBER_RECORDS.map((): EncodedRecord[] => []);
  for (const { key, value } of await latestRecords(log)) {
    const decoded: GroupRecord | null = value && groupRecords.read(key, value);
    if (!decoded?.value) continue;
    if (decoded.name === "OffsetCommit" || decoded.name === "LegacyOffsetCommit") {
      const { offset, metadata, commitTimestamp } = decoded.value;
      const end = endOffsetOf(decoded.key.topic, decoded.key.partition);
      groups.add(decoded.key.group);
      if (end !== undefined && offset >= 0)
        commits.push({ offset: Number(offset), metadata, commitTimestamp, ...decoded.key });
      if (end === undefined) records.push({ key, value: null });
      else if (offset > end) {
        // The new record omits the leader epoch, which would make the consumer detect a truncation.
        records.push(
          groupRecords.write("OffsetCommit", decoded.key, { offset: end, metadata, commitTimestamp }, VALUE_VERSION),
        );
        cutOffsets.push({ ...decoded.key, from: Number(offset), to: end });
      }
    } else if (decoded.name === "GroupMetadata" && decoded.value.members.length > 0) {
      const { protocolType, generation } = decoded.value;
      const empty = { protocolType, generation: generation + 1, protocol: null, leader: null, members: [] };
      records.push(
        groupRecords.write("GroupMetadata", decoded.key, { ...empty, currentStateTimestamp: nowMs }, VALUE_VERSION),
      );
    } else {
      // Records that belong to no member stay as they are.
      const kind = MEMBER_RECORDS.findIndex((pattern) => pattern.test(decoded.name));
      members[kind]?.push({ key, value: null });
    }
  }
  return { records: records.concat(...members), cutOffsets, groups, commits };
}

async function latestRecords(log: AsyncIterable<readonly LoggedRecord[]>): Promise<Iterable<LoggedRecord>> {
  const latest = new Map<string, LoggedRecord>();
  for await (const records of log) {
    for (const each of records) {
      const key = Buffer.from(each.key);
      // Types 0 and 1 are two versions of the key of a committed offset, with the same fields.
      if (key.readInt16BE() === 0) key.writeInt16BE(1);
      const id = key.toString("latin1");
      if (each.offset > (latest.get(id)?.offset ?? -1)) latest.set(id, each);
    }
  }
  return latest.values();
}
