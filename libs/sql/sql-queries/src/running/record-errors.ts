import type { LogEntry } from "@moldau/sql";

const REASON_LENGTH_MAX = 300;
const NOTES_MAX = 12;

/** The errors in the records of one query. Without a warning, its caller would take the result for complete. */
export class RecordErrors {
  private total = 0;
  /** The description of the first error. */
  private first: string | undefined;
  private reportedTotal = 0;
  private readonly kinds = new Set<LogEntry["kind" | "stage"]>();
  private readonly notes = new Set<string>();
  private readonly unreportedNotes: string[] = [];
  /** Called at the first error, and at each new note. */
  onFirst: (() => void) | undefined;

  constructor(private readonly processingLog?: (entry: LogEntry) => void) {}

  /** Writes an error to the processing log, and counts it. */
  readonly log = (entry: LogEntry): void => {
    this.processingLog?.(entry);
    this.count(entry);
  };

  /** Counts an error that is already in the processing log. */
  readonly count = (entry: LogEntry): void => {
    if (entry.stopsQuery) return;
    // The record was not skipped, so this is only a note.
    if (entry.isKept && entry.stage === "deserialization") return this.note(entry.message);
    this.total++;
    const kind = entry.kind ?? entry.stage;
    if (this.kinds.has(kind)) return;
    this.kinds.add(kind);
    // One kind of error must not hide another, such as a late record after a NULL key.
    if (this.first !== undefined) return this.note(describe(entry));
    this.first = describe(entry);
    this.onFirst?.();
  };

  /** A warning about the result that concerns no skipped record. Repetitions are ignored. */
  note(message: string): void {
    if (this.notes.size >= NOTES_MAX || this.notes.has(message)) return;
    this.notes.add(message);
    this.unreportedNotes.push(message);
    this.onFirst?.();
  }

  /** Adds the errors of records that were read before this query. */
  include(earlier: RecordErrors): void {
    this.total += earlier.total;
    this.first ??= earlier.first;
    for (const kind of earlier.kinds) this.kinds.add(kind);
    for (const message of earlier.notes) this.note(message);
  }

  /** Undefined if there has been no error or note since the last call. */
  takeWarning(): string | undefined {
    return [this.takeErrors() ?? [], this.unreportedNotes.splice(0)].flat().join(" ") || undefined;
  }

  private takeErrors(): string | undefined {
    const { total, first } = this;
    if (total === this.reportedTotal) return undefined;
    this.reportedTotal = total;
    return total === 1 ? first : `${first} The processing log has all ${total} errors of this query.`;
  }
}

function describe({ stage, kind, isKept, message, topic, partition, offset }: LogEntry): string {
  const reason = message.slice(0, REASON_LENGTH_MAX).replace(/\.?$/, ".");
  if (isKept === true || kind !== undefined) return reason;
  if (stage !== "deserialization") return `A row was skipped, or has NULL instead of a value: ${reason}`;
  const record = offset === undefined ? "A record" : `The record at offset ${offset} of ${topic}-${partition}`;
  return `${record} was skipped: ${reason}`;
}
