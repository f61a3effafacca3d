// Moves stores between the files of tasks. A task's id begins with the number of its subtopology, which changes when streams are
// added or reordered, whereas a store's name stays the same.
import { setImmediate as nextIteration } from "node:timers/promises";
import type { StorePlan, SubtopologyPlan } from "@moldau/topology";
import { type ChangelogOffsets, filterOffsets, mergeOffsets } from "../offsets";
import { type Change, sizeOf } from "../stores/overlay-store";
import { TaskFiles, type TaskLocation } from "./task-files";

export type StoreGroup = Pick<SubtopologyPlan, "id" | "stores">;

const BATCH_BYTES = 4 * 2 ** 20;
/** A partition number that cannot exist. A store's offsets contain it while the store is being copied. */
const INCOMPLETE = -(2 ** 31);

/**
 * Copies each store whose subtopology has a new number to the file of its new task, and then clears the original. An
 * interrupted copy is repeated at the next start.
 */
export async function relocateStores(
  location: Omit<TaskLocation, "taskId">,
  tasks: ReadonlyMap<string, ChangelogOffsets>,
  subtopologies: readonly StoreGroup[],
): Promise<void> {
  const listed = new Set([...tasks.values()].flatMap((offsets) => [...offsets.keys()]));
  for (const [taskId, offsets] of tasks) {
    const [from, partition] = taskId.split("_");
    // Earlier releases do not list a store without a changelog, so any file may have it.
    const mayBeHere = ({ name, changelog }: StorePlan): boolean =>
      offsets.has(name) || (!changelog && !listed.has(name));
    const moves = subtopologies
      .filter(({ id }) => partition !== undefined && String(id) !== from)
      .flatMap(({ id, stores }) => stores.filter(mayBeHere).map((store) => ({ store, to: `${id}_${partition}` })));
    if (moves.length === 0) continue;
    const source = await TaskFiles.open({ ...location, taskId }, []);
    try {
      for (const { store, to } of moves) {
        if (source.layoutOf(store.name) !== store.layout || !hasCompleteStore(source, store.name)) continue;
        const target = await TaskFiles.open({ ...location, taskId: to }, [store]);
        // Closing syncs the copy before the original is removed.
        await copyStore(store.name, { source, target }).finally(() => target.close());
        source.clear(store.name);
      }
    } finally {
      await source.close();
    }
  }
}

function hasCompleteStore(files: TaskFiles, name: string): boolean {
  const offsets = files.offsets.get(name);
  return offsets === undefined ? files.store(name).approximateCount() > 0 : !offsets.has(INCOMPLETE);
}

/** Copies a store, unless the target has it already. The target's store is then more recent, or is a finished copy. */
async function copyStore(name: string, { source, target }: { source: TaskFiles; target: TaskFiles }): Promise<void> {
  if (hasCompleteStore(target, name)) return;
  target.clear(name);
  const others = target.offsets;
  const batch: Change[] = [];
  const write = (offsets: ChangelogOffsets): void =>
    target.write(new Map([[name, batch.splice(0)]]), mergeOffsets(others, offsets));
  let bytes = 0;
  for (const entry of source.store(name).range({})) {
    batch.push(entry);
    bytes += sizeOf(...entry);
    if (bytes < BATCH_BYTES) continue;
    write(new Map([[name, new Map([[INCOMPLETE, 0]])]]));
    bytes = 0;
    await nextIteration();
  }
  write(filterOffsets(source.offsets, (store) => store === name));
}
