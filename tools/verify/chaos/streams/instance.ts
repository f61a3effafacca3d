import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, openSync, rmSync } from "node:fs";
import { join } from "node:path";
import { holdsWithin } from "@moldau/e2e-support";
import type { RunBasics } from "../cluster/prepare";
import type { InstanceTask } from "./sums";

const STOP_MS = 90_000;

/** One instance of the application, across restarts. */
export class Instance {
  /** Exits that the run did not cause, and clean stops that failed. */
  readonly violations: string[] = [];
  starts = 0;
  private child: ChildProcess | undefined;
  private wanted: "running" | "stopped" | "killed" = "stopped";
  private readonly stateDir: string;

  constructor(
    readonly name: string,
    private readonly run: RunBasics,
    private readonly bootstrap: readonly string[],
  ) {
    this.stateDir = join(run.directory, "state", name);
  }

  /** Does nothing if the instance is running. */
  start(): void {
    if (this.child !== undefined) return;
    const { directory, options, slot } = this.run;
    const task: InstanceTask = {
      bootstrap: this.bootstrap,
      stateDir: this.stateDir,
      processingGuarantee: options.atLeastOnce ? "at_least_once" : "exactly_once_v2",
    };
    const log = openSync(join(directory, "log", `${this.name}.log`), "a");
    const program = join(directory, "programs", "sums-application.cjs");
    const child = spawn(process.execPath, [program, JSON.stringify(task)], {
      stdio: ["ignore", log, log],
      detached: true,
    });
    closeSync(log);
    if (child.pid !== undefined) slot.noteProcess(child.pid);
    this.child = child;
    this.wanted = "running";
    this.starts++;
    child.on("exit", (status, signal) => {
      this.child = undefined;
      // SIGTERM itself ends a process that has not yet installed its handler.
      if (this.wanted === "killed" || (this.wanted === "stopped" && (status === 0 || signal === "SIGTERM"))) return;
      this.report(`exited with ${signal ?? `status ${status}`}`);
    });
  }

  async kill(): Promise<void> {
    this.wanted = "killed";
    await this.endWith("SIGKILL");
  }

  async stop(): Promise<void> {
    this.wanted = "stopped";
    if (await this.endWith("SIGTERM")) return;
    this.report(`did not exit within ${STOP_MS / 1000} s of SIGTERM`);
    await this.kill();
  }

  pause(): void {
    this.child?.kill("SIGSTOP");
  }

  resume(): void {
    this.child?.kill("SIGCONT");
  }

  deleteState(): void {
    rmSync(this.stateDir, { recursive: true, force: true });
  }

  private endWith(signal: NodeJS.Signals): Promise<boolean> {
    this.child?.kill(signal);
    return holdsWithin(() => this.child === undefined, STOP_MS);
  }

  private report(problem: string): void {
    const violation = `${this.name} ${problem}; see log/${this.name}.log`;
    this.violations.push(violation);
    this.run.say(violation);
  }
}
