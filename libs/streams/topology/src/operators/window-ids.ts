import type { StoreKey } from "../ports";
import type { WindowRecords } from "../stores/window-store";
import type { TimeWindows } from "./windows";

const BYTES_MAX = 128 * 1024;
/** An estimate of an id without its key. */
const ID_BYTES = 80;

/**
 * The store ids of the windows that contain a time. For hopping windows, the ids of recent keys are reused: V8 must flatten and hash each
 * new string before a lookup, which costs more than the update of the window.
 */
export class WindowIds {
  private readonly recent = new Map<StoreKey, { readonly firstMs: number; readonly ids: StoreKey[] }>();
  private bytes = 0;

  constructor(
    private readonly store: Pick<WindowRecords, "startId">,
    private readonly windows: TimeWindows,
  ) {}

  /** The ids of the windows that start at `firstMs` and then at each advance, at least up to `lastMs`. */
  of(key: StoreKey, firstMs: number, lastMs: number): readonly StoreKey[] {
    const { sizeMs, advanceMs } = this.windows;
    if (advanceMs === sizeMs) return [this.store.startId(key, firstMs)];
    if (this.bytes > BYTES_MAX) {
      this.recent.clear();
      this.bytes = 0;
    }
    let known = this.recent.get(key);
    if (known?.firstMs !== firstMs) {
      known = { firstMs, ids: [] };
      this.recent.set(key, known);
    }
    const { ids } = known;
    for (let startMs = firstMs + ids.length * advanceMs; startMs <= lastMs; startMs += advanceMs) {
      ids.push(this.store.startId(key, startMs));
      this.bytes += ID_BYTES + key.length;
    }
    return ids;
  }
}
