/**
 * Implements http.offset.mode=CHAINING for an API that returns what has changed since a time. Plain chaining requests the
 * offset of the last record. That loses records if a page ends among equal times, if a record with the latest time appears
 * later, or if the newest record comes first.
 *
 * Each request therefore overlaps the records that were read. A position has `offset`, the latest time read, and `from`, the
 * time to request: the one before `offset`, until the API proves to include the time that it is given. `seen` has the
 * fingerprints (hashes) of the records at `offset`, and `skip` their number. A *rank* is an offset as a comparable number.
 */
import { ConfigError, type Decimal, type Value } from "@moldau/connect";
import { looksLikeTime, rankOf, successorOf } from "./ordered-offsets";
import { fingerprintOf, offsetIn, type Page, pageOf, type PagePosition, type Response } from "./paging";
import type { SourceSettings } from "./source-config";

export interface ChainApi {
  /** Requests the first page for an offset, or the page at a URL. */
  request(offset: string, url?: string): Promise<Response>;
  /** The records after `offset` cannot all be reached. */
  reportGap(gap: { message: string; offset: string }): void;
}

interface Item {
  readonly value: Value;
  readonly offset: string;
  readonly rank: Decimal;
  readonly fingerprint: string;
}

/** The responses that are held at once. Newer pages beyond this are requested again later. */
const BYTES_MAX = 32 << 20;
/** A larger group is identified by its number of records, to keep the stored offset small. */
const FINGERPRINTS_MAX = 5000;

export class OrderedChain {
  /** The size of the largest page so far. A shorter page cannot have been cut off by the API's page limit. */
  private pageSizeMax = 0;
  /** The latest records have changed without a new time. If that repeats, they have a field that changes with each request. */
  private isVolatile = false;
  /** What the offset means to an API with descending pages. */
  private direction: "since" | "before" | undefined;
  /** A repeated request has confirmed that the pages go from old to new. */
  private isAscending = false;

  constructor(
    private readonly api: ChainApi,
    private readonly settings: SourceSettings,
  ) {}

  /** Requests the records after a position, and returns the unread ones from old to new. */
  async next(position: PagePosition): Promise<Page> {
    const { offset, from = offset } = position;
    const response = await this.api.request(from);
    const first = this.itemsOf(response);
    if (first?.length === 0) return { records: [], next: position, hasMore: false };
    if (!first || !(await this.isOrdered(first, position))) {
      // The plain way of chaining knows nothing of the overlap.
      return pageOf(from === offset ? response : await this.api.request(offset), position, this.settings);
    }
    const mayBeCut = first.length >= this.pageSizeMax && response.nextUrl === undefined;
    this.pageSizeMax = Math.max(this.pageSizeMax, first.length);
    const items = await this.withLinkedPages(response, first, position);
    const page = this.pageOf(items, position);
    if (!mayBeCut) return page;
    if (isDescending(first)) await this.checkOverlap(items, position);
    else if (!page.hasMore && page.records.length === 0) return (await this.passFullPage(first, position)) ?? page;
    return page;
  }

  /** Returns undefined if an offset is opaque. */
  private itemsOf({ values }: Response): Item[] | undefined {
    const items = values.map((value) => {
      const offset = offsetIn(value, this.settings);
      return { value, offset, rank: rankOf(offset)!, fingerprint: fingerprintOf(value) };
    });
    if (items.every(({ rank }) => rank)) return items;
    if (this.settings["http.offset.order"] !== "increasing") return undefined;
    throw new ConfigError("http.offset.order=increasing needs offsets that are numbers or times in ISO 8601.", {
      key: "http.offset.order",
    });
  }

  /**
   * Whether the offsets need the overlapping requests of this class. Unique IDs in ascending order do not, and neither does an
   * API that uses the offset to walk into the past.
   */
  private async isOrdered(items: readonly Item[], { offset, from }: PagePosition): Promise<boolean> {
    const order = this.settings["http.offset.order"];
    if (order !== "auto") return order === "increasing";
    // Older records show a walk into the past, unless the API returns the same page for an older offset.
    if (items.some((item) => compare(item, from ?? offset) < 0)) return isDescending(items) && this.returnsLater(items);
    if (from !== undefined) return true;
    if (!isDescending(items)) {
      const hasTies = new Set(items.map((item) => item.offset)).size < items.length;
      return hasTies || looksLikeTime(items[0]!.offset);
    }
    // These records are newer than the offset, so a burst of new records may have misled an earlier test.
    if (this.direction === "before") this.direction = undefined;
    return this.returnsLater(items);
  }

