import { errorKindOf } from "../errors";

/** Writes a batch. After a `DataError`, it writes the halves in order, until each record at fault is alone and can be rejected. */
export async function putIsolating<R>(
  records: readonly R[],
  put: (records: readonly R[]) => Promise<void>,
  reject: (record: R, error: Error) => Promise<void> | void,
): Promise<void> {
  try {
    await put(records);
  } catch (error) {
    if (errorKindOf(error) !== "data") throw error;
    if (records.length === 1) return reject(records[0]!, error as Error);
    const middle = records.length >> 1;
    await putIsolating(records.slice(0, middle), put, reject);
    await putIsolating(records.slice(middle), put, reject);
  }
}
