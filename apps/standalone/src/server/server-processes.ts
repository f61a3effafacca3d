import { type ChildProcess, spawn } from "node:child_process";
import { parseArgs } from "node:util";
import { loadConfig } from "@moldau/config";
import {
  automaticProcessCount,
  certifySiblings,
  exitProcess,
  type FromParent,
  heapOptions,
  serverCommand,
  type ServerCommandOptions,
  splitOption,
  UsageError,
} from "@moldau/host";
import { writeStandard } from "@moldau/telemetry";
import { siblingId, siblingSettings, siblingsFolder, siblingsOnDisk } from "./sibling-nodes";

const FLAG = "--processes";
const PROCESSES_MAX = 64;
const RESTART_MS = 1_000;
/** Exit status of a process that rejects its configuration or data: a restart would not help. */
const REFUSED = 2;

/**
 * Runs `moldau server`. With `--processes`, it starts several nodes from one configuration file, each in its own process, because
 * a process has only one event loop. It exits with status 0 after a clean stop, and with status 2 if a node refuses to start.
 */
export async function serverProcesses(args: readonly string[], options: ServerCommandOptions): Promise<void> {
  const { count, rest } = takeFlag(args);
  if (count === undefined || rest.includes("--help") || rest.includes("-h")) return serverCommand(rest, options);
  const config = configOf(rest);
  if (!config.isSet("node.id"))
    throw new UsageError(`${FLAG} requires node.id, from which the other node ids are derived`);
  const storedCount = siblingsOnDisk(config) + 1;
  const wanted = count === "auto" ? Math.max(storedCount, Math.min(PROCESSES_MAX, automaticProcessCount())) : count;
  if (wanted < storedCount) {
    throw new UsageError(
      `${FLAG} ${wanted}: ${storedCount} nodes of this machine have data; move the replicas of node ${siblingId(config, storedCount - 1)} away first: start with ${FLAG} ${storedCount}, run moldau broker decommission ${siblingId(config, storedCount - 1)}, stop, and delete that node's directory`,
    );
  }
  if (wanted === 1) return serverCommand(rest, options);
  const plans = Array.from({ length: wanted }, (_, index) => ({
    nodeId: siblingId(config, index),
    config: index === 0 ? new Map<string, string>() : siblingSettings(config, index),
  }));
  await certifySiblings(config, plans, siblingsFolder(config));
  const nodes = plans.map((plan, index) => ({
    id: plan.nodeId,
    args: [...rest, ...(index === 0 ? [] : ["--shared-config"]), ...optionsOf(plan.config)],
  }));
  exitProcess(await new Machine(nodes).run());
}

interface NodeProcess {
  readonly id: number;
  readonly args: readonly string[];
  process?: ChildProcess;
}

/** Runs the processes of one machine. A process that exits is restarted after a second, unless it refused to start. */
class Machine {
  /** The exit status of the stop that is in progress, or undefined before a stop. */
  #exitStatus: number | undefined;

  constructor(private readonly nodes: readonly NodeProcess[]) {}

  /** Resolves with the exit status when all processes have ended. */
  async run(): Promise<number> {
    const ended = new Promise<number>((resolve) => {
      const stop = (status: number) => {
        if (this.#exitStatus !== undefined) return;
        this.#exitStatus = status;
        void this.#stopAll().then(() => resolve(status));
      };
      for (const signal of ["SIGINT", "SIGTERM"] as const) {
        process.on(signal, () => (signal === "SIGINT" && this.#exitStatus !== undefined ? exitProcess(1) : stop(0)));
      }
      for (const node of this.nodes) this.#start(node, stop);
    });
    process.on("SIGHUP", () => {
      for (const { process: child } of this.nodes) {
        if (child?.connected) child.send({ type: "reopenLog" } satisfies FromParent, () => undefined);
      }
    });
    return ended;
  }

  #start(node: NodeProcess, stop: (status: number) => void): void {
    const nodeOptions = [...process.execArgv, ...heapOptions(this.nodes.length)];
    // Each child has its own process group, so Ctrl-C does not reach it and `#stopAll` decides the order. A child stops by itself
    // if its parent dies.
    const child = spawn(process.execPath, [...nodeOptions, process.argv[1]!, "server", ...node.args], {
      stdio: ["ignore", "inherit", "inherit", "ipc"],
      detached: true,
    });
    node.process = child;
    child.on("error", (error) => writeStandard(2, `moldau server: node ${node.id}: ${error.message}\n`));
    child.on("exit", (code, signal) => {
      if (this.#exitStatus !== undefined) return;
      const how = signal === null ? `exited with status ${code}` : `was terminated by ${signal}`;
      if (code === REFUSED) {
        writeStandard(2, `moldau server: node ${node.id} cannot start; stopping the others\n`);
        return stop(REFUSED);
      }
      writeStandard(2, `moldau server: node ${node.id} ${how}; restarting it in one second\n`);
      setTimeout(() => {
        if (this.#exitStatus === undefined) this.#start(node, stop);
      }, RESTART_MS);
    });
  }

  /** Stops the node of the configuration file last: it may be the controller, which the others need to hand over their partitions. */
  async #stopAll(): Promise<void> {
    const [first, ...others] = this.nodes;
    await Promise.all(others.map(end));
    await end(first!);
  }
}

function end({ process: child }: NodeProcess): Promise<void> {
  return new Promise((resolve) => {
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return resolve();
    child.once("exit", () => resolve());
    child.kill("SIGTERM");
  });
}

/** Takes `--processes N` out of the arguments; the others are those of each process. */
function takeFlag(args: readonly string[]): { count: number | "auto" | undefined; rest: string[] } {
  const at = args.findIndex((arg) => arg === FLAG || arg.startsWith(`${FLAG}=`));
  if (at < 0) return { count: undefined, rest: [...args] };
  const isSeparateArgument = args[at] === FLAG;
  const text = isSeparateArgument ? args[at + 1] : args[at]!.slice(FLAG.length + 1);
  const rest = args.filter((_, i) => i !== at && !(isSeparateArgument && i === at + 1));
  if (text === "auto") return { count: text, rest };
  const count = Number(text);
  if (Number.isInteger(count) && count >= 1 && count <= PROCESSES_MAX) return { count, rest };
  throw new UsageError(
    `${FLAG} ${text ?? ""}: give a number from 1 to ${PROCESSES_MAX}, or auto for one process for each core`,
  );
}

/** Reads the configuration as `serverCommand` will; it reports what is wrong with the arguments. */
function configOf(args: string[]) {
  const { values, positionals } = parseArgs({
    args,
    options: {
      config: { type: "string" },
      roles: { type: "string" },
      option: { type: "string", short: "o", multiple: true },
      override: { type: "string", multiple: true },
    },
    allowPositionals: true,
    strict: false,
  });
  const given = [values.override ?? [], values.option ?? []].flat().map((item) => splitOption(String(item)));
  const overrides = new Map(given);
  if (typeof values.roles === "string") overrides.set("process.roles", values.roles);
  const file = typeof values.config === "string" ? values.config : positionals[0];
  return loadConfig({ file, readsMountedFile: true, env: process.env, overrides });
}

const optionsOf = (settings: ReadonlyMap<string, string>): string[] =>
  [...settings].flatMap(([key, value]) => ["-o", `${key}=${value}`]);
