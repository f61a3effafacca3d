// A Docker engine, and the programs that run on its host.
import { spawn } from "node:child_process";
import { Program } from "../../../support/cluster";

export interface RunOptions {
  readonly cwd?: string;
  /** These variables are added to the environment of this process. */
  readonly env?: Readonly<Record<string, string>>;
  /** The program's standard input, which is closed afterwards. */
  readonly input?: string;
}

export interface Result {
  readonly status: number | null;
  readonly stdout: string;
  /** Standard output and standard error together. */
  readonly output: string;
}

/** How a program reaches the engine and the ports that it publishes. */
export interface EngineHost {
  /** The command that runs its arguments in the host's network. It is empty for the machine's own engine. */
  readonly enter: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** Whether the engine can pull images. */
  readonly hasRegistry: boolean;
}

export class Engine {
  constructor(readonly host: EngineHost) {}

  /** Starts a program on the engine's host, where published ports are on 127.0.0.1. */
  start(command: readonly string[], { cwd, env, input }: RunOptions = {}): Program {
    const [file, ...args] = [...this.host.enter, ...command];
    const child = spawn(file!, args, { cwd, env: { ...process.env, ...this.host.env, ...env } });
    // A program may exit without reading its input.
    child.stdin.on("error", () => undefined).end(input);
    return new Program(child);
  }

  /** Runs a program on the engine's host to its end. */
  async attempt(command: readonly string[], options?: RunOptions): Promise<Result> {
    const program = this.start(command, options);
    let stdout = "";
    program.child.stdout!.on("data", (text: string) => (stdout += text));
    const status = await program.ended;
    return { status, stdout, output: program.output };
  }

  /** Returns the program's standard output. @throws with all its output, unless it exits with status 0 */
  async run(command: readonly string[], options?: RunOptions): Promise<string> {
    const { status, stdout, output } = await this.attempt(command, options);
    if (status !== 0) throw new Error(`${command.join(" ")} exited with status ${status}:\n${output.slice(-8_000)}`);
    return stdout;
  }

  docker(...args: string[]): Promise<string> {
    return this.run(["docker", ...args]);
  }
}