  /** Whether a request with the last offset of a descending page returns the earlier part of that page again. */
  private async returnsLater(items: readonly Item[]): Promise<boolean> {
    const oldest = items.at(-1)!.offset;
    const newer = new Set(items.map(({ offset }) => offset).filter((offset) => offset !== oldest));
    this.direction ??= this.itemsOf(await this.api.request(oldest))?.some(({ offset }) => newer.has(offset))
      ? "since"
      : "before";
    return this.direction === "since";
  }

  /** Follows the links until the pages join the records that were read. Returns the records from old to new. */
  private async withLinkedPages(response: Response, first: Item[], { offset, from = offset }: PagePosition) {
    const pages = [{ items: first, bytes: response.bytes }];
    const visited = new Set<string>();
    let heldBytes = response.bytes;
    let direction = 0;
    for (let url = response.nextUrl, last = first.at(-1)!; ;) {
      direction ||= await this.directionOf(first, pages.at(-1)!.items, from);
      // Ascending pages have passed the offset, or descending pages have reached back before it.
      const isEnough = direction * compare(last, offset) > 0;
      if (isEnough || url === undefined || visited.has(url)) break;
      visited.add(url);
      const next = await this.api.request(from, url);
      const items = this.itemsOf(next) ?? [];
      if (items.length === 0) break;
      pages.push({ items, bytes: next.bytes });
      [url, last] = [next.nextUrl, items.at(-1)!];
      for (heldBytes += next.bytes; heldBytes > BYTES_MAX && pages.length > 2; heldBytes -= pages.shift()!.bytes) {
        const needed =
          direction < 0
            ? pages[1]!.items.every((item) => compare(item, offset) <= 0)
            : pages[0]!.items.some((item) => compare(item, offset) >= 0);
        if (needed)
          throw new ConfigError(
            `The records of one offset exceed ${BYTES_MAX} bytes. Choose a finer field for http.offset.json.pointer.`,
          );
      }
    }
    const items = withoutRepeats(pages.map((page) => page.items));
    return (direction < 0 ? items.reverse() : items).sort((a, b) => a.rank.compare(b.rank));
  }

  /** Positive for pages from old to new, negative for the reverse, and zero while the pages do not show it. */
  private async directionOf(first: readonly Item[], latest: readonly Item[], from: string): Promise<number> {
    const within = latest.at(-1)!.rank.compare(latest[0]!.rank);
    const across = latest[0]!.rank.compare(first[0]!.rank);
    if (within !== 0 || across <= 0) return within || across;
    // A burst also pushes newer records onto the later pages of a newest-first list. Its first page then has them too.
    this.isAscending ||= !this.hasLater(await this.api.request(from), first[0]!.offset);
    return this.isAscending ? 1 : 0;
  }

  /** Selects the unread records among the sorted items, and computes the position after each group of equal offsets. */
  private pageOf(items: readonly Item[], position: PagePosition): Page {
    const requested = position.from ?? position.offset;
    const isInclusive = items.some((item) => compare(item, requested) <= 0);
    const records: Page["records"][number][] = [];
    let next = isInclusive ? { ...position, from: position.offset } : position;
    for (const group of groupsOf(items.filter((item) => compare(item, position.offset) >= 0))) {
      const isLatest = compare(group[0]!, position.offset) === 0;
      const unread = isLatest ? this.unreadOf(group, position) : group;
      if (unread.length === 0) continue;
      const { offset } = group[0]!;
      const known = isLatest && !this.isVolatile ? position.seen?.split(" ") : undefined;
      const fingerprints = [...(known ?? []), ...(known ? unread : group).map(({ fingerprint }) => fingerprint)];
      const earlierOffset = isLatest ? requested : next.offset;
      next = {
        offset,
        skip: group.length,
        from: isInclusive ? offset : earlierOffset,
        ...(fingerprints.length <= FINGERPRINTS_MAX && { seen: fingerprints.join(" ") }),
      };
      for (const item of unread)
        records.push({ value: item.value, position: item === unread.at(-1) ? next : undefined });
    }
    return { records, next, hasMore: next.offset !== position.offset || (next.from ?? next.offset) !== requested };
  }

