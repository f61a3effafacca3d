import type { Step } from "../graph/step";
import type { Header, StoreKey, Timestamped } from "../ports";
import { change } from "../serdes/change";
import type { Mark } from "../stores/definition";
import type { SegmentedRecords } from "../stores/window-store";

/**
 * Emits each window once, when it closes (KIP-825). The close time is stream time minus the grace period. Each call of
 * `emit` forwards the windows that have closed since the previous close time, which is committed with the task's offsets.
 * Unlike Java, it does not wait for an interval of wall-clock time.
 */
export class FinalResults {
  /** The close time up to which windows were emitted. Java commits it under the store's name too. */
  readonly emitted: Mark;
  /** No window closes before this time has been passed. */
  private dueMs = Infinity;

  /** A window with the time T in the store is closed when the close time has reached T + `closesAfterMs`. */
  constructor(
    private readonly step: Step,
    private readonly store: SegmentedRecords,
    storeName: string,
    private readonly closesAfterMs: number,
  ) {
    this.emitted = step.task.mark(storeName, store.layout.closedMs);
    const [first] = store.current().idsByTime(this.openFromMs);
    if (first !== undefined) this.add(store.layout.timeOf(first));
  }

  get hasOpenWindows(): boolean {
    return this.dueMs < Infinity;
  }

  private get openFromMs(): number {
    return this.emitted.value < 0 ? 0 : this.emitted.value - this.closesAfterMs + 1;
  }

  /** Notes a window that was written. */
  add(timeMs: number): void {
    this.dueMs = Math.min(this.dueMs, timeMs + this.closesAfterMs);
  }

  emit(closeMs: number, headers: readonly Header[]): void {
    const { store, emitted, closesAfterMs } = this;
    if (closeMs <= emitted.value) return;
    const fromMs = this.openFromMs;
    emitted.value = closeMs;
    if (closeMs < this.dueMs) return;
    this.dueMs = Infinity;
    for (const id of store.current().idsByTime(fromMs)) {
      const timeMs = store.layout.timeOf(id);
      if (timeMs + closesAfterMs > closeMs) return this.add(timeMs);
      const result = store.peek(id) ?? this.expired(id);
      if (!result) continue;
      const { value, timestampMs } = result;
      store.onEmitted(id, closeMs);
      this.step.forward(store.keyOf(id), change(value, null), store.forwardedTime(id, timestampMs), headers);
    }
  }

  private expired(id: StoreKey): Timestamped<unknown> | undefined {
    const stored = this.store.layout.getExpired(id);
    return stored && this.store.decode(stored);
  }
}
