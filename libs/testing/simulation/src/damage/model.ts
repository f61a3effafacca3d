/**
 * The promise of durability: while an assigned broker has an intact copy of a committed record, the cluster serves that record or stays
 * offline, and never erases the copy. This model shares no code with the product.
 */

export type DamageInvariant =
  /** A leader responded without a record of which there is an intact copy. */
  | "record-missing"
  /** A leader served a record that was never written, or was altered, repeated, aborted, replaced or deleted. */
  | "record-wrong"
  /** The cluster has removed the last intact copy of a record from the logs. */
  | "copy-erased"
  /** Reads or writes do not succeed, although enough brokers are up. */
  | "stays-offline"
  /** A partition waits for a broker, although the running replicas prove that one of them is complete. */
  | "offline-without-reason"
  /** A broker's checkpoint proves that committed records are gone, and the cluster has stored no incident. */
  | "loss-unreported"
  /** Records were replaced below the position of a consumer, whose leader epochs have not revealed that. */
  | "truncation-missed"
  | "replica-not-repaired"
  | "metadata-lost"
  | "false-alarm";

export class Broken extends Error {
  constructor(
    readonly invariant: DamageInvariant,
    message: string,
  ) {
    super(message);
  }
}

/** Each value is written only once. Null is a tombstone. */
export interface Entry {
  readonly offset: number;
  readonly key: string;
  readonly value: string | null;
}

export interface Write extends Omit<Entry, "offset"> {
  /** Known from the acknowledgement. */
  offset?: number;
  /** A write is optional until it is acknowledged and committed. It is excused when it is deleted, or a fault destroys its last copy. */
  state: "optional" | "committed" | "excused" | "aborted";
}

/** What a read_committed consumer got from one leader. */
export interface Reading {
  readonly entries: readonly Entry[];
  /** The consumer has read everything below this offset. */
  readonly position: number;
  readonly highWatermark: number;
}

/** Identifies a record on any disk. */
export function idOf({ offset, key, value }: Pick<Write, "offset" | "key" | "value">): string {
  return value ?? `tombstone of ${key} at ${offset}`;
}

/** The writes to a topic's only partition. */
export class PartitionModel {
  readonly #writes: Write[] = [];
  /** The ids of the records that faults have destroyed while a write awaited its response. */
  readonly #destroyedMeanwhile = new Map<Write, string[]>();

  constructor(
    readonly topic: string,
    private readonly options: { isCompacted: boolean },
  ) {}

  /** The caller completes the result when it learns the outcome. */
  send(key: string, value: string | null): Write {
    const write: Write = { key, value, state: "optional" };
    this.#writes.push(write);
    return write;
  }

  /** These records may be missing from now on. */
  excuse(isExcused: (write: Write) => boolean): void {
    for (const write of this.#writes) if (write.state !== "aborted" && isExcused(write)) write.state = "excused";
  }

  /** A fault has destroyed the last copies of these records. */
  onDestroyed(ids: ReadonlySet<string>): void {
    this.excuse((write) => ids.has(idOf(write)));
    for (const write of this.#writes.filter(({ offset }) => offset === undefined))
      this.#destroyedMeanwhile.set(write, [...(this.#destroyedMeanwhile.get(write) ?? []), ...ids]);
  }

  /** A tombstone's id contains its offset, and the response with that can arrive after the fault that has destroyed the record. */
  onAcknowledged(write: Write, offset: number): void {
    write.offset = offset;
    if (this.#destroyedMeanwhile.get(write)?.includes(idOf(write))) this.excuse((each) => each === write);
  }

  /** The records that neither compaction nor anything else may remove. */
  get required(): Entry[] {
    return this.#current().filter((write) => write.value !== null && this.#successorsOf(write).length === 0);
  }

  /** The required records that are not among `ids`. */
  absentFrom(ids: ReadonlySet<string>): Entry[] {
    return this.required.filter((entry) => !ids.has(idOf(entry)));
  }

  /** Throws `Broken` unless a correct cluster could have served this. */
  check({ entries, position, highWatermark }: Reading): void {
    const seen = new Set<string>();
    for (const [at, entry] of entries.entries()) {
      if (seen.has(idOf(entry)) || entry.offset <= (entries[at - 1]?.offset ?? -1)) this.#reject(entry, "is repeated");
      seen.add(idOf(entry));
      const write = this.#writes.find(
        ({ key, value, offset = entry.offset }) =>
          key === entry.key && value === entry.value && offset === entry.offset,
      );
      if (write === undefined) this.#reject(entry, "was never written there");
      if (write.state === "aborted") this.#reject(entry, "was aborted");
    }
    // An open transaction or an error may keep the consumer from the records between the two offsets.
    const isDue = ({ offset }: Entry) => offset < position || offset >= highWatermark;
    const missing = this.absentFrom(seen).filter(isDue);
    if (missing.length > 0) {
      const end = `the high watermark is ${highWatermark}`;
      throw new Broken("record-missing", `${this.topic} is served without ${describeEntries(missing)}; ${end}`);
    }
    if (!this.options.isCompacted) return;
    for (const current of this.#current().filter(isDue)) {
      const last = entries.findLast(({ key }) => key === current.key);
      if (last === undefined || last.value === null || last.offset >= current.offset) continue;
      this.#reject(last, `was ${current.value === null ? "deleted" : "replaced"} at offset ${current.offset}`);
    }
  }

  /** The committed writes that no other committed write has replaced. */
  #current(): (Write & Entry)[] {
    const isCommitted = (write: Write): write is Write & Entry => write.state === "committed";
    return this.#writes.filter(isCommitted).filter((write) => !this.#successorsOf(write).some(isCommitted));
  }

  #successorsOf(write: Write): Write[] {
    if (!this.options.isCompacted) return [];
    const later = this.#writes.slice(this.#writes.indexOf(write) + 1);
    return later.filter(({ key, state }) => key === write.key && state !== "aborted");
  }

  #reject({ offset, key, value }: Entry, reason: string): never {
    throw new Broken("record-wrong", `${this.topic} serves ${key}=${value} at offset ${offset}, which ${reason}`);
  }
}

export function describeEntries(entries: readonly Entry[]): string {
  return `the records ${describeOffsets(entries.map(({ offset }) => offset))}`;
}

/** For example, "0-4,7". */
export function describeOffsets(offsets: readonly number[]): string {
  const runs: [first: number, last: number][] = [];
  for (const offset of offsets) {
    const run = runs.at(-1);
    if (run?.[1] === offset - 1) run[1] = offset;
    else runs.push([offset, offset]);
  }
  return runs.map(([first, last]) => (first === last ? first : `${first}-${last}`)).join() || "none";
}