  /** Returns the records at the latest offset that are not in `seen`. Without usable fingerprints, it skips them by their number. */
  private unreadOf(group: readonly Item[], { seen, skip }: PagePosition): Item[] {
    if (seen === undefined) return group.slice(skip);
    const counts = new Map<string, number>();
    for (const fingerprint of seen.split(" ")) counts.set(fingerprint, (counts.get(fingerprint) ?? 0) + 1);
    const unread = group.filter(({ fingerprint }) => {
      const count = counts.get(fingerprint) ?? 0;
      counts.set(fingerprint, count - 1);
      return count <= 0;
    });
    const wasVolatile = this.isVolatile;
    this.isVolatile = unread.length === group.length;
    return wasVolatile && this.isVolatile ? group.slice(skip) : unread;
  }

  /**
   * Continues after a page that is filled by records with the same time. A page without new records either is the end, or is
   * filled by one time. Only a request for a later time can tell.
   */
  private async passFullPage(items: readonly Item[], position: PagePosition): Promise<Page | undefined> {
    const { offset, from = offset } = position;
    if ((items.length === 1 && from === offset) || !rankOf(offset)) return undefined;
    const later = from === offset ? successorOf(offset) : offset;
    if (!this.hasLater(await this.api.request(later), offset)) return undefined;
    // The later records may have just been added.
    const again = await this.api.request(from);
    if (this.hasLater(again, offset) || again.values.length > items.length || again.nextUrl !== undefined)
      return { records: [], next: position, hasMore: true };
    if (items.length > 1)
      this.reportGap(
        `A page is filled by ${items.length} records with the offset ${offset}, so any others with that offset are skipped.`,
        from,
      );
    return { records: [], next: { offset: later, skip: 0, from: later }, hasMore: true };
  }

  /**
   * Reports a gap if records may have been missed. A page of the newest records must reach back to those that were read,
   * unless these have changed or the page has room.
   */
  private async checkOverlap(items: readonly Item[], { offset, from, skip }: PagePosition): Promise<void> {
    if (from === undefined || skip === 0 || compare(items[0]!, offset) <= 0) return;
    const widest = await this.api.request(this.settings["http.initial.offset"]).catch(() => undefined);
    this.pageSizeMax = Math.max(this.pageSizeMax, widest?.values.length ?? 0);
    if (this.pageSizeMax > items.length) return;
    this.reportGap(
      `A page has only the newest ${items.length} records, so any between the offsets ${offset} and ${items[0]!.offset} are skipped.`,
      from,
    );
  }

  private hasLater(response: Response, offset: string): boolean {
    return this.itemsOf(response)?.some((item) => compare(item, offset) > 0) ?? false;
  }

  private reportGap(message: string, from: string): void {
    this.api.reportGap({ message, offset: from });
  }
}

/** Compares a record with an offset. Every record is after an initial offset that has no rank. */
function compare({ rank }: Item, offset: string): number {
  const other = rankOf(offset);
  return other ? rank.compare(other) : 1;
}

function isDescending(items: readonly Item[]): boolean {
  return items[0]!.rank.compare(items.at(-1)!.rank) > 0;
}

/** New records shift the pages, so a record can be on several. Its last place is the one among its neighbors. */
function withoutRepeats(pages: readonly (readonly Item[])[]): Item[] {
  const lastPages = new Map(pages.flatMap((page) => page.map(({ fingerprint }) => [fingerprint, page] as const)));
  return pages.flatMap((page) => page.filter(({ fingerprint }) => lastPages.get(fingerprint) === page));
}

function groupsOf(sorted: readonly Item[]): Item[][] {
  const groups: Item[][] = [];
  for (const item of sorted) {
    if (groups.at(-1)?.[0]!.rank.compare(item.rank) === 0) groups.at(-1)!.push(item);
    else groups.push([item]);
  }
  return groups;
}
