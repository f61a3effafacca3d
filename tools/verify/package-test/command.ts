import { type ChildProcess, spawn } from "node:child_process";
import { delimiter, dirname } from "node:path";

/** Where commands run. */
export interface Place {
  readonly folder: string;
}

/** The environment of a user's shell: without what `npm run` adds, which would make npm work on this repository. */
function environment(): NodeJS.ProcessEnv {
  const own = /^npm_(lifecycle|package|command|execpath|node|config_(local_prefix|node_gyp|noproxy)$)|^(INIT_CWD|CI)$/;
  const kept = Object.entries(process.env).filter(([name]) => !own.test(name));
  return { ...Object.fromEntries(kept), PATH: [dirname(process.execPath), process.env.PATH].join(delimiter) };
}

/** Ends what hangs, far beyond what anything here needs. */
const TIMEOUT_MS = 600_000;

const running = new Set<ChildProcess>();

export function start(
  { folder }: Place,
  command: string,
  args: readonly string[],
  variables: Readonly<Record<string, string>> = {},
): ChildProcess {
  // A shell finds npm and npx on Windows too. It also gets each argument as it is, since none has a space or a quote.
  const child = spawn(command, args, {
    cwd: folder,
    env: { ...environment(), ...variables },
    shell: process.platform === "win32",
    timeout: TIMEOUT_MS,
  });
  running.add(child);
  child.on("exit", () => running.delete(child));
  return child;
}

export function endAll(): void {
  for (const child of running) child.kill("SIGTERM");
}

/** Runs a command to its end and returns its output. Rejects with all it said if it fails. */
export function run(place: Place, command: string, args: readonly string[], input = ""): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = start(place, command, args);
    let [out, all] = ["", ""];
    child.stdout!.on("data", (text) => ((out += String(text)), (all += String(text))));
    child.stderr!.on("data", (text) => (all += String(text)));
    child.on("error", reject);
    child.on("close", (code, signal) => {
      if (code === 0) resolve(out);
      else reject(new Error(`${command} ${args.join(" ")}: ${signal ?? `exit status ${code}`}\n${all}`));
    });
    child.stdin!.on("error", () => undefined).end(input);
  });
}
