// A test cluster must end when the program that started it has ended, even if that was killed. Node cannot be notified when a
// parent process exits, so this process polls.
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";

const POLL_MS = 200;

interface ProcessFacts {
  readonly parentId: number;
  readonly commandLine: string;
}

/** Calls `onGone` when the parent process has ended, or the program that started this one through npx. */
export function watchCallers(onGone: () => void): void {
  const parentId = process.ppid;
  // The first process of a container has no parent.
  const callers = [parentId, ...callersOfNpx(parentId)].filter((id) => id > 0);
  const timer = setInterval(() => {
    // An orphan gets a new parent, except on Windows.
    if (process.ppid === parentId && callers.every(isRunning)) return;
    clearInterval(timer);
    onGone();
  }, POLL_MS);
}

/**
 * Returns the further processes to watch under npx, up to the caller of npx. npx, and the shell between it and this process,
 * keep running when their caller is killed.
 */
function callersOfNpx(parentId: number): number[] {
  if (process.env["npm_command"] !== "exec") return [];
  const isNpx = ({ commandLine }: ProcessFacts): boolean => /^npm exec (-\S+ )*moldau\b/.test(commandLine);
  const parent = factsOf(parentId);
  if (parent === undefined) return [];
  if (isNpx(parent)) return [parent.parentId];
  const grandparent = factsOf(parent.parentId);
  return grandparent !== undefined && isNpx(grandparent) ? [parent.parentId, grandparent.parentId] : [];
}

/** Returns undefined if the process has ended, or the system has neither /proc nor ps. */
function factsOf(id: number): ProcessFacts | undefined {
  try {
    if (existsSync("/proc/self/status")) {
      const [, parentId] = /^PPid:\s*(\d+)/m.exec(readFileSync(`/proc/${id}/status`, "utf8"))!;
      return { parentId: Number(parentId), commandLine: readFileSync(`/proc/${id}/cmdline`, "utf8") };
    }
    const line = execFileSync("ps", ["-o", "ppid=,args=", "-p", String(id)], { encoding: "utf8", stdio: "pipe" });
    const [, parentId, commandLine] = /(\d+)\s+(.*)/.exec(line)!;
    return { parentId: Number(parentId), commandLine: commandLine! };
  } catch {
    return undefined;
  }
}

function isRunning(id: number): boolean {
  try {
    return process.kill(id, 0);
  } catch (error) {
    // The process of another user rejects the signal.
    return (error as NodeJS.ErrnoException).code !== "ESRCH";
  }
}
