import { writeInt64 } from "../bytes/binary";
import { encodeUtf8Into, isShortAscii } from "../bytes/text";
import { stamp } from "./layout";

const SLAB_BYTES = 16 * 1024;
const LENGTH_MAX = 1024;

const scratch = new Uint8Array(3 * LENGTH_MAX);

/**
 * Encodes stored values as `stamp` does, but into shared buffers, called slabs. A value is then one object instead of three,
 * and the collector need not copy its bytes. One value keeps its whole slab alive, so this suits only a store whose values are
 * never replaced and expire in about the order in which they were written.
 */
export class ValueSlabs {
  private slab: ArrayBuffer | undefined;
  private used = SLAB_BYTES;

  stamp(timestampMs: number, value: Uint8Array | string): Uint8Array {
    if (value.length > LENGTH_MAX) return stamp(timestampMs, value)!;
    const needsEncoder = typeof value === "string" && !isShortAscii(value);
    const bytes = needsEncoder ? scratch.subarray(0, encodeUtf8Into(value, scratch)) : value;
    const size = 8 + bytes.length;
    if (this.used + size > SLAB_BYTES) {
      this.slab = new ArrayBuffer(SLAB_BYTES);
      this.used = 0;
    }
    const stored = new Uint8Array(this.slab!, this.used, size);
    this.used += size;
    writeInt64(stored, 0, timestampMs);
    if (typeof bytes !== "string") stored.set(bytes, 8);
    else for (let i = 0; i < bytes.length; i++) stored[8 + i] = bytes.charCodeAt(i);
    return stored;
  }
}
