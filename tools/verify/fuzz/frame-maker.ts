import { FrameRandom } from "./random";
import type { Target } from "./target";
import { targets } from "./targets";

export interface Made {
  readonly frame: number;
  readonly target: Target;
  readonly bytes: Buffer;
  /** The frame may be invalid, so that the decoder may refuse it. */
  readonly isDamaged: boolean;
}

/** The first frame of each group is generated, the others are damaged copies: generating a frame costs more than decoding it. */
const SIBLINGS = 16;
const BYTES = [0, 1, 2, 0x7f, 0x80, 0xff];

/** Generates the frames of a seed. Each frame depends only on the seed and its number. */
export class FrameMaker {
  private first: Made | undefined;

  constructor(private readonly seed: number) {}

  make(frame: number): Made {
    const offset = frame % SIBLINGS;
    if (this.first?.frame !== frame - offset) this.first = this.makeFirst(frame - offset);
    if (offset === 0) return this.first;
    const { target, bytes } = this.first;
    return { frame, target, bytes: damage(bytes, new FrameRandom(this.seed, frame)), isDamaged: true };
  }

  private makeFirst(frame: number): Made {
    const random = new FrameRandom(this.seed, frame);
    const target = random.pick(targets);
    const oneIn = random.pick([0, 0, 200, 50, 15]);
    return { frame, target, bytes: target.make(random, oneIn), isDamaged: oneIn > 0 };
  }
}

/** Truncates the frame, changes some bytes, or repeats a part of it. */
function damage(whole: Buffer, random: FrameRandom): Buffer {
  if (whole.length === 0) return whole;
  const at = random.below(whole.length);
  if (random.oneIn(6)) return whole.subarray(0, at);
  if (random.oneIn(6)) return Buffer.concat([whole.subarray(0, at), whole.subarray(random.below(at + 1))]);
  const bytes = Buffer.from(whole);
  for (let changes = 1 + random.below(3); changes > 0; changes--) {
    bytes[random.below(bytes.length)] = random.oneIn(2) ? random.pick(BYTES) : random.below(256);
  }
  return bytes;
}
