import type { TopicInfo } from "../topic-info";

/**
 * Chooses partitions for records without a key: one partition until it got a batch's worth of bytes, then another, so that
 * batches fill up. Partitions without a leader are avoided while others have one. Source: KIP-480, KIP-794.
 */
export class StickyPartition {
  private partition = -1;
  private bytes = 0;

  constructor(
    private readonly bytesMax: number,
    private readonly random: () => number = Math.random,
  ) {}

  next(topic: TopicInfo, recordBytes: number, bytesMax = this.bytesMax): number {
    if (this.bytes >= bytesMax || !this.usable(topic)) {
      this.partition = this.choose(topic);
      this.bytes = 0;
    }
    this.bytes += recordBytes;
    return this.partition;
  }

  private usable({ partitions }: TopicInfo): boolean {
    const info = partitions[this.partition];
    return info !== undefined && (info.leader >= 0 || partitions.every(({ leader }) => leader < 0));
  }

  private choose({ partitions }: TopicInfo): number {
    const led = partitions.filter(({ leader }) => leader >= 0);
    const from = led.length > 0 ? led : partitions;
    // Never the same partition twice in a row if there is another.
    const others = from.length > 1 ? from.filter(({ partition }) => partition !== this.partition) : from;
    return others[Math.floor(this.random() * others.length)]!.partition;
  }
}
