import { type ChildProcessByStdio, spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Readable, Writable } from "node:stream";
import type { JavaPrograms } from "../java-programs";
import type { Result, Scenario } from "../scenario/scenario";

interface Jvm {
  readonly process: ChildProcessByStdio<Writable, Readable, null>;
  readonly lines: AsyncIterator<string>;
  readonly stateDirectory: string;
}

/** Runs scenarios in Java's TopologyTestDriver, one at a time. Results are cached on disk, and the JVM starts at the first miss. */
export class JavaDriver {
  readonly #cache: string;
  #jvm: Jvm | undefined;

  constructor(private readonly programs: JavaPrograms) {
    this.#cache = join(programs.work, "results");
    mkdirSync(this.#cache, { recursive: true });
  }

  async run(scenario: Scenario): Promise<Result> {
    const request = JSON.stringify(scenario);
    const path = join(this.#cache, `${createHash("sha256").update(request).digest("hex").slice(0, 24)}.json`);
    if (!existsSync(path)) {
      const jvm = (this.#jvm ??= this.#start());
      jvm.process.stdin.write(`${request}\n`);
      const line = await jvm.lines.next();
      if (line.done) throw new Error("Java has exited");
      writeFileSync(`${path}.part`, line.value);
      renameSync(`${path}.part`, path);
    }
    return JSON.parse(readFileSync(path, "utf8")) as Result;
  }

  async close(): Promise<void> {
    if (!this.#jvm) return;
    const { process, stateDirectory } = this.#jvm;
    process.stdin.end();
    if (process.exitCode === null && process.signalCode === null) await once(process, "exit");
    rmSync(stateDirectory, { recursive: true, force: true });
  }

  #start(): Jvm {
    // RocksDB syncs its files, which is free in memory.
    const stateDirectory = mkdtempSync(join(existsSync("/dev/shm") ? "/dev/shm" : tmpdir(), "moldau-streams-"));
    const args = [...this.programs.options, "Driver", stateDirectory];
    const process = spawn("java", args, { stdio: ["pipe", "pipe", "inherit"] });
    return { process, lines: createInterface({ input: process.stdout })[Symbol.asyncIterator](), stateDirectory };
  }
}
