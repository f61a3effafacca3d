import { randomUUID } from "node:crypto";
import type { CallOptions, ObjectStore } from "./object-store";
import { isFailure } from "./object-store-error";

/**
 * Tries both conditions of `swap` on a scratch object. Some S3 stores accept the conditions and write regardless, so a caller that
 * relies on them for fencing has to check first.
 */
export async function enforcesConditions(store: ObjectStore, options: CallOptions = {}): Promise<boolean> {
  const key = `probe-${randomUUID()}`;
  const swap = (text: string, expected: string | null) => store.swap(key, Buffer.from(text), { expected, ...options });
  try {
    const first = await swap("first", null);
    return (
      first !== undefined &&
      (await swap("created twice", null)) === undefined &&
      (await swap("second", first)) !== undefined &&
      (await swap("based on the first", first)) === undefined
    );
  } catch (error) {
    if (isFailure(error, "unsupported")) return false;
    throw error;
  } finally {
    await store.delete(key, options).catch(() => undefined);
  }
}
