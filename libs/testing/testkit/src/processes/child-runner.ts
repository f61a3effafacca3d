import { type ChildProcess, spawn } from "node:child_process";
import { existsSync } from "node:fs";
import type { Socket } from "node:net";
import { join } from "node:path";
import type { FaultRule } from "../faults/fault-rule";
import { type Outcome, resultOf } from "./calls";
import type { Progress } from "./progress";
import type { NodesToStart, Runner } from "./runner";
import type { ServiceOptions, ServiceUrls } from "./services";

export interface ChildOptions {
  /** What the process runs, for error messages. */
  readonly name: string;
  readonly temporaryDir: string | undefined;
  /** If false, the child keeps this process alive only while a call is pending. */
  readonly keepsProcessAlive: boolean;
}

/** How much of a child's standard error is kept to explain its exit. */
const OUTPUT_LENGTH_MAX = 4_000;

/** A `LocalRunner` in a child process. */
export class ChildRunner implements Runner {
  readonly #child: ChildProcess;
  readonly #pending = new Map<number, (outcome: Outcome) => void>();
  /** Resolves, with the error for unfinished calls, when the process has exited. */
  readonly #ended: Promise<Outcome>;
  #nextId = 0;
  #waits = 0;

  constructor(private readonly options: ChildOptions) {
    const args = [programFile(), ...(options.temporaryDir === undefined ? [] : [options.temporaryDir])];
    const child = spawn(process.execPath, args, { stdio: ["ignore", "ignore", "pipe", "ipc"], windowsHide: true });
    let output = "";
    child
      .stderr!.setEncoding("utf8")
      .on("data", (text: string) => (output = (output + text).slice(-OUTPUT_LENGTH_MAX)));
    (child.stderr as Socket).unref();
    child.on("message", ({ id, outcome }: { id: number; outcome: Outcome }) => this.#pending.get(id)?.(outcome));
    this.#ended = new Promise((resolve) => {
      const end = (how: string): void =>
        resolve({ error: { name: "Error", message: `the process of ${options.name} ${how}\n${output}`.trim() } });
      child.on("error", ({ message }) => end(`failed: ${message}`));
      child.on("exit", (code, signal) => end(signal ? `was terminated by ${signal}` : `exited with status ${code}`));
    });
    this.#child = child;
  }

  startNodes(wanted: NodesToStart): Promise<string[]> {
    return this.#call("startNodes", wanted);
  }

  stopNodes(): Promise<void> {
    return this.#call("stopNodes");
  }

  startServices(wanted: ServiceOptions): Promise<ServiceUrls> {
    return this.#call("startServices", wanted);
  }

  setFaults(rules: readonly FaultRule[]): Promise<void> {
    return this.#call("setFaults", rules);
  }

  cutConnections(filter: { clientId?: string | undefined }): Promise<number> {
    return this.#call("cutConnections", filter);
  }

  progress(stoppedNodeIds: readonly number[]): Promise<Progress> {
    return this.#call("progress", stoppedNodeIds);
  }

  metrics(): Promise<string> {
    return this.#call("metrics");
  }

  async close(): Promise<void> {
    try {
      await this.#call("close");
    } finally {
      await this.kill();
    }
  }

  async kill(): Promise<void> {
    this.#child.kill("SIGKILL");
    await this.#waitFor(this.#ended);
  }

  async #call<T>(method: keyof Runner, ...args: unknown[]): Promise<T> {
    const id = this.#nextId++;
    const responded = new Promise<Outcome>((resolve) => this.#pending.set(id, resolve));
    // If the message cannot be sent, the process is ending, and its exit explains why.
    this.#child.send({ id, method, args }, () => undefined);
    const outcome = await this.#waitFor(Promise.race([responded, this.#ended]));
    this.#pending.delete(id);
    return resultOf(outcome);
  }

  async #waitFor(outcome: Promise<Outcome>): Promise<Outcome> {
    this.#waits++;
    this.#child.ref();
    const result = await outcome;
    if (--this.#waits === 0 && !this.options.keepsProcessAlive) {
      this.#child.unref();
      this.#child.channel?.unref();
    }
    return result;
  }
}

/** This library's bundle: in the same folder in an installed package, and beside the standalone program in a checkout. */
function programFile(): string {
  const installed = join(__dirname, "testkit.js");
  const inCheckout = [
    join(__dirname, "testkit.cjs"),
    join(__dirname, "../../../../../apps/standalone/dist/testkit.cjs"),
  ];
  const found = [installed, ...inCheckout].find(existsSync);
  if (found !== undefined) return found;
  throw new Error(`a child process needs ${installed}; install the moldau package where the tests run`);
}
