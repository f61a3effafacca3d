import { type ChildProcess, spawn, type SpawnOptions } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { until } from "@moldau/e2e-support";

export const launcher = join(__dirname, "../../../cli/bin/moldau.cjs");

export interface Description {
  apiUrl: string;
  bootstrap: string[];
  bootstrapServers: string;
  dataDir: string;
}

/** A Node process that is `moldau test-cluster`, or starts it. */
export class RunningCommand {
  stdout = "";
  stderr = "";
  readonly child: ChildProcess;
  /** Resolves to the exit status once every process that shares the output has ended. */
  readonly ended: Promise<number | null>;

  static testCluster(args: readonly string[], options?: SpawnOptions): RunningCommand {
    return new RunningCommand([launcher, "test-cluster", ...args], options);
  }

  constructor(args: readonly string[], options: SpawnOptions = {}) {
    this.child = spawn(process.execPath, args, options);
    this.child.stdout!.setEncoding("utf8").on("data", (text: string) => (this.stdout += text));
    this.child.stderr!.setEncoding("utf8").on("data", (text: string) => (this.stderr += text));
    this.ended = once(this.child, "close").then(([status]) => status as number | null);
  }

  async ready(): Promise<Description> {
    await until(() => this.stdout.includes("\n") || this.child.exitCode !== null);
    if (this.stdout === "") throw new Error(`the cluster did not start: ${this.stderr}`);
    return JSON.parse(this.stdout) as Description;
  }
}

export async function post(url: string, body?: unknown, headers = {}): Promise<{ status: number; body: unknown }> {
  const response = await fetch(url, { method: "POST", body: JSON.stringify(body), headers });
  return { status: response.status, body: JSON.parse((await response.text()) || "null") };
}
