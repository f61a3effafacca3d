/**
 * Shortens a long input to a few kilobytes with the same CRC-32C, by exclusive-or alone and 16 bytes at a time.
 *
 * In this file, to "add" means exclusive-or. The CRC's polynomial divides x^5275 + x^4508 + x^2751 + 1. It therefore also divides
 * the eighth power of that, which has the same four terms in steps of bytes. So a byte can be cleared without changing the CRC, if
 * it is added to the bytes 767, 2524 and 5275 places after it. These distances are 5275 minus each of the other exponents.
 * Source: Koopman, "32-Bit Cyclic Redundancy Codes for Internet Applications" (no shorter multiple has four terms).
 */
export type Fold = (input: Uint8Array, previous: number) => Uint8Array;

const DISTANCES = [767, 2524, 5275];
/** The length of the result. */
const REST_BYTES = 5275;
/** Small enough to stay in the processor's cache between its copy and its folding. */
const CHUNK_BYTES = 64 * 1024;
const VECTOR_BYTES = 16;
const STEP_BYTES = 4 * VECTOR_BYTES;

// The memory: the last bytes of the chunk before, a chunk, room for zeros after it, and the result.
const CHUNK_AT = 8 * 1024;
const REST_AT = CHUNK_AT + CHUNK_BYTES + 8 * 1024;
const MEMORY_PAGES = 2;

/** Adds to the bytes from `at` to `end` those at the three distances before `source`. It may go on to the end of a step. */
type AddEarlier = (at: number, end: number, source: number) => void;

/** The part of WebAssembly's interface that is used here; Node's types leave it to the DOM library. */
declare const WebAssembly: {
  Module: new (code: Uint8Array) => object;
  Instance: new (module: object) => { exports: { memory: { buffer: ArrayBuffer }; addEarlier: AddEarlier } };
};

/**
 * Returns undefined if WebAssembly's vector instructions are not available. The returned function takes an input of at least
 * 5,279 bytes and the CRC of the bytes before it. Compute the CRC of its result with the previous value 0xffffffff. The result
 * is valid until the next call.
 */
export function createFold(): Fold | undefined {
  let instance;
  try {
    instance = new WebAssembly.Instance(new WebAssembly.Module(assemble()));
  } catch {
    return undefined;
  }
  const { addEarlier, memory } = instance.exports;
  const bytes = new Uint8Array(memory.buffer);
  const words = new DataView(memory.buffer);
  const rest = bytes.subarray(REST_AT, REST_AT + REST_BYTES);
  return (input, previous) => {
    const clearedBytes = input.length - REST_BYTES;
    let end = CHUNK_AT;
    for (let at = 0; at < clearedBytes; at += CHUNK_BYTES) {
      const chunk = input.subarray(at, Math.min(at + CHUNK_BYTES, clearedBytes));
      if (at === 0) bytes.fill(0, CHUNK_AT - REST_BYTES, CHUNK_AT);
      else bytes.copyWithin(CHUNK_AT - REST_BYTES, end - REST_BYTES, end);
      bytes.set(chunk, CHUNK_AT);
      // A CRC's starting value has the effect of being added to the first four bytes.
      if (at === 0) words.setInt32(CHUNK_AT, words.getInt32(CHUNK_AT, true) ^ ~previous, true);
      end = CHUNK_AT + chunk.length;
      addEarlier(CHUNK_AT, end, CHUNK_AT);
    }
    // The last bytes receive from those before them, and pass nothing on.
    bytes.fill(0, end, end + REST_BYTES);
    rest.set(input.subarray(clearedBytes));
    addEarlier(REST_AT, REST_AT + REST_BYTES, end);
    return rest;
  };
}

/** A module with `AddEarlier` and its memory. Source: WebAssembly Core Specification 2.0, "Binary Format". */
function assemble(): Uint8Array {
  const at = 0;
  const end = 1;
  const source = 2;
  /** `local.get` */
  const get = (local: number) => [0x20, local];
  /** `i32.const`, `i32.add` and `local.set` */
  const add = (local: number, amount: number) => [...get(local), 0x41, ...leb128(amount), 0x6a, 0x21, local];
  /** `v128.load` */
  const load = (local: number, offset: number) => [...get(local), 0xfd, 0x00, 0, ...leb128(offset)];
  /** `v128.store` */
  const store = (offset: number) => [0xfd, 0x0b, 0, ...leb128(offset)];
  /** `v128.xor` */
  const xor = [0xfd, 0x51];
  const addToVector = (offset: number) => [
    ...get(at),
    ...load(at, offset),
    ...DISTANCES.flatMap((distance) => [...load(source, offset + REST_BYTES - distance), ...xor]),
    ...store(offset),
  ];
  /** `loop`, and at its end `i32.lt_u`, `br_if` and `end` */
  const repeatWhileBelowEnd = (steps: number[]) => [0x03, 0x40, ...steps, ...get(at), ...get(end), 0x49, 0x0d, 0, 0x0b];
  const code = [
    // The offset of a load cannot be negative.
    ...add(source, -REST_BYTES),
    ...repeatWhileBelowEnd([
      ...[0, 1, 2, 3].flatMap((vector) => addToVector(vector * VECTOR_BYTES)),
      ...add(at, STEP_BYTES),
      ...add(source, STEP_BYTES),
    ]),
  ];
  const sized = (content: number[]) => [...leb128(content.length), ...content];
  const section = (id: number, ...entries: number[][]) => [id, ...sized([entries.length, ...entries.flat()])];
  const exported = (name: string, kind: number) => [...sized([...Buffer.from(name)]), kind, 0];
  const int32 = 0x7f;
  return Uint8Array.from([
    ...Buffer.from("\0asm\x01\0\0\0"),
    ...section(1, [0x60, ...sized([int32, int32, int32]), 0]), // types
    ...section(3, [0]), // functions
    ...section(5, [0, MEMORY_PAGES]), // memories
    ...section(7, exported("addEarlier", 0), exported("memory", 2)), // exports
    ...section(10, sized([0, ...code, 0x0b])), // code, without further locals
  ]);
}

/** Encodes a signed LEB128. For a positive number, the result is a valid unsigned LEB128 too. */
function leb128(value: number): number[] {
  return value >= -64 && value < 64 ? [value & 0x7f] : [(value & 0x7f) | 0x80, ...leb128(value >> 7)];
}
