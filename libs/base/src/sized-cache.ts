/** Drops the least recently used entries beyond a total size. The newest stays even if it is larger than that. */
export class SizedCache<K, V> {
  private readonly entries = new Map<K, { value: V; sizeBytes: number }>();
  private totalBytes = 0;
  private newest: K | undefined;

  constructor(private readonly bytesMax: number) {}

  get(key: K): V | undefined {
    const entry = this.entries.get(key);
    if (entry && key !== this.newest) {
      this.entries.delete(key);
      this.entries.set(key, entry);
      this.newest = key;
    }
    return entry?.value;
  }

  set(key: K, value: V, sizeBytes: number): void {
    this.delete(key);
    for (const oldest of this.entries.keys()) {
      if (this.totalBytes + sizeBytes <= this.bytesMax) break;
      this.delete(oldest);
    }
    this.entries.set(key, { value, sizeBytes });
    this.totalBytes += sizeBytes;
    this.newest = key;
  }

  delete(key: K): void {
    this.totalBytes -= this.entries.get(key)?.sizeBytes ?? 0;
    this.entries.delete(key);
  }
}
