/** Random numbers for one frame. They depend only on the seed and the frame's number. */
export class FrameRandom {
  private state: number;

  constructor(seed: number, frame: number) {
    this.state = Math.imul(seed ^ 0x9e37_79b9, 0x85eb_ca6b) ^ Math.imul(frame + 1, 0xc2b2_ae35);
  }

  /** 32 bits. Source: mulberry32. */
  uint32(): number {
    this.state = (this.state + 0x6d2b_79f5) | 0;
    let t = this.state;
    t = Math.imul(t ^ (t >>> 15), t | 1);
    t ^= t + Math.imul(t ^ (t >>> 7), t | 61);
    return (t ^ (t >>> 14)) >>> 0;
  }

  /** 0 to `limit` - 1. */
  below(limit: number): number {
    return this.uint32() % limit;
  }

  oneIn(chance: number): boolean {
    return this.below(chance) === 0;
  }

  pick<T>(items: readonly T[]): T {
    return items[this.below(items.length)]!;
  }
}
