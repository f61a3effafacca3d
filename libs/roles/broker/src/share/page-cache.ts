import type { Page } from "./read-page";

/** New records are read in large pages, which serve many fetches. A retry usually needs one batch. */
const NEW_BYTES = 1024 * 1024;
const RETRY_BYTES = 64 * 1024;
const PAGES_MAX = 4;
/** The memory budget for the pages of all share-partitions of a broker. Above it, pages are small and are dropped after their first use. */
const BUDGET_BYTES = 32 * 1024 * 1024;

/** The memory of cached pages, and of reads in progress. */
export interface PageBudget {
  usedBytes: number;
}

/** The pages that a share-partition has read recently, the most recently used last. A page is the batches of one read of the log. */
export class PageCache {
  #pages: Page[] = [];
  #wasUsed = false;

  constructor(private readonly budget: PageBudget) {}

  at(offset: number): Page | undefined {
    const pages = this.#pages;
    for (let i = pages.length - 1; i >= 0; i--) {
      const page = pages[i]!;
      if (offset < page.firstOffset || offset >= page.endOffset) continue;
      if (i < pages.length - 1) pages.push(...pages.splice(i, 1));
      this.#wasUsed = true;
      return page;
    }
    return undefined;
  }

  /** Calls `read` with the size for the page, and keeps the result. Returns whether there was a page. */
  async load(isNew: boolean, read: (maxBytes: number) => Promise<Page | undefined>): Promise<boolean> {
    const { budget } = this;
    const maxBytes = isNew && budget.usedBytes + NEW_BYTES <= BUDGET_BYTES ? NEW_BYTES : RETRY_BYTES;
    budget.usedBytes += maxBytes;
    try {
      const page = await read(maxBytes);
      if (page === undefined) return false;
      budget.usedBytes += page.sizeBytes;
      this.#pages.push(page);
      if (this.#pages.length > PAGES_MAX) this.#release(this.#pages.shift()!);
      return true;
    } finally {
      budget.usedBytes -= maxBytes;
    }
  }

  /** Drops the pages below the start offset, and all pages if the budget is exceeded. */
  trim(startOffset: number): void {
    const upTo = this.budget.usedBytes > BUDGET_BYTES ? Infinity : startOffset;
    for (let i = this.#pages.length - 1; i >= 0; i--) {
      if (this.#pages[i]!.endOffset <= upTo) this.#release(this.#pages.splice(i, 1)[0]!);
    }
  }

  /** Drops all pages if none was used since the previous call. */
  sweep(): void {
    if (!this.#wasUsed) this.clear();
    this.#wasUsed = false;
  }

  clear(): void {
    this.trim(Infinity);
  }

  #release(page: Page): void {
    this.budget.usedBytes -= page.sizeBytes;
    page.release();
  }
}
