import type { CurrentAssignment, KeyValue, MemberMetadata } from "./streams-member";
import { type Tasks, taskRoles } from "./tasks";
import type { Topology } from "./topology";

/** The group's epoch, and the inputs of the assignment whose change raises it. */
export interface GroupEpoch {
  readonly epoch: number;
  readonly metadataHash: bigint;
  /** The topology's epoch if all of its topics exist with the right partition counts; otherwise -1. */
  readonly validatedTopologyEpoch: number;
  readonly assignmentConfigs: readonly KeyValue[];
}

interface OfGroup<Kind, Value> {
  readonly kind: Kind;
  readonly groupId: string;
  readonly value: Value | null;
}

interface OfMember<Kind, Value> extends OfGroup<Kind, Value> {
  readonly memberId: string;
}

/**
 * A record of `__consumer_offsets` for a streams group. A value of `null` is a tombstone.
 * Source: StreamsGroup*Key.json and StreamsGroup*Value.json of Kafka's group coordinator (record types 17 and 19 to 23).
 */
export type StreamsRecord =
  | OfGroup<"streams group", GroupEpoch>
  | OfGroup<"streams topology", Topology>
  | OfGroup<"streams target epoch", { readonly epoch: number; readonly timestampMs: number }>
  | OfMember<"streams member", MemberMetadata>
  | OfMember<"streams target", Tasks>
  | OfMember<"streams current", CurrentAssignment>;

export function isStreamsRecord<R extends { readonly kind: string }>(record: R): record is Extract<R, StreamsRecord> {
  return record.kind.startsWith("streams ");
}

/** Approximate bytes of a record in the log. Strings count one byte per character. */
export function sizeOfStreamsRecord(record: StreamsRecord): number {
  const key = 24 + record.groupId.length + ("memberId" in record ? record.memberId.length : 0);
  if (record.value === null) return key;
  switch (record.kind) {
    case "streams target epoch":
      return key + 16;
    case "streams group":
      return key + 24 + JSON.stringify(record.value.assignmentConfigs).length;
    case "streams topology":
    case "streams member":
      return key + JSON.stringify(record.value).length;
    case "streams target":
      return key + sizeOfTasks(record.value);
    case "streams current":
      return key + 16 + 2 * (sizeOfTasks(record.value.assigned) + sizeOfTasks(record.value.pendingRevocation));
  }
}

function sizeOfTasks(tasks: Tasks): number {
  let size = 4;
  for (const role of taskRoles) for (const task of tasks[role]) size += task.length + 2;
  return size;
}
