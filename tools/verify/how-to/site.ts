// The machines of a page, as folders and loopback ports of this one.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { freePorts } from "../../support/cluster";

interface Job {
  ended: Promise<{ status: number | null; output: string }>;
  /** Signals the command and all that it has started, and waits for their end. */
  stop(signal: NodeJS.Signals): Promise<unknown>;
}

export const root = join(__dirname, "../../..");
export const NODES = ["node-1", "node-2", "node-3"];
export const CONFIG = "/etc/moldau/node.properties";
const MACHINES = ["", ...NODES, "node-4", "kafka"];
const PORTS = ["9092", "19092", "9644"];
const COMMAND_MS = 300_000;

export class Site {
  /** The command that a machine's service runs instead of this checkout's `moldau`. */
  readonly installed = new Map<string, string>();
  /** What a scene does for a command line that needs more than a shell. */
  readonly standIns = new Map<string, () => Promise<void>>();
  private readonly services = new Map<string, Job>();
  private readonly background: Job[] = [];
  private readonly running = new Set<Job>();
  private exports = "";

  private constructor(
    readonly directory: string,
    private readonly ports: readonly number[],
  ) {}

  static async create(directory: string): Promise<Site> {
    for (const machine of MACHINES) mkdirSync(join(directory, machine, "etc/moldau"), { recursive: true });
    mkdirSync(join(directory, "bin"));
    symlinkSync(join(root, "apps/cli/bin/moldau.cjs"), join(directory, "bin/moldau"));
    return new Site(directory, await freePorts(MACHINES.length * PORTS.length));
  }

  get bootstrap(): string[] {
    return NODES.map((node) => this.local(node, "127.0.0.1:9092"));
  }

  /** A text of a page, with the addresses and paths that it means here. */
  local(machine: string, text: string): string {
    const port = (of: string, number: string) =>
      this.ports[MACHINES.indexOf(of) * PORTS.length + PORTS.indexOf(number)];
    return text
      .replaceAll("0.0.0.0", "127.0.0.1")
      .replace(/(?:([\w-]+)\.example:)?\b(9092|19092|9644)\b/g, (_, host: string | undefined, number: string) =>
        host ? `127.0.0.1:${port(host, number)}` : `${port(machine, number)}`,
      )
      .replace(/(?:([\w-]+)\.example:|(?<![\w/]))\/(etc|var|mnt)\b/g, (_, host: string | undefined, folder: string) =>
        join(this.directory, host ?? machine, folder),
      );
  }

  /** Runs a command of a page, and returns its output. @throws if its exit status is another */
  async run(machine: string, line: string, expectedStatus = 0): Promise<string> {
    if (await this.standIn(machine, line)) return "";
    const job = this.start(machine, line.replace(/^scp /, "cp "));
    const late = setTimeout(() => void job.stop("SIGKILL"), COMMAND_MS);
    const { status, output } = await job.ended.finally(() => clearTimeout(late));
    if (status !== expectedStatus)
      throw new Error(`${line}: ${status === null ? "no end" : `exit status ${status}`}\n${output}`);
    return output;
  }

  private async standIn(machine: string, line: string): Promise<boolean> {
    const verb = /^systemctl (start|stop|restart) moldau@node$/.exec(line)?.[1];
    if (verb) {
      if (verb !== "start") await this.services.get(machine)?.stop("SIGTERM");
      const command = `exec ${this.installed.get(machine) ?? "moldau"} server --config ${CONFIG}`;
      if (verb !== "stop") this.services.set(machine, this.start(machine, command));
    } else if (this.standIns.has(line)) await this.standIns.get(line)!();
    else if (line.startsWith("systemctl ")) throw new Error(`${line}: the test has no such service`);
    else if (line.startsWith("npm install ")) this.installed.delete(machine);
    else if (line.startsWith("export ")) this.exports += `${line}\n`;
    else if (line.endsWith(" &")) this.background.push(this.start(machine, line.slice(0, -2)));
    else if (line === "kill %1") await this.background.shift()!.stop("SIGTERM");
    else return false;
    return true;
  }

  private start(machine: string, line: string): Job {
    const cwd = join(this.directory, machine);
    // Nothing of the caller's profiles or variables: they may name a real cluster.
    const env = { PATH: `${join(this.directory, "bin")}:${process.env.PATH}`, HOME: cwd };
    const prelude =
      machine === "" ? `export MOLDAU_BOOTSTRAP=${this.bootstrap.join()}\n${this.local("", this.exports)}` : "";
    const script = `exec 2>&1\n${prelude}${this.local(machine, line)}`;
    const child = spawn("bash", ["-c", script], { cwd, env, detached: true, stdio: ["ignore", "pipe", "ignore"] });
    let output = "";
    child.stdout.setEncoding("utf8").on("data", (text: string) => {
      output += text;
      appendFileSync(join(cwd, "output.log"), text);
    });
    child.once("exit", () => this.running.delete(job));
    const job: Job = {
      ended: once(child, "close").then(() => ({ status: child.exitCode, output })),
      stop: (signal) => {
        if (this.running.has(job)) process.kill(-child.pid!, signal);
        return job.ended;
      },
    };
    this.running.add(job);
    return job;
  }

  async crash(machine: string): Promise<void> {
    await this.services.get(machine)!.stop("SIGKILL");
  }

  async close(): Promise<void> {
    await Promise.all([...this.running].map((job) => job.stop("SIGKILL")));
  }
}
