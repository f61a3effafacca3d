import { afterPrefix } from "../bytes/binary";
import { toStoreKey } from "../bytes/text";
import type { KeyRange, KeyValueEntry } from "../ports";
import type { Formats } from "../serdes/codec";
import type { KeyValueStore } from "./api";
import type { StoreContext } from "./definition";
import { PlainLayout } from "./layout";
import { RecordStore } from "./record-store";

export class KeyValueRecords extends RecordStore<PlainLayout> {
  readonly api: KeyValueStore<unknown, unknown> = {
    kind: "keyValue",
    get: (key) => this.peek(this.idOf(key))?.value ?? null,
    getTimestamped: (key) => this.peek(this.idOf(key)),
    range: (from, to) => this.scan(this.rangeOf(from, to)),
    reverseRange: (from, to) => this.scan({ reverse: true, ...this.rangeOf(from, to) }),
    all: () => this.scan({}),
    reverseAll: () => this.scan({ reverse: true }),
    prefixScan: (prefix) => this.scan({ from: toStoreKey(prefix), to: afterPrefix(toStoreKey(prefix)) }),
    approximateNumEntries: () => this.current().bytes.approximateCount(),
    put: (key, value, timestampMs = this.scope.timestampMs) => {
      this.put({ id: this.idOf(key), value, timestampMs, recordMs: timestampMs, headers: this.scope.headers });
    },
    putIfAbsent: (key, value) => {
      const existing = this.api.get(key);
      if (existing === null) this.api.put(key, value);
      return existing;
    },
    delete: (key) => {
      const existing = this.api.get(key);
      this.api.put(key, null);
      return existing;
    },
  };

  constructor(context: StoreContext, formats: Formats, isCached: boolean) {
    super(context, formats, new PlainLayout(context.bytes), isCached);
  }

  private rangeOf(from: unknown, to: unknown): KeyRange {
    return { from: from === null ? undefined : this.idOf(from), to: to === null ? undefined : this.idOf(to) + "\0" };
  }

  private *scan(range: KeyRange): Iterable<KeyValueEntry<unknown, unknown>> {
    if (range.from !== undefined && range.to !== undefined && range.from >= range.to) return;
    for (const [id, stored] of this.current().bytes.range(range)) yield { key: this.keyOf(id), ...this.decode(stored) };
  }
}

/** The store of an operator that has a format of its own. */
export class InternalRecords extends RecordStore<PlainLayout> {
  readonly api = undefined;
  /** Called before a commit, for an operator that delays its changelog records. */
  onCommit: (() => void) | undefined;

  constructor(
    private readonly context: StoreContext,
    formats: Formats,
  ) {
    super(context, formats, new PlainLayout(context.bytes), false);
  }

  get changelog() {
    return this.context.log;
  }

  override checkpoint(): void {
    this.onCommit?.();
  }
}
