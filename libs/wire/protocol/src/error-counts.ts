/**
 * How often each error code occurs in a response. As in Kafka, each field counts: a response for three partitions has three codes.
 * Source: AbstractResponse.errorCounts.
 */
export class ErrorCounts {
  /** The fields without an error. */
  none = 0;
  /** The other fields by code, in the order of their first occurrence; undefined if there are none. */
  failed: Map<number, number> | undefined = undefined;

  add(code: number, times = 1): void {
    if (code === 0) this.none += times;
    else {
      const sum = (this.failed?.get(code) ?? 0) + times;
      if (sum === 0) this.failed?.delete(code);
      else (this.failed ??= new Map()).set(code, sum);
      if (this.failed?.size === 0) this.failed = undefined;
    }
  }

  /** A negative `times` subtracts, for a response that is assembled from encodings with the same outer fields. */
  addAll({ none, failed }: ErrorCounts, times = 1): void {
    this.none += times * none;
    if (failed !== undefined) for (const [code, count] of failed) this.add(code, times * count);
  }
}
