/**
 * Works on up to `concurrency` items at once. After a failure it starts no more, waits for those that are running,
 * and throws the first error, so that nothing continues in the background. p-map would not wait for them.
 */
export async function forEachLimited<T>(
  items: Iterable<T>,
  concurrency: number,
  work: (item: T) => Promise<unknown>,
): Promise<void> {
  const queue = [...items];
  const errors: unknown[] = [];
  let next = 0;
  const run = async (): Promise<void> => {
    try {
      while (next < queue.length && errors.length === 0) await work(queue[next++]!);
    } catch (error) {
      errors.push(error);
    }
  };
  await Promise.all(Array.from({ length: Math.min(concurrency, queue.length) }, run));
  if (errors.length > 0) throw errors[0];
}
