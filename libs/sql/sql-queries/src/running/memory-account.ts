import { HttpError } from "@moldau/services-kit";
import type { Memory } from "@moldau/sql";
import { LIMIT_KEYS, type Limits } from "../settings";

/** The memory of one query, as a part of that of all queries. */
export class MemoryAccount implements Memory {
  private bytes = 0;

  constructor(
    private readonly total: { bytes: number },
    private readonly limits: Limits,
  ) {}

  get bytesMax(): number {
    return this.limits.queryBytesMax;
  }

  charge(bytes: number): void {
    this.bytes += bytes;
    this.total.bytes += bytes;
    if (bytes <= 0) return;
    const { queryBytesMax, totalBytesMax } = this.limits;
    if (this.bytes > queryBytesMax) {
      throw new HttpError(
        400,
        `The query needs more than ${queryBytesMax} bytes for its sort, groups or state. ` +
          `Narrow it with WHERE or LIMIT, make it a persistent query with CREATE TABLE AS SELECT, or raise ${LIMIT_KEYS.queryBytesMax}. ` +
          'For data larger than memory, use moldau query "SELECT …", which runs DuckDB on your own machine.',
      );
    }
    if (this.total.bytes > totalBytesMax) {
      throw new HttpError(
        503,
        `The running queries need more than ${totalBytesMax} bytes. Try again later, or raise ${LIMIT_KEYS.totalBytesMax}.`,
      );
    }
  }

  close(): void {
    this.charge(-this.bytes);
  }
}
