import type { Steps } from "@moldau/base";
import { Writer } from "@moldau/protocol";

/** Number of list elements that are written in one step. Below 127 elements, the length of a compact array takes one byte. */
const ELEMENTS_AT_ONCE = 100;

type Fields = Readonly<Record<string, unknown>>;
type Write = (message: Fields) => Uint8Array;

/**
 * Writes a message in steps if it has long lists. Codecs can only write whole messages. So the message is written several times, each time
 * with a few elements of the list, and the bytes of these elements are extracted. Such a list must not be a tagged field.
 */
export function* writeInSteps<M>(message: M, write: (message: M) => Uint8Array): Steps<Uint8Array> {
  return Buffer.concat(yield* partsOf(message as unknown as Fields, write as unknown as Write));
}

/**
 * Returns the encoded message in parts: the bytes before its first long list, the list's length, the elements, and the bytes
 * after it. It finds the list's position by comparing the encodings with no element and with one.
 */
function* partsOf(message: Fields, write: Write): Steps<Uint8Array[]> {
  const field = longListOf(message);
  if (field === undefined) return [write(message)];
  const list = message[field] as readonly Fields[];
  const withList = (elements: readonly Fields[]) => write({ ...message, [field]: elements });
  const empty = withList([]);
  const one = withList([{}]);
  // The first difference is the last byte of the list's length.
  let elementsAt = 0;
  while (empty[elementsAt] === one[elementsAt]) elementsAt++;
  // An empty compact array has the length byte 1, and an empty classic array ends its int32 length with 0.
  const isCompact = empty[elementsAt] === 1;
  elementsAt++;
  const bytesAfterList = empty.length - elementsAt;
  const elementsOf = (elements: readonly Fields[]) => {
    const bytes = withList(elements);
    return bytes.subarray(elementsAt, bytes.length - bytesAfterList);
  };
  const length = new Writer();
  if (isCompact) length.compactLength(list.length);
  else length.int32(list.length);
  const lengthBytes = isCompact ? 1 : 4;
  const parts = [empty.subarray(0, elementsAt - lengthBytes), length.toBytes()];
  let waiting: Fields[] = [];
  const flush = () => {
    if (waiting.length > 0) parts.push(elementsOf(waiting));
    waiting = [];
  };
  for (const element of list) {
    yield;
    if (longListOf(element) === undefined) waiting.push(element);
    else {
      flush();
      for (const part of yield* partsOf(element, (each) => elementsOf([each]))) parts.push(part);
    }
    if (waiting.length === ELEMENTS_AT_ONCE) flush();
  }
  flush();
  parts.push(empty.subarray(elementsAt));
  return parts;
}

/** The first field with too many list elements for one step, including the elements of nested lists. */
function longListOf(message: Fields): string | undefined {
  for (const field in message) if (isLong(message[field])) return field;
  return undefined;
}

function isLong(value: unknown): boolean {
  if (!Array.isArray(value) || typeof value[0] !== "object") return false;
  let elements = value.length;
  for (const each of value as Fields[]) {
    if (elements > ELEMENTS_AT_ONCE) return true;
    for (const field in each) {
      const inner = each[field];
      if (Array.isArray(inner)) elements += inner.length;
    }
  }
  return elements > ELEMENTS_AT_ONCE;
}
