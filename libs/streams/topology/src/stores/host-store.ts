import { messageOf, StreamsError, UsageError } from "../errors";
import type { ByteStore, KeyRange, StoreKey } from "../ports";

/** A store of the host. Its errors are not the fault of a record, so they become errors that no handler can skip. */
export class HostStore implements ByteStore {
  constructor(
    private readonly name: string,
    private readonly store: ByteStore,
    private readonly isReadOnly: boolean,
  ) {}

  get(key: StoreKey): Uint8Array | undefined {
    try {
      return this.store.get(key);
    } catch (error) {
      throw this.failure(error);
    }
  }

  put(key: StoreKey, value: Uint8Array): void {
    this.checkWritable();
    try {
      this.store.put(key, value);
    } catch (error) {
      throw this.failure(error);
    }
  }

  delete(key: StoreKey): void {
    this.checkWritable();
    try {
      this.store.delete(key);
    } catch (error) {
      throw this.failure(error);
    }
  }

  expire(range: { readonly from: StoreKey; readonly to: StoreKey }): boolean {
    this.checkWritable();
    return this.store.expire?.(range) === true;
  }

  *range(range: KeyRange): Iterable<readonly [StoreKey, Uint8Array]> {
    try {
      yield* this.store.range(range);
    } catch (error) {
      throw this.failure(error);
    }
  }

  approximateCount(): number {
    return this.store.approximateCount();
  }

  private checkWritable(): void {
    if (this.isReadOnly) throw new UsageError(`store ${this.name} is read-only here`);
  }

  private failure(cause: unknown): StreamsError {
    return new StreamsError(`Store ${this.name} failed: ${messageOf(cause)}`, { cause });
  }
}
