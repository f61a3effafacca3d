// Detects an API that adds new records at the start of its list, which SIMPLE_INCREMENTING cannot follow because it counts
// records. With such an API, the list grows but still ends with the same record.
import { fingerprintOf, type Page, type PagePosition, type Response } from "./paging";

export class ListEnd {
  /** Where the current series of pages began. */
  private start: PagePosition | undefined;

  constructor(private readonly request: (offset: string) => Promise<Response>) {}

  /** `page` was read at `position`. */
  async review(page: Page, position: PagePosition): Promise<Page> {
    const record = page.records.at(-1);
    if (record === undefined) {
      this.start = position;
      return { ...page, next: position };
    }
    this.start ??= position;
    const { start } = this;
    const last = fingerprintOf(record.value);
    return { ...page, next: { ...page.next, last }, hasShifted: last === start.last && (await this.hasMoved(start)) };
  }

  /**
   * Whether the record before `offset` has changed. The same last record alone proves nothing, because two records can be
   * equal.
   */
  private async hasMoved({ offset, last }: PagePosition): Promise<boolean> {
    const [value] = (await this.request(String(BigInt(offset) - 1n))).values;
    return value !== undefined && fingerprintOf(value) !== last;
  }
}
