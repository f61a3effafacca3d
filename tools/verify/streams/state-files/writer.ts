// The process that the test kills. It continues after the last commit in the file, and prints the number of each commit that it makes.
import { writeSync } from "node:fs";
import { SeededRandom } from "@moldau/base";
import { openStateDirectory } from "@moldau/state-store";
import { openFiles } from "../../../../libs/streams/state-store/src/sqlite/open-files";
import { offsetOf } from "../../../../libs/streams/state-store/src/testing/fixtures";
import { lastCommitOf, openTask } from "./task";
import { changesOf, commitsOf, keyOf, storeOf, STORES, valueOf, type Workload } from "./workload";

export interface WriterOptions {
  readonly path: string;
  readonly workload: Workload;
  readonly lastCommit: number;
  /** The probability that the limit of open files closes the file after a commit. */
  readonly reopenChance: number;
}

async function write({ path, workload, lastCommit, reopenChance }: WriterOptions): Promise<void> {
  const directory = await openStateDirectory({ path, applicationId: "app" });
  const [state, other] = [await openTask(directory, "0_0"), await openTask(directory, "0_1")];
  if (state.discarded !== undefined) throw new Error(state.discarded);
  openFiles.countMax = 1;
  other.store(STORES[0]).put("key", Buffer.from("value"));
  other.commit(new Map());
  const random = new SeededRandom(workload.seed + lastCommit);
  for (const commit of commitsOf(workload).slice(lastCommitOf(state), lastCommit)) {
    for (const { id, isDeletion } of changesOf(workload, commit)) {
      const store = state.store(storeOf(id));
      if (isDeletion) store.delete(keyOf(id));
      else store.put(keyOf(id), Buffer.from(valueOf(id, commit.number), "latin1"));
    }
    state.commit(offsetOf(STORES[0], commit.number));
    writeSync(1, `${commit.number}\n`);
    if (random.chance(reopenChance)) other.store(STORES[0]).get("key");
  }
  await directory.close();
}

void write(JSON.parse(process.argv[2]!) as WriterOptions);
