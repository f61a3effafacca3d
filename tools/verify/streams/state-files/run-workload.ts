import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { openStateDirectory } from "@moldau/state-store";
import { buildSync } from "esbuild";
import { Model } from "./model";
import { lastCommitOf, openTask } from "./task";
import { changesOf, type Commit, commitsOf, STORES, type Workload } from "./workload";
import type { WriterOptions } from "./writer";

/** The processes take turns. A file that stays open reuses its journal and its cache of pages, unlike a reopened one. */
const REOPEN_CHANCES = [1, 0, 0.5, 0.02];

/** Lets `processes` writers run one after another, and compares the stores with the model after each. Throws at a difference. */
export async function runWorkload(workload: Workload, processes: number, log: (line: string) => void): Promise<void> {
  const path = mkdtempSync(join(tmpdir(), "moldau-state-files-"));
  try {
    const program = join(path, "writer.cjs");
    const entryPoints = [join(__dirname, "writer.ts")];
    buildSync({ entryPoints, outfile: program, bundle: true, platform: "node", conditions: ["@moldau/source"] });
    const commits = commitsOf(workload);
    const stored = new StoredState(path, workload, commits);
    for (let round = 1; round <= processes; round++) {
      const target = Math.ceil((commits.length * round) / processes);
      const isKilled = round < processes && round % 3 !== 0;
      const reopenChance = REOPEN_CHANCES[(round - 1) % REOPEN_CHANCES.length]!;
      const options = { path, workload, lastCommit: isKilled ? commits.length : target, reopenChance };
      const reported = await runWriter(program, options, isKilled ? beforeLargeCommit(commits, target) : Infinity);
      const entries = await stored.compare(reported);
      const sizeMb = (statSync(join(path, "app/0_0.sqlite")).size / 1e6).toFixed();
      log(
        `${isKilled ? "Killed" : "Closed"} at commit ${stored.commit} of ${commits.length}: ${entries} entries are equal, in ${sizeMb} MB.`,
      );
    }
    assert.equal(stored.commit, commits.length);
  } finally {
    rmSync(path, { recursive: true, force: true });
  }
}

/** A kill after this commit is likely to interrupt a transaction that has already changed the file. */
function beforeLargeCommit(commits: readonly Commit[], from: number): number {
  return (commits.find(({ number, size }) => number > from && size > 1000)?.number ?? commits.length) - 1;
}

/** Returns the last commit that the writer has reported. */
async function runWriter(program: string, options: WriterOptions, killedAfter: number): Promise<number> {
  const env = { ...process.env, NODE_PATH: join(__dirname, "../../../../node_modules") };
  const writer = spawn(process.execPath, [program, JSON.stringify(options)], {
    env,
    stdio: ["ignore", "pipe", "inherit"],
  });
  let reported = 0;
  let kill: NodeJS.Timeout | undefined;
  createInterface({ input: writer.stdout }).on("line", (line) => {
    reported = Number(line);
    if (reported >= killedAfter) kill ??= setTimeout(() => writer.kill("SIGKILL"), reported % 40);
  });
  const [status, signal] = (await once(writer, "close")) as [number | null, string | null];
  const isExpected = status === 0 || (writer.killed && signal === "SIGKILL");
  assert.ok(isExpected, `the writer has ended with ${signal ?? status} after commit ${reported}`);
  return reported;
}

/** The task's file, and the model at the same commit. */
class StoredState {
  commit = 0;
  readonly #model: Model;

  constructor(
    private readonly path: string,
    private readonly workload: Workload,
    private readonly commits: readonly Commit[],
  ) {
    this.#model = new Model(workload.keys);
  }

  /** The file must hold the reported commit or the next one. Returns the number of entries. */
  async compare(reported: number): Promise<number> {
    const directory = await openStateDirectory({ path: this.path, applicationId: "app" });
    try {
      const state = await openTask(directory, "0_0");
      assert.equal(state.discarded, undefined);
      const [found, least] = [lastCommitOf(state), Math.max(reported, this.commit)];
      assert.ok(found === least || found === least + 1, `the file holds commit ${found} after commit ${least}`);
      for (const commit of this.commits.slice(this.commit, found))
        this.#model.apply(commit.number, changesOf(this.workload, commit));
      this.commit = found;
      return STORES.reduce((sum, name) => sum + this.#model.compare(name, state.store(name)), 0);
    } finally {
      await directory.close();
    }
  }
}
