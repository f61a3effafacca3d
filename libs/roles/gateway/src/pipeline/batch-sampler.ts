const PERIOD_MS = 10_000;
const EXACT_BATCHES = 100;
const WEIGHT = 16;
/** Multiples of the golden ratio spread evenly, and do not resonate with a producer that cycles through its topics. */
const GOLDEN_RATIO = 0x9e3779b9;
const TOPIC_BITS = 30;

/**
 * Chooses the batches of one connection that are counted, because the cache misses of counting each small batch cost
 * more than 1 % of a gateway's CPU time. In each period, the first batches count exactly, and so does the first batch
 * of a topic unless its hash collides. Of the others, one in 16 stands for all.
 */
export class BatchSampler {
  private period = 0;
  private batches = 0;
  private topicBits = 0;

  /** The number of batches for which this one stands; 0 if it is left out. */
  weightOf(topicId: string, nowMs: number): number {
    const period = (nowMs / PERIOD_MS) | 0;
    if (period > this.period) {
      this.period = period;
      this.batches = this.topicBits = 0;
    }
    // An id is random, so each period takes another of its characters as the hash.
    const bit = 1 << (topicId.charCodeAt(period % topicId.length) % TOPIC_BITS);
    const isNewTopic = (this.topicBits & bit) === 0;
    this.topicBits |= bit;
    if (++this.batches <= EXACT_BATCHES || isNewTopic) return 1;
    return Math.imul(this.batches + period, GOLDEN_RATIO) >>> 0 < 2 ** 32 / WEIGHT ? WEIGHT : 0;
  }
}
