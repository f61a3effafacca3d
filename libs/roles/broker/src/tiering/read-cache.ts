const READER_IDLE_MS = 10_000;

interface Entry {
  readonly value: unknown;
  readonly sizeBytes: number;
  readonly onEvicted: () => void;
  /** It was prefetched, and no reader has used it yet. */
  isUnread: boolean;
}

/** Something that can be downloaded. Its key is never used for other content. */
export interface Cacheable<T> {
  readonly key: string;
  download(): Promise<T>;
  sizeOf(value: T): number;
  onEvicted?(value: T): void;
}

/**
 * Caches what a broker has downloaded from tiered storage: chunks of segments, their indexes, and pages of manifests. The
 * least recently used entry is dropped first, and concurrent readers of a key share one download. The cache is in memory,
 * because on the disk it would compete with producers for I/O and the page cache.
 */
export class ReadCache {
  readonly #limitBytes: () => number;
  /** The entries, in the order of their last use. */
  readonly #entries = new Map<string, Entry>();
  readonly #downloads = new Map<string, Promise<unknown>>();
  /** When each partition was last read sequentially, least recent first. */
  readonly #readers = new Map<object, number>();
  #sizeBytes = 0;
  #unreadBytes = 0;

  constructor(limitBytes: () => number) {
    this.#limitBytes = limitBytes;
  }

  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  /** Prefetched chunks may take half of the cache. More would evict each other before their readers arrive. */
  get hasRoomToPrefetch(): boolean {
    return this.#unreadBytes < this.#limitBytes() / 2;
  }

  /** How far a partition may be prefetched. The partitions that are being read share a quarter of the cache. */
  prefetchBytesOf(partition: object, nowMs: number): number {
    this.#readers.delete(partition);
    this.#readers.set(partition, nowMs);
    for (const [each, readMs] of this.#readers) {
      if (nowMs - readMs < READER_IDLE_MS) break;
      this.#readers.delete(each);
    }
    return this.#limitBytes() / 4 / this.#readers.size;
  }

  /** The value, if it is in memory. */
  get<T>({ key }: Cacheable<T>): T | undefined {
    const entry = this.#entries.get(key);
    if (!entry) return undefined;
    this.#drop(key, entry);
    entry.isUnread = false;
    this.#add(key, entry);
    return entry.value as T;
  }

  async load<T>(item: Cacheable<T>): Promise<T> {
    return this.get(item) ?? this.#download(item, false);
  }

  /** Starts a download in the background. A failure is left to the reader that needs the value. */
  prefetch<T>(item: Cacheable<T>): void {
    if (!this.#entries.has(item.key)) this.#download(item, true).catch(() => undefined);
  }

  #download<T>(item: Cacheable<T>, isUnread: boolean): Promise<T> {
    const { key } = item;
    const running = this.#downloads.get(key) as Promise<T> | undefined;
    if (running) return running;
    const download = item
      .download()
      .then((value) => {
        this.#add(key, { value, sizeBytes: item.sizeOf(value), onEvicted: () => item.onEvicted?.(value), isUnread });
        this.#evictExcept(key);
        return value;
      })
      .finally(() => this.#downloads.delete(key));
    this.#downloads.set(key, download);
    return download;
  }

  #evictExcept(newest: string): void {
    const limitBytes = this.#limitBytes();
    for (const [key, entry] of this.#entries) {
      if (this.#sizeBytes <= limitBytes || key === newest) return;
      this.#drop(key, entry);
      entry.onEvicted();
    }
  }

  #add(key: string, entry: Entry): void {
    this.#entries.set(key, entry);
    this.#sizeBytes += entry.sizeBytes;
    if (entry.isUnread) this.#unreadBytes += entry.sizeBytes;
  }

  #drop(key: string, entry: Entry): void {
    this.#entries.delete(key);
    this.#sizeBytes -= entry.sizeBytes;
    if (entry.isUnread) this.#unreadBytes -= entry.sizeBytes;
  }
}
