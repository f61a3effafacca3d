import type { Position } from "../data/record";

/** Small entries that a source keeps beside its offsets. Changing or resetting the offsets deletes them. */
export interface SourceState {
  get(name: string): string | undefined;
  /** The entry is stored with, or just before, the first offset of the next batch that has one. Null deletes it. */
  set(name: string, value: string | null): void;
}

/** Keeps each entry as the offset of a source partition of its own. */
export class OffsetState implements SourceState {
  static partitionOf(name: string): Position {
    return { __state: name };
  }

  /** Returns undefined for an ordinary source partition. */
  static nameOf(partition: Position): string | undefined {
    return partition.__state?.toString();
  }

  private readonly current = new Map<string, string | null>();
  private readonly changed = new Set<string>();

  constructor(private readonly stored: (partition: Position) => Position | undefined = () => undefined) {}

  get(name: string): string | undefined {
    return (
      this.current.has(name) ? this.current.get(name) : this.stored(OffsetState.partitionOf(name))?.value
    )?.toString();
  }

  set(name: string, value: string | null): void {
    if (value === this.get(name)) return;
    this.current.set(name, value);
    this.changed.add(name);
  }

  get hasChanges(): boolean {
    return this.changed.size > 0;
  }

  takeChanges(): { readonly partition: Position; readonly offset: Position | null }[] {
    const changes = [...this.changed].map((name) => {
      const value = this.get(name);
      return { partition: OffsetState.partitionOf(name), offset: value === undefined ? null : { value } };
    });
    this.changed.clear();
    return changes;
  }
}
