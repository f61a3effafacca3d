import type { StateDirectory, TaskState } from "@moldau/state-store";
import { storePlan } from "../../../../libs/streams/state-store/src/testing/fixtures";
import { STORES } from "./workload";

/** Without changelogs, every commit is written to the file. */
export function openTask(directory: StateDirectory, taskId: string): Promise<TaskState> {
  return directory.openTask(
    taskId,
    STORES.map((name) => storePlan(name, { changelog: undefined })),
  );
}

/** The number of a commit is stored as an offset of the first store. */
export function lastCommitOf(state: TaskState): number {
  return state.offsets().get(STORES[0])?.get(0) ?? 0;
}
