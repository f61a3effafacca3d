import type { Clock } from "@moldau/base";
import type { KafkaCall } from "@moldau/contracts";
import { LoopTurn } from "@moldau/host";
import { apis, Writer } from "@moldau/protocol";

/** Elements of the innermost lists that are encoded at once. */
const ELEMENTS_AT_ONCE = 2_000;

type Item = Readonly<Record<string, unknown>>;

/**
 * Encodes a response with long lists over several event-loop iterations. `path` has the names of the nested lists, for example
 * topics and partitions. None of them may be a tagged field.
 */
export async function encodeInTurns<M extends object>(
  call: KafkaCall,
  clock: Pick<Clock, "monotonicMs">,
  write: (writer: Writer, message: M, version: number) => void,
  message: NoInfer<M>,
  path: readonly string[],
): Promise<Uint8Array> {
  const bytesOf = (item: Item): Uint8Array => {
    const writer = new Writer();
    write(writer, item as M, call.apiVersion);
    return writer.toBytes();
  };
  if (isShort(message as Item, path)) return bytesOf(message as Item);
  const turn = new LoopTurn(clock);
  const chunks: Uint8Array[] = [];
  const isFlexible = call.apiVersion >= apis.get(call.apiKey)!.flexibleFrom;
  await writeLong(message as Item, path, { bytesOf, isFlexible, turn, chunks });
  return Buffer.concat(chunks);
}

interface ListWriter {
  /** Encodes an item as it is in the message. */
  bytesOf(item: Item): Uint8Array;
  readonly isFlexible: boolean;
  readonly turn: LoopTurn;
  readonly chunks: Uint8Array[];
}

/**
 * Encodes an item with a long list in chunks. A codec can only write whole messages, so the item is encoded several times,
 * each time with a few elements, whose bytes are then cut out. The list's position is found by comparing the encodings with
 * no element and with one.
 */
async function writeLong(item: Item, path: readonly string[], writer: ListWriter): Promise<void> {
  const { turn, chunks, isFlexible } = writer;
  const [name, ...inner] = path as [string, ...string[]];
  const list = item[name] as readonly Item[];
  const withList = (elements: readonly Item[]): Uint8Array => writer.bytesOf({ ...item, [name]: elements });
  const lengthOf = (count: number): Uint8Array => {
    const writer = new Writer(16);
    if (isFlexible) writer.compactLength(count);
    else writer.int32(count);
    return writer.toBytes();
  };
  const empty = withList([]);
  // Between an empty list and one with a single element, the first byte that differs is the last one of the list's length.
  const one = withList([inner.length === 0 ? list[0]! : { ...list[0], [inner[0]!]: [] }]);
  let lengthEnd = 0;
  while (empty[lengthEnd] === one[lengthEnd]) lengthEnd++;
  lengthEnd++;
  const lengthStart = lengthEnd - lengthOf(0).length;
  const bytesAfterList = empty.length - lengthEnd;
  const elementsOf = (elements: readonly Item[]): Uint8Array => {
    const bytes = withList(elements);
    return bytes.subarray(lengthStart + lengthOf(elements.length).length, bytes.length - bytesAfterList);
  };

  chunks.push(empty.subarray(0, lengthStart), lengthOf(list.length));
  let pending: Item[] = [];
  let count = 0;
  const flush = async (): Promise<void> => {
    if (pending.length > 0) chunks.push(elementsOf(pending));
    [pending, count] = [[], 0];
    if (turn.isOver()) await turn.next();
  };
  for (const element of list) {
    if (!isShort(element, inner)) {
      await flush();
      await writeLong(element, inner, { ...writer, bytesOf: (each) => elementsOf([each]) });
      continue;
    }
    pending.push(element);
    count += 1 + elementsIn(element, inner);
    if (count >= ELEMENTS_AT_ONCE) await flush();
  }
  await flush();
  chunks.push(empty.subarray(lengthEnd));
}

function isShort(item: Item, path: readonly string[]): boolean {
  return elementsIn(item, path) <= ELEMENTS_AT_ONCE;
}

/** The number of elements in the nested lists; stops counting above the limit. */
function elementsIn(item: Item, [name, ...inner]: readonly string[]): number {
  const list = name === undefined ? undefined : (item[name] as readonly Item[] | null | undefined);
  if (!list) return 0;
  let count = list.length;
  if (inner.length === 0) return count;
  for (const element of list) {
    count += elementsIn(element, inner);
    if (count > ELEMENTS_AT_ONCE) break;
  }
  return count;
}
