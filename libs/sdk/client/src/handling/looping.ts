import type { Consumer } from "../api";

/** The consumers that `each` or `for await` is reading. Their positions include prefetched records that are not handled yet. */
export const looping = new WeakSet<Consumer>();
