// A process for crash.spec.ts. Commit n sets the keys 0 to 699 of two stores to n, and has the offset n.
// With the argument "crash", the process dies in each journal, as it would of a fault in LMDB.
import { openStateDirectory } from "../directory/state-directory";
import { LmdbFile } from "../lmdb/lmdb-file";
import { offsetOf, storePlan } from "./fixtures";

async function main(path: string): Promise<void> {
  const directory = await openStateDirectory({ path, applicationId: "app" });
  // A store without a changelog makes every commit write to the file.
  const state = await directory.openTask("0_0", [storePlan("a"), storePlan("b", { changelog: undefined })]);
  const first = (state.offsets().get("a")?.get(0) ?? 0) + 1;
  for (let commit = first; ; commit++) {
    for (const store of [state.store("a"), state.store("b")]) {
      for (let key = 0; key < 700; key++) store.put(String(key), Buffer.from(String(commit)));
    }
    state.commit(offsetOf("a", commit));
    if (commit === first + 2) await new Promise((resolve) => process.stdout.write("writing\n", resolve));
  }
}

if (process.argv[3] === "crash")
  LmdbFile.prototype.writeInParts = () =>
    void process.kill(process.pid, process.platform === "win32" ? "SIGKILL" : "SIGSEGV");
void main(process.argv[2]!);
