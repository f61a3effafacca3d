// Finds the message that a record's path names. The two ways to count differ only after a declared map entry.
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
  const usual = find(file, path, "with-map-entries");
  if (usual === undefined) return messageAt(file, path, "without-map-entries");
  const other = find(file, path, "without-map-entries");
  if (other === undefined || other === usual || !fits(other, payload)) return usual;
  const doubt =
    `the record is a ${other.typeName} if Moldau 0.2 wrote it, and otherwise a ${usual.typeName}; ` +
    'read it with the option messageIndexes: "without-map-entries" or "with-map-entries", respectively';
  if (!fits(usual, payload) || reader?.name === other.typeName) throw new CodecError("data", doubt);
  if (onAmbiguous !== undefined && !reportedAsAmbiguous.has(usual)) {
    reportedAsAmbiguous.add(usual);
    onAmbiguous(`a record was read as a ${usual.typeName}, but ${doubt}`);
  }
  return usual;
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

function fits(message: DescMessage, payload: Uint8Array): boolean {
  try {
    checkMessage(message, payload);
    return !fromBinary(message, payload).$unknown?.length;
  } catch {
    return false;
  }
}
