// Finds the topics that a classic `consumer` group subscribes to, by decoding its members' otherwise opaque metadata. The
// coordinator needs them because the offsets of subscribed topics must neither expire nor be deleted (KIP-496).

import { sameBytes } from "./classic/classic-member";

const CONSUMER = "consumer";

/** Limit for the different topic lists of a group; more than fits in a record with the default `max.message.bytes`. */
const READ_BYTES_MAX = 1_048_576;

export type SubscribedTopics = () => ReadonlySet<string> | undefined;

/** `subscribedTopics`, computed on demand: it is rarely needed, and a member may subscribe to a hundred thousand topics. */
export function lazySubscribedTopics(protocolType: string, metadataOfMembers: readonly Uint8Array[]): SubscribedTopics {
  let read: { readonly topics: ReadonlySet<string> | undefined } | undefined;
  return () => (read ??= { topics: subscribedTopics(protocolType, metadataOfMembers) }).topics;
}

/**
 * The topics that the members of a `consumer` group subscribe to, decoded from the part of ConsumerProtocolSubscription that all versions
 * have in common. Undefined if the group has another type, or if the metadata of a member are malformed or too long.
 * Source: ClassicGroup.computeSubscribedTopics.
 */
export function subscribedTopics(
  protocolType: string,
  metadataOfMembers: readonly Uint8Array[],
): ReadonlySet<string> | undefined {
  if (protocolType !== CONSUMER) return undefined;
  const topics = new Set<string>();
  let previousList: Uint8Array = new Uint8Array(0);
  let readBytes = 0;
  for (const metadata of metadataOfMembers) {
    const end = endOfTopics(metadata);
    if (end === undefined) return undefined;
    const list = metadata.subarray(TOPICS_FROM, end);
    // Usually all members subscribe to the same topics.
    if (sameBytes(list, previousList)) continue;
    previousList = list;
    readBytes += list.length;
    if (readBytes > READ_BYTES_MAX) return undefined;
    for (let at = 0; at < list.length;) {
      const length = ((list[at] as number) << 8) | (list[at + 1] as number);
      at += 2;
      topics.add(decodeUtf8(list.subarray(at, at + length)));
      at += length;
    }
  }
  return topics;
}

/** The position of the first topic name. The names, each with an int16 length, follow an int16 version and an int32 count. */
const TOPICS_FROM = 6;

/** The end of the topic list; undefined if the bytes are incomplete. */
function endOfTopics(bytes: Uint8Array): number | undefined {
  if (bytes.length < TOPICS_FROM) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const count = view.getInt32(2);
  if (count < 0) return undefined;
  let at = TOPICS_FROM;
  for (let i = 0; i < count; i++) {
    if (at + 2 > bytes.length) return undefined;
    const length = view.getInt16(at);
    at += 2 + length;
    if (length < 0 || at > bytes.length) return undefined;
  }
  return at;
}

/** Limit of arguments for one call of `String.fromCharCode`. */
const CHAR_CODES_MAX = 4_096;

/** Decodes UTF-8. This package has no TextDecoder, because its compiler settings exclude I/O and host APIs. Valid topic names are ASCII. */
function decodeUtf8(bytes: Uint8Array): string {
  // The fast path is for ASCII, where no byte has its highest bit set.
  let bits = 0;
  for (let i = 0; i < bytes.length; i++) bits |= bytes[i] as number;
  if (bits < 0x80 && bytes.length <= CHAR_CODES_MAX)
    return String.fromCharCode.apply(null, bytes as unknown as number[]);
  let text = "";
  for (let i = 0; i < bytes.length;) {
    const first = bytes[i++] as number;
    let continuationBytes = 0;
    let point = first;
    // The first byte tells how many bytes follow, and has the highest bits of the code point. Each following byte adds six
    // bits.
    if (first >= 0xf0) [continuationBytes, point] = [3, first & 0x07];
    else if (first >= 0xe0) [continuationBytes, point] = [2, first & 0x0f];
    else if (first >= 0xc0) [continuationBytes, point] = [1, first & 0x1f];
    for (; continuationBytes > 0; continuationBytes--) point = (point << 6) | ((bytes[i++] ?? 0) & 0x3f);
    text += String.fromCodePoint(Math.min(point >>> 0, 0x10ffff));
  }
  return text;
}
