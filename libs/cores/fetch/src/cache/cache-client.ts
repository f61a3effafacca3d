import type { CachedConsumer } from "./cached-consumer";

/** What the cache knows of one connection. */
export class CacheClient {
  /** Set while the cache serves its fetches. */
  consumer: CachedConsumer | undefined;
  /** The small responses in a row that it has received from its broker; see `SMALL_READS`. */
  smallReads = 0;
  hasLeft = false;

  /** Its partitions by topic name, while the cache serves it. */
  get topics(): Iterable<string> {
    return this.consumer?.positions.topics.keys() ?? [];
  }
}
