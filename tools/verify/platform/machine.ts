// The folder of a run, and the processes that use it.
import { spawn } from "node:child_process";
import { appendFileSync, mkdirSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { Program } from "../../support/cluster";
import type { Installation } from "./installation";

export type Variables = Readonly<Record<string, string>>;

interface CommandOptions {
  readonly env?: Variables;
  readonly input?: string;
}

export interface Result {
  readonly status: number | null;
  readonly stdout: string;
  /** Both output streams. */
  readonly output: string;
}

const COMMAND_TIMEOUT_MS = 300_000;

export class Machine {
  /** All processes get these. */
  readonly variables: Record<string, string> = {};
  private readonly running = new Map<string, Program>();

  constructor(
    readonly folder: string,
    private readonly logs: string,
    /** New processes use this one. */
    public installation: Installation,
  ) {
    mkdirSync(logs, { recursive: true });
    // After a signal, the folder could not be removed while nodes write to it in their shutdown.
    process.prependOnceListener("exit", () => void this.killAll());
  }

  path(...names: string[]): string {
    return join(this.folder, ...names);
  }

  /** Returns the file's path. */
  write(name: string, ...lines: string[]): string {
    mkdirSync(dirname(this.path(name)), { recursive: true });
    writeFileSync(this.path(name), `${lines.join("\n")}\n`, { mode: 0o600 });
    return this.path(name);
  }

  /** Starts a process that must run until `stop`. */
  start(name: string, command: readonly string[], env?: Variables): Program {
    const program = this.spawn(name, command, env);
    this.running.set(name, program);
    return program;
  }

  async stop(name: string, signal: NodeJS.Signals = "SIGTERM"): Promise<void> {
    this.expectNoCrash();
    const program = this.running.get(name)!;
    this.running.delete(name);
    const status = await program.stop(signal);
    if (signal === "SIGTERM" && status !== 0) throw failureOf(name, program);
  }

  async killAll(): Promise<void> {
    await Promise.all([...this.running.values()].map((program) => program.stop("SIGKILL")));
  }

  /** No supervisor restarts a process, because that would hide its crash. */
  expectNoCrash(): void {
    for (const [name, program] of this.running) if (program.exit) throw failureOf(name, program);
  }

  async attempt(command: readonly string[], { env, input }: CommandOptions = {}): Promise<Result> {
    const program = this.spawn(command[0] === "kcat" ? "kcat" : "commands", command, env, COMMAND_TIMEOUT_MS);
    let stdout = "";
    program.child.stdout!.on("data", (text: string) => (stdout += text));
    program.child.stdin!.on("error", () => undefined).end(input);
    return { status: await program.ended, stdout, output: program.output };
  }

  /** Returns the standard output of a command that must succeed. */
  async run(command: readonly string[], options?: CommandOptions): Promise<string> {
    const { status, stdout, output } = await this.attempt(command, options);
    if (status !== 0) throw new Error(`${command.join(" ")} exited with status ${status}:\n${output.slice(-3_000)}`);
    return stdout;
  }

  private spawn(logName: string, command: readonly string[], variables?: Variables, timeout?: number): Program {
    // The caller's own variables and profiles could select another cluster.
    const PATH = [this.installation.bin, dirname(process.execPath), process.env.PATH].join(delimiter);
    const env = { PATH, HOME: this.folder, ...this.variables, ...variables };
    const child = spawn(command[0]!, command.slice(1), { cwd: this.folder, env, timeout });
    const log = (text: string) => appendFileSync(join(this.logs, `${logName}.log`), text);
    log(`${new Date().toISOString()} $ ${command.join(" ")}\n`);
    for (const stream of [child.stdout, child.stderr]) stream.on("data", log);
    return new Program(child);
  }
}

function failureOf(name: string, { exit, output }: Program): Error {
  return new Error(`${name} has ended with ${exit}:\n${output.slice(-2_000)}`);
}
