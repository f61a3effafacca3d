import type { Bytes } from "./bytes";
import type { FrameRandom } from "./random";

/**
 * Writes random protobuf fields with the field numbers of the messages between roles, but without regard to their types. Decoders skip
 * fields of the wrong type, so the resulting messages have missing and empty parts.
 */
export function protobufFields(out: Bytes, random: FrameRandom, damage: number, depth = 0): void {
  const isDamaged = () => damage > 0 && random.oneIn(damage);
  const fields = random.below(isDamaged() ? 200 : 10);
  for (let i = 0; i < fields; i++) {
    const type = random.oneIn(3) ? 0 : 2;
    out.uvarint(((1 + random.below(12)) << 3) | (isDamaged() ? random.below(8) : type));
    if (type === 0) {
      out.uvarint(random.oneIn(2) ? random.below(4) : random.oneIn(2) ? random.below(200) : random.uint32());
      continue;
    }
    const start = out.length;
    if (depth < 3 && random.oneIn(2)) protobufFields(out, random, damage, depth + 1);
    else out.fill(random.below(10), 0x61);
    out.sized(start, (size) => (isDamaged() ? random.uint32() : size));
  }
}
