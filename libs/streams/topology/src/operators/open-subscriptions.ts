import type { TaskContext } from "../graph/step";
import type { StoreKey } from "../ports";
import type { Mark } from "../stores/definition";

/** Above this size, all hashes are forgotten. That can only cause repeated results. */
const HASH_BYTES_MAX = 1024 * 1024;
/** An estimate of a hash and its slot in the map. */
const ENTRY_BYTES = 200;

/** What the left side of a foreign-key join knows about the subscriptions that have had no response yet, by primary key. */
export class OpenSubscriptions {
  private readonly hashes = new Map<StoreKey, Uint8Array | null>();
  private hashBytes = 0;
  /** The rows of an inner join that have left their partner. Each is certain to get a response. */
  private readonly moved = new Set<StoreKey>();
  /** Only `hasMoved` is committed. A task whose predecessor had such rows suspects every row, which only causes more tombstones. */
  private readonly isIncomplete: boolean;

  /** `hasMoved` is 1 while a row that has left its partner may still await its response, and otherwise -1. */
  constructor(private readonly hasMoved: Mark) {
    this.isIncomplete = hasMoved.value > 0;
  }

  /** The hash of the row's latest subscription, or undefined if it is unknown. */
  hashOf(key: StoreKey): Uint8Array | null | undefined {
    return this.hashes.get(key);
  }

  /** Whether the result with a former partner may still need a tombstone. */
  isUnretracted(key: StoreKey): boolean {
    return this.isIncomplete || this.moved.has(key);
  }

  onSent(key: StoreKey, hash: Uint8Array | null): void {
    if (this.hashBytes > HASH_BYTES_MAX) {
      this.hashes.clear();
      this.hashBytes = 0;
    }
    if (!this.hashes.has(key)) this.hashBytes += ENTRY_BYTES + key.length;
    this.hashes.set(key, hash);
  }

  onMoved(key: StoreKey): void {
    this.moved.add(key);
    this.hasMoved.value = 1;
  }

  onResolved(key: StoreKey): void {
    if (this.hashes.delete(key)) this.hashBytes -= ENTRY_BYTES + key.length;
    if (this.moved.delete(key) && this.moved.size === 0 && !this.isIncomplete) this.hasMoved.value = -1;
  }
}

export function openSubscriptions(join: string): (task: TaskContext) => OpenSubscriptions {
  const create = (task: TaskContext) => new OpenSubscriptions(task.mark(`moldau.unretracted ${join}`, -1));
  return (task) => task.shared(create);
}
