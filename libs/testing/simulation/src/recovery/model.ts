/** What the clients were promised. It shares no code with the product. */

export type RecoveryInvariant =
  | "wrong-records"
  | "wrong-schema"
  | "unavailable"
  | "unrepaired"
  | "unreported"
  | "false-alarm"
  | "bucket-changed";

export class Violation extends Error {
  constructor(
    readonly invariant: RecoveryInvariant,
    message: string,
  ) {
    super(message);
  }
}

export function check(isKept: boolean, invariant: RecoveryInvariant, message: string): void {
  if (!isKept) throw new Violation(invariant, message);
}

export interface Entry {
  readonly offset: number;
  readonly key: string;
  readonly value: string | null;
}

export const TOPICS = ["plain", "transactional", "compacted", "local"] as const;
export type Topic = (typeof TOPICS)[number];

/** The acknowledged and committed records of a topic's only partition. */
export class ModelLog {
  entries: Entry[] = [];
  startOffset = 0;
  /** The records below it must survive the loss of all disks. */
  safeOffset = 0;

  constructor(readonly topic: Topic) {}

  get endOffset(): number {
    return Math.max(this.startOffset, ...this.entries.map(({ offset }) => offset + 1));
  }

  drop(from: number, to = Infinity): void {
    this.entries = this.entries.filter(({ offset }) => offset < from || offset >= to);
  }

  /** Compaction may remove any record that the table does not need, but changes none. */
  compare(read: readonly Entry[]): void {
    const all = this.entries.toSorted((a, b) => a.offset - b.offset);
    const written = new Set(all.map((each) => textOf([each])));
    read.forEach((each, at) => {
      const isNext = written.has(textOf([each])) && each.offset > (read[at - 1]?.offset ?? -1);
      check(
        isNext,
        "wrong-records",
        `${this.topic}: read ${textOf([each])}, which was not committed or comes out of turn`,
      );
    });
    const [expected, actual] = [all, read].map((each) => textOf(this.topic === "compacted" ? tableOf(each) : each));
    check(expected === actual, "wrong-records", `${this.topic}: expected ${expected}, but read ${actual}`);
  }
}

/** Every schema id that a producer has received. Records and running producers may have it forever. */
export class ModelSchemas {
  readonly #meanings = new Map<number, string>();
  /** The ids that the loss of all disks may take with it, and those that it has. */
  readonly #unsafe = new Set<number>();
  readonly #lost = new Set<number>();

  add(id: number, schema: string): void {
    check(!this.#meanings.has(id), "wrong-schema", `id ${id} means ${this.#meanings.get(id)} and ${schema}`);
    this.#meanings.set(id, schema);
    this.#unsafe.add(id);
  }

  noteSafe(): void {
    this.#unsafe.clear();
  }

  noteRestore(): void {
    for (const id of this.#unsafe) this.#lost.add(id);
  }

  compare(registered: ReadonlyMap<number, string>): void {
    for (const [id, schema] of registered)
      check(this.#meanings.has(id), "wrong-schema", `id ${id} was never assigned to ${schema}`);
    for (const [id, schema] of this.#meanings) {
      const found = registered.get(id);
      const isKept = found === schema || (found === undefined && this.#lost.has(id));
      check(isKept, "wrong-schema", `id ${id} means ${found} instead of ${schema}`);
    }
  }
}

function tableOf(entries: readonly Entry[]): Entry[] {
  const latest = new Map(entries.map((each) => [each.key, each]));
  return entries.filter((each) => each.value !== null && latest.get(each.key) === each);
}

function textOf(entries: readonly Entry[]): string {
  return entries.map(({ offset, key, value }) => `${offset}:${key}=${value}`).join(" ");
}
