import type { Logger } from "../loggers";
import type { WorkerStore } from "../state/worker-store";
import { Reconciler } from "./reconciler";

interface Entry {
  readonly value: string | null;
  /** Whether the value is written again when another worker overwrites it. */
  readonly isKept: boolean;
  isWritten: boolean;
}

const CHECK_MS = 2_000;

/**
 * Writes this worker's statuses, and retries until they are stored. A previous owner's write can arrive late, so the
 * current owner restores a status that was overwritten.
 */
export class StatusWriter {
  private readonly entries = new Map<string, Entry>();
  private readonly reconciler: Reconciler;

  constructor(
    private readonly store: WorkerStore,
    private readonly isOwnershipConfirmed: () => boolean,
    log: Logger,
  ) {
    const onError = ({ message }: Error) => log("warn", `cannot write statuses: ${message}`);
    this.reconciler = new Reconciler(() => this.flush(), onError, CHECK_MS);
  }

  /** Writes the value, and writes it again whenever another worker overwrites it. */
  keep(key: string, value: object): void {
    this.set(key, { value: JSON.stringify(value), isKept: true, isWritten: false });
  }

  /** Writes the value once. Null deletes the key. */
  write(key: string, value: object | null): void {
    this.set(key, { value: value && JSON.stringify(value), isKept: false, isWritten: false });
  }

  /** Leaves the key to another worker. */
  forget(key: string): void {
    this.entries.delete(key);
  }

  /** Resolves with whether the keys, or else all keys, were stored in time. */
  async whenWritten(timeoutMs: number, keys?: readonly string[]): Promise<boolean> {
    const isDone = () => (keys ?? [...this.entries.keys()]).every((key) => this.entries.get(key)?.isWritten !== false);
    await this.store.changed.until(isDone, timeoutMs);
    return isDone();
  }

  close(): void {
    this.reconciler.close();
  }

  private set(key: string, entry: Entry): void {
    const before = this.entries.get(key);
    if (before?.value === entry.value && before.isKept === entry.isKept) return;
    this.entries.set(key, entry);
    this.reconciler.wake();
  }

  private async flush(): Promise<number> {
    const mayRestore = this.isOwnershipConfirmed();
    const due = [...this.entries].filter(
      ([key, { value, isWritten }]) => !isWritten || (mayRestore && this.store.statuses.text(key) !== value),
    );
    if (due.length === 0) return CHECK_MS;
    await this.store.writeStatuses(due.map(([key, { value }]) => ({ key, value })));
    for (const [key, entry] of due) {
      entry.isWritten = true;
      if (!entry.isKept && this.entries.get(key) === entry) this.entries.delete(key);
    }
    this.store.changed.notify();
    return CHECK_MS;
  }
}
