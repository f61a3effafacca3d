import type { Clock } from "@moldau/base";
import { LoopTurn } from "@moldau/host";
import { apis, ErrorCounts, Writer, writeResponseHeader } from "@moldau/protocol";
import type { Call } from "./requests/call";

/** The length of a compact array takes one byte for fewer than 127 elements. */
const elementsAtOnce = 100;
/** Lists up to this length, the usual case, are written in one go. */
const shortList = 8;

/** A response with a long list. */
export interface LongResponse<Item, Element, Message> {
  readonly items: readonly Item[];
  /** Creates an element of the list. It must read immutable data, such as a metadata image. */
  describe(item: Item): Element;
  /** The message with these elements; everything else in it must always be the same. The list must not be in a tagged field. */
  messageWith(elements: Element[]): Message;
}

/** Encodes a response element by element, without blocking the event loop. */
export async function respondInSlices<Item, Element, Message>(
  call: Call,
  clock: Pick<Clock, "monotonicMs">,
  write: (writer: Writer, message: Message, version: number) => void,
  { items, ...list }: LongResponse<Item, Element, Message>,
): Promise<Uint8Array[]> {
  const errors = (call.errors = new ErrorCounts());
  const bytesWith = (elements: Element[], counts = errors): Uint8Array => {
    const writer = new Writer();
    writer.errors = counts;
    writeResponseHeader(writer, call.apiKey, call.version, { correlationId: call.correlationId });
    write(writer, list.messageWith(elements), call.version);
    return writer.toBytes();
  };
  if (items.length <= shortList) return [bytesWith(items.map((item) => list.describe(item)))];
  const turn = new LoopTurn(clock);
  const outer = new ErrorCounts();
  const empty = bytesWith([], outer);
  // The encodings of an empty list and of one element first differ in the last byte of the list's length.
  const one = bytesWith([list.describe(items[0]!)]);
  let begin = 0;
  while (empty[begin] === one[begin]) begin++;
  begin++;
  const bytesAfterList = empty.length - begin;
  const flexible = call.version >= apis.get(call.apiKey)!.flexibleFrom;
  const length = new Writer();
  if (flexible) length.compactLength(items.length);
  else length.int32(items.length);
  const chunks = [
    empty.subarray(0, begin - (flexible ? 1 : 4)),
    length.toBytes(),
    one.subarray(begin, one.length - bytesAfterList),
  ];
  let elements: Element[] = [];
  const flush = () => {
    const bytes = bytesWith(elements);
    errors.addAll(outer, -1);
    chunks.push(bytes.subarray(begin, bytes.length - bytesAfterList));
    elements = [];
  };
  for (let at = 1; at < items.length; at++) {
    elements.push(list.describe(items[at]!));
    const isOver = turn.isOver();
    if (elements.length === elementsAtOnce || isOver) flush();
    if (isOver) await turn.next();
  }
  if (elements.length > 0) flush();
  chunks.push(empty.subarray(begin));
  return chunks;
}
