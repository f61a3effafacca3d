// A Protobuf record names its message by a path of indexes, one for each level of nesting. A schema's text may declare the
// entry message of a map among its nested messages. Confluent's serializers count that entry ("with-map-entries"), but records
// that Moldau 0.2 wrote do not ("without-map-entries"). For messages after such an entry, the same path can therefore name two
// different messages.
import { type DescFile, type DescMessage, fromBinary } from "@bufbuild/protobuf";
import type { MessageHints, MessageIndexes } from "../codec";
import { CodecError } from "../codec-error";
import { checkMessage } from "./check-message";

const reportedAsAmbiguous = new WeakSet<DescMessage>();

export function messageAt(file: DescFile, path: readonly number[], counting: MessageIndexes): DescMessage {
  const message = find(file, path, counting);
  if (message) return message;
  throw new CodecError("data", `the schema has no message at the path [${path.join(", ")}]`);
}

/**
 * Finds the message that a record's indexes name. The record does not show whether its writer counted map entries.
 * Confluent's way applies, unless it names no message. The record is rejected if its fields or the reader's message point to
 * the other way. If it is valid in both ways, rejecting it would make the records of every other writer unreadable, so it is
 * only reported.
 */
export function messageOfRecord(
  file: DescFile,
  { path, payload }: { path: readonly number[]; payload: Uint8Array },
  { messageIndexes, reader, onAmbiguous }: MessageHints,
): DescMessage {
  if (messageIndexes || path.length === 1) return messageAt(file, path, messageIndexes ?? "with-map-entries");
  const withEntries = find(file, path, "with-map-entries");
  if (withEntries === undefined) return messageAt(file, path, "without-map-entries");
  const withoutEntries = find(file, path, "without-map-entries");
  if (withoutEntries === undefined || withoutEntries === withEntries || !fits(withoutEntries, payload))
    return withEntries;
  const doubt =
    `the record is a ${withoutEntries.typeName} if Moldau 0.2 wrote it, and otherwise a ${withEntries.typeName}; ` +
    'read it with the option messageIndexes: "without-map-entries" or "with-map-entries", respectively';
  if (!fits(withEntries, payload) || reader?.name === withoutEntries.typeName) throw new CodecError("data", doubt);
  if (onAmbiguous !== undefined && !reportedAsAmbiguous.has(withEntries)) {
    reportedAsAmbiguous.add(withEntries);
    onAmbiguous(`a record was read as a ${withEntries.typeName}, but ${doubt}`);
  }
  return withEntries;
}

function find(file: DescFile, path: readonly number[], counting: MessageIndexes): DescMessage | undefined {
  let message: DescMessage | undefined;
  for (const index of path) {
    const messages = message?.nestedMessages ?? file.messages;
    const proto = (message?.proto.nestedType ?? file.proto.messageType)[index];
    message = counting === "with-map-entries" ? messages.find((each) => each.proto === proto) : messages[index];
    if (message === undefined) break;
  }
  return message;
}

/** Whether the payload is a valid message of this type without unknown fields. */
function fits(message: DescMessage, payload: Uint8Array): boolean {
  try {
    checkMessage(message, payload);
    return !fromBinary(message, payload).$unknown?.length;
  } catch {
    return false;
  }
}
