// What a consumer group must receive: each committed record once and in order, and no other record. A record may be repeated only
// after a fault that can have lost its commit. It may be missing only if retention has deleted it, and the group was told so.

export interface Place {
  readonly partition: number;
  readonly offset: number;
}

export interface Delivery extends Place {
  readonly id: number;
  readonly key: string;
  readonly timestampMs: number;
}

export interface Written {
  readonly key: string;
  readonly timestampMs: number;
  /** Set when the record is sent, or when the commit of its transaction is requested. */
  isVisible: boolean;
  /** Set when the record is acknowledged. */
  place?: Place;
}

interface Received {
  readonly place: Place;
  readonly member: number;
  readonly atMs: number;
  mayRepeat: boolean;
}

/** The offsets from `offset` up to, but excluding, `nextOffset`. */
export interface Gap extends Place {
  readonly nextOffset: number;
}

/** Loops commit every five seconds. */
const COMMIT_MS = 6_000;

export class GroupModel {
  readonly violations: string[] = [];
  readonly written: Written[] = [];
  private readonly received = new Map<number, Received>();
  private readonly lastOffsets = new Map<string | number, number>();
  private readonly deleted: Gap[] = [];
  private readonly reported: Gap[] = [];
  private outageUntilMs = -Infinity;

  constructor(private readonly orderBy: "partition" | "key") {}

  violation(rule: string, what: string): void {
    this.violations.push(`${rule}: ${what}`);
  }

  onDelivered(delivery: Delivery, { member, atMs }: { member: number; atMs: number }): void {
    const { id, key, timestampMs, partition, offset } = delivery;
    const written = this.written[id];
    const what = `record ${id} at ${partition}:${offset}`;
    if (written === undefined) return this.violation("invented", what);
    if (!written.isVisible) return this.violation("uncommitted", what);
    const earlier = this.received.get(id);
    const place = written.place ?? earlier?.place ?? delivery;
    const isSame = written.key === key && written.timestampMs === timestampMs;
    if (!isSame || place.partition !== partition || place.offset !== offset) return this.violation("altered", what);
    if (earlier !== undefined && !earlier.mayRepeat) this.violation("repeated", what);
    this.received.set(id, { place, member, atMs, mayRepeat: this.isInOutage(atMs) });
    if (earlier !== undefined) return;
    const lane = this.orderBy === "key" ? key : partition;
    if (offset < (this.lastOffsets.get(lane) ?? 0)) this.violation("reordered", what);
    this.lastOffsets.set(lane, offset);
  }

  onKilled(member: number, atMs: number): void {
    for (const each of this.received.values())
      each.mayRepeat ||= each.member === member && each.atMs > atMs - COMMIT_MS;
  }

  /** The coordinator is unavailable, so commits can fail. */
  onOutage(atMs: number, untilMs: number): void {
    this.outageUntilMs = untilMs;
    for (const each of this.received.values()) each.mayRepeat ||= each.atMs > atMs - COMMIT_MS;
  }

  isInOutage(atMs: number): boolean {
    return atMs < this.outageUntilMs;
  }

  /** Without a committed offset, a group cannot know that the partition had older records. */
  onDeleted(logStart: Place, { hasOffset }: { hasOffset: boolean }): void {
    const gap = { partition: logStart.partition, offset: 0, nextOffset: logStart.offset };
    this.deleted.push(gap);
    if (!hasOffset) this.reported.push(gap);
  }

  onGapReported(gap: Gap): void {
    const isTrue = this.deleted.some((each) => each.partition === gap.partition && each.nextOffset === gap.nextOffset);
    if (isTrue) this.reported.push(gap);
    else this.violation("false alarm", `retention has not ended at ${gap.partition}:${gap.nextOffset}`);
  }

  /** The records that the group still has to receive. */
  missing(): string[] {
    return this.written.flatMap(({ isVisible, place }, id) => {
      if (!isVisible || this.received.has(id)) return [];
      const isIn = (gaps: readonly Gap[]) =>
        gaps.some(
          (gap) => gap.partition === place?.partition && gap.offset <= place.offset && place.offset < gap.nextOffset,
        );
      if (isIn(this.reported)) return [];
      return `${isIn(this.deleted) ? "unreported gap" : "skipped"}: record ${id} at ${place?.partition}:${place?.offset}`;
    });
  }
}
