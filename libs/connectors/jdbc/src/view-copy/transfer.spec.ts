import type { CommittedView, ViewChanges, ViewCommit, ViewRange } from "@moldau/extensions";
import { transfer } from "./transfer";

const viewAt = (offset: number, log = "log"): CommittedView => ({ name: "v", columns: [], end: { log, offset } });

/** The server returns ten offsets at a time. Those before `compactedEnd` have gaps. */
async function run(first: number, later: ViewCommit[], compactedEnd: number) {
  let offset = 0;
  const table = {
    rangeUpTo: ({ end }: CommittedView) =>
      offset < end.offset ? { name: "v", columnCount: 0, from: offset, to: end } : undefined,
    apply: ({ next }: ViewChanges) => Promise.resolve(void (offset = next)),
  };
  const pageOf = ({ from, to }: ViewRange): ViewChanges => ({
    next: Math.min(from + 10, to.offset),
    rows: [],
    deletes: [],
    compacted: from < compactedEnd ? { deleteRetentionMs: 1 } : undefined,
  });
  const server = {
    commit: () => Promise.resolve(later.shift()!),
    changes: (ranges: readonly ViewRange[]) => Promise.resolve(ranges.map(pageOf)),
  };
  const { views } = await transfer({ views: [viewAt(first)], latestMs: 0 }, [table], server);
  return { written: offset, recorded: views[0]!.end.offset };
}

it("ends at the first commit if nothing is compacted", async () => {
  expect(await run(25, [], 0)).toEqual({ written: 25, recorded: 25 });
});

it("ends only at a commit that it has reached without meeting compaction", async () => {
  const later = [40, 50, 60].map((offset) => ({ views: [viewAt(offset)] }));
  expect(await run(25, later, 30)).toEqual({ written: 50, recorded: 50 });
});

it("gives up if the view is replaced or stops meanwhile", async () => {
  await expect(run(25, [{ views: [viewAt(40, "other")] }], 30)).rejects.toThrow("has been replaced");
  await expect(run(25, [{ obstacle: { kind: "stopped", message: "It is paused." } }], 30)).rejects.toThrow("paused");
});
