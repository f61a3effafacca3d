// A process for crash.spec.ts. Commit n sets the keys 0 to 699 of two stores to n, and has the offset n.
// With the argument "crash", the process dies in its first write, which is so large that a part of it has reached the file.
import { openStateDirectory } from "../directory/state-directory";
import { SqliteTable } from "../sqlite/sqlite-table";
import { offsetOf, storePlan } from "./fixtures";

const isCrashing = process.argv[3] === "crash";

async function main(path: string): Promise<void> {
  const directory = await openStateDirectory({ path, applicationId: "app" });
  // A store without a changelog makes every commit write to the file.
  const state = await directory.openTask("0_0", [storePlan("a"), storePlan("b", { changelog: undefined })]);
  const first = (state.offsets().get("a")?.get(0) ?? 0) + 1;
  for (let commit = first; ; commit++) {
    for (const store of [state.store("a"), state.store("b")]) {
      for (let key = 0; key < 700; key++)
        store.put(String(key), Buffer.from(String(commit).padEnd(isCrashing ? 5000 : 0)));
    }
    state.commit(offsetOf("a", commit));
    if (commit === first + 2) await new Promise((resolve) => process.stdout.write("writing\n", resolve));
  }
}

if (isCrashing) {
  const { write } = SqliteTable.prototype;
  SqliteTable.prototype.write = function (changes) {
    const growth = write.call(this, changes);
    if (changes.length > 1) process.kill(process.pid, "SIGKILL");
    return growth;
  };
}
void main(process.argv[2]!);
