/** 96 bits of a cryptographic hash of an id. Among a billion ids, two are equal with a probability below 10^-11. */
export interface IdDigest {
  readonly high: number;
  readonly middle: number;
  readonly low: number;
}

/** The record that an id belongs to. */
export interface IdOwner {
  readonly offset: number;
  /** The end of the deduplication period; greater than 0. Unit: ms since the epoch. */
  readonly untilMs: number;
  /** Set while it is unknown whether the record's transaction commits; otherwise -1. */
  readonly producerId: number;
}

/**
 * A slot has three elements in each array: `high`, `middle` and `low` in `#digests`, and `untilMs`, `offset` and `producerId`
 * in `#owners`.
 */
const FIELDS = 3;
const SLOT_BYTES = FIELDS * (Uint32Array.BYTES_PER_ELEMENT + Float64Array.BYTES_PER_ELEMENT);
const SLOTS_MIN = 64;
/** Linear probing gets slow above this share of used slots. */
const LOAD_MAX = 0.8;
/** The `untilMs` of a free slot, and of a forgotten id. */
const FREE = 0;
const FORGOTTEN = 1;

/**
 * Remembers the ids of recent jobs, so that a job whose id was used within its deduplication period is recognized. It is a hash
 * table in typed arrays: 45 to 72 bytes for each id of any length, and no work for the garbage collector. An expired id keeps
 * its slot until the table is rebuilt.
 */
export class RecentIds {
  #digests = new Uint32Array(0);
  #owners = new Float64Array(0);
  #used = 0;

  get sizeBytes(): number {
    return this.#slots * SLOT_BYTES;
  }

  get #slots(): number {
    return this.#digests.length / FIELDS;
  }

  hasRoomFor(count: number): boolean {
    return this.#used + count <= this.#slots * LOAD_MAX;
  }

  get(digest: IdDigest, nowMs: number): IdOwner | undefined {
    if (this.#used === 0) return undefined;
    const owners = this.#owners;
    const at = this.#positionOf(digest);
    const untilMs = owners[at]!;
    return untilMs > Math.max(nowMs, FORGOTTEN)
      ? { untilMs, offset: owners[at + 1]!, producerId: owners[at + 2]! }
      : undefined;
  }

  /** Stores the id's owner, unless a record with a higher offset owns it. Check `hasRoomFor` before adding a new id. */
  set(digest: IdDigest, { untilMs, offset, producerId }: IdOwner): void {
    const owners = this.#owners;
    const at = this.#positionOf(digest);
    if (owners[at] === FREE) this.#used++;
    else if (owners[at + 1]! > offset) return;
    this.#digests[at] = digest.high;
    this.#digests[at + 1] = digest.middle;
    this.#digests[at + 2] = digest.low;
    owners[at] = untilMs;
    owners[at + 1] = offset;
    owners[at + 2] = producerId;
  }

  /** Ends the period of a known id, unless a later record owns it. */
  forget(digest: IdDigest, offset: number): void {
    this.set(digest, { offset, untilMs: FORGOTTEN, producerId: -1 });
  }

  /** Drops the expired ids, and makes room for `room` further ones as far as `bytesMax` allows. It drops no other id. */
  rebuild({ nowMs, room, bytesMax }: Record<"nowMs" | "room" | "bytesMax", number>): void {
    const digests = this.#digests;
    const owners = this.#owners;
    const expiredMs = Math.max(nowMs, FORGOTTEN);
    let live = 0;
    for (let at = 0; at < owners.length; at += FIELDS) if (owners[at]! > expiredMs) live++;
    const wanted = live + room === 0 ? 0 : Math.max(SLOTS_MIN, 2 * (live + room));
    const slots = Math.max(Math.ceil(live / LOAD_MAX), Math.min(wanted, Math.floor(bytesMax / SLOT_BYTES)));
    if (live === this.#used && slots === this.#slots) return;
    this.#digests = new Uint32Array(slots * FIELDS);
    this.#owners = new Float64Array(slots * FIELDS);
    this.#used = 0;
    for (let at = 0; at < owners.length; at += FIELDS) {
      if (owners[at]! <= expiredMs) continue;
      this.set(
        { high: digests[at]!, middle: digests[at + 1]!, low: digests[at + 2]! },
        { untilMs: owners[at]!, offset: owners[at + 1]!, producerId: owners[at + 2]! },
      );
    }
  }

  /** The position of the id's slot in both arrays, or of the free slot that it would get. */
  #positionOf({ high, middle, low }: IdDigest): number {
    const digests = this.#digests;
    // Scaling keeps the order of the slots, so a rebuild writes its memory from front to back.
    for (let at = FIELDS * Math.floor((high / 2 ** 32) * this.#slots); ; at = (at + FIELDS) % digests.length) {
      if (this.#owners[at] === FREE) return at;
      if (digests[at] === high && digests[at + 1] === middle && digests[at + 2] === low) return at;
    }
  }
}
