// Two systems that do less than Moldau must, and so show what a machine allows.
import { type ChildProcess, spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { buildSync } from "esbuild";
import { end, start } from "./children";
import { Moldau } from "./moldau";
import type { Place, System } from "./system";

/** A program of a system. */
class Program {
  private child: ChildProcess | undefined;
  private isStopping = false;

  constructor(private readonly name: string) {}

  /** Rejects if the program ends before `stop` is called. */
  run(command: string, args: readonly string[], env = process.env): Promise<never> {
    this.isStopping = false;
    const child = (this.child = start(command, args, { stdio: ["ignore", "ignore", "inherit"], env }));
    const failed = new Promise<never>((_, reject) =>
      child.once("exit", (code) => this.isStopping || reject(new Error(`${this.name} ended with status ${code}`))),
    );
    failed.catch(() => undefined);
    return failed;
  }

  processes(): { name: string; pid: number }[] {
    return this.child?.exitCode === null ? [{ name: this.name, pid: this.child.pid! }] : [];
  }

  async stop(): Promise<void> {
    this.isStopping = true;
    if (this.child !== undefined) await end(this.child);
  }
}

/** Runs `floor/bare-broker.ts`, once for each of `ports`. */
export class BareBrokers implements System {
  readonly brokers: number;
  readonly bootstrap: string;
  readonly addresses: readonly string[];
  failed: Promise<never> = new Promise(() => undefined);
  private readonly programs: readonly Program[];
  /** Inside the repository, where it finds its native modules. */
  private readonly bundle = join(__dirname, "../.work/bare-broker.cjs");

  constructor(
    readonly name: string,
    readonly title: string,
    readonly dir: string,
    private readonly ports: readonly number[],
  ) {
    this.brokers = ports.length;
    this.addresses = ports.map((port) => `127.0.0.1:${port}`);
    this.bootstrap = this.addresses[0]!;
    this.programs = ports.map((_, id) => new Program(`bare-${id}`));
  }

  /** Bundles it like the servers: code that tsx has loaded is slower. */
  async prepare(): Promise<void> {
    mkdirSync(this.dir, { recursive: true });
    const entryPoints = [join(__dirname, "../floor/bare-broker.ts")];
    buildSync({ entryPoints, outfile: this.bundle, bundle: true, platform: "node", conditions: ["@moldau/source"] });
  }

  launch(): void {
    const argsOf = (id: number) => [this.bundle, this.dir, ...[id, ...this.ports].map(String)];
    this.failed = Promise.race(this.programs.map((program, id) => program.run(process.execPath, argsOf(id))));
    this.failed.catch(() => undefined);
  }

  processes(): { name: string; pid: number }[] {
    return this.programs.flatMap((program) => program.processes());
  }

  async stop(): Promise<void> {
    await Promise.all(this.programs.map((program) => program.stop()));
  }
}

/** Debian installs it outside of a user's PATH. */
const withSbin = { ...process.env, PATH: `${process.env.PATH}:/usr/sbin` };

export function whyNoHaproxy(): string | undefined {
  return spawnSync("haproxy", ["-v"], { env: withSbin }).status === 0 ? undefined : "haproxy is not installed";
}

/** One process of Moldau behind HAProxy, which is written in C and passes bytes on with splice, without looking at them. */
export class BehindProxy implements System {
  readonly brokers = 1;
  readonly dir: string;
  readonly bootstrap: string;
  failed: Promise<never> = new Promise(() => undefined);
  private readonly proxy = new Program("haproxy");
  private readonly moldau: Moldau;

  constructor(
    readonly name: string,
    readonly title: string,
    place: Place,
  ) {
    this.dir = place.dir;
    this.bootstrap = `127.0.0.1:${place.port + 5}`;
    this.moldau = new Moldau(name, title, 1, ["-o", `advertised.listeners=PLAINTEXT://${this.bootstrap}`], place);
  }

  async prepare(): Promise<void> {
    await this.moldau.prepare();
    const lines = [
      ...["global", "nbthread 1", "maxconn 100", "tune.pipesize 1048576"],
      ...["listen kafka", "mode tcp", "option splice-request", "option splice-response"],
      ...["connect", "client", "server"].map((timeout) => `timeout ${timeout} 10m`),
      `bind ${this.bootstrap}`,
      `server moldau ${this.moldau.bootstrap}`,
    ];
    writeFileSync(`${this.dir}.cfg`, `${lines.join("\n")}\n`);
  }

  launch(): void {
    this.moldau.launch();
    this.failed = Promise.race([this.moldau.failed, this.proxy.run("haproxy", ["-f", `${this.dir}.cfg`], withSbin)]);
    this.failed.catch(() => undefined);
  }

  processes(): { name: string; pid: number }[] {
    return [...this.moldau.processes(), ...this.proxy.processes()];
  }

  async stop(): Promise<void> {
    await Promise.all([this.proxy.stop(), this.moldau.stop()]);
  }
}
