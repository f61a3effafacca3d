// Reads the changes of all copied SQL views up to one commit, and writes them to their tables. A commit is a set of offsets at
// which the topics of the views are consistent with each other.
//
// Compaction removes a record in favor of a later one, which may belong to a later commit. After reading compacted offsets, the
// transfer therefore continues to a commit that it requests afterwards, until it has reached one without meeting compaction.
import { setTimeout as delay } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { RetriableError } from "@moldau/connect";
import { type CommittedView, VIEW_RANGES_MAX } from "@moldau/extensions";
import type { SqlServer } from "./sql-server";
import type { TableTransfer } from "./table-transfer";

const COMMIT_WAIT_MS = 30_000;
/** A new leader of a partition, or an open transaction, can hide its last records for a while. */
const STALL_MS_MAX = 30_000;
const RETRY_MS = 100;

export interface Commit {
  readonly views: readonly CommittedView[];
  /** When this commit was last known to be the latest, by `performance.now()`. */
  readonly latestMs: number;
}

/** When the commit of these views, which the server has just returned, was last the latest one of their database. */
export function latestMsOf(views: readonly CommittedView[] = []): number {
  return performance.now() - Math.max(0, ...views.map(({ lagMs = 0 }) => lagMs));
}

type Server = Pick<SqlServer, "commit" | "changes">;
type Table = Pick<TableTransfer, "rangeUpTo" | "apply">;

/** Resolves with the commit that the tables have reached. `tables` are in the order of the views. */
export async function transfer(first: Commit, tables: readonly Table[], server: Server): Promise<Commit> {
  let commit = first;
  while (await readUpTo(commit, tables, server)) commit = await nextCommit(commit, server);
  return commit;
}

/** Resolves with whether it has met compacted offsets. */
async function readUpTo({ views }: Commit, tables: readonly Table[], server: Server): Promise<boolean> {
  let isCompacted = false;
  for (let movedMs = performance.now(); ;) {
    const behind = tables.flatMap((table, index) => {
      const range = table.rangeUpTo(views[index]!);
      return range ? { table, range } : [];
    });
    if (behind.length === 0) return isCompacted;
    const requested = behind.slice(0, VIEW_RANGES_MAX);
    const pages = await server.changes(requested.map(({ range }) => range));
    for (const [index, { table }] of requested.entries()) await table.apply(pages[index]!);
    isCompacted ||= pages.some(({ compacted }) => compacted);
    if (requested.some(({ range }, index) => pages[index]!.next > range.from)) movedMs = performance.now();
    else if (performance.now() - movedMs < STALL_MS_MAX) await delay(RETRY_MS);
    else throw new RetriableError(`The topic of ${requested[0]!.range.name} cannot be read to its last commit.`);
  }
}

async function nextCommit({ views: before }: Commit, server: Server): Promise<Commit> {
  const request = { views: before.map(({ name, end }) => ({ name, position: end })), waitMs: 0 };
  for (const endMs = performance.now() + COMMIT_WAIT_MS; ; await delay(RETRY_MS)) {
    const { views, obstacle } = await server.commit(request);
    if (obstacle?.kind === "pending" && performance.now() < endMs) continue;
    if (obstacle) throw new RetriableError(obstacle.message);
    const replaced = views.find((view, index) => !continues(before[index]!, view));
    if (replaced) throw new RetriableError(`The view ${replaced.name} has been replaced during its load.`);
    return { views, latestMs: latestMsOf(views) };
  }
}

function continues(before: CommittedView, { end, columns }: CommittedView): boolean {
  return end.log === before.end.log && end.offset >= before.end.offset && isDeepStrictEqual(columns, before.columns);
}
