import { execFile } from "node:child_process";
import * as fs from "node:fs/promises";
import { hostname } from "node:os";
import type { FileSharing } from "../file-system";
import { isProcessAlive } from "./process-alive";

/**
 * The process that wrote a lock file. A file that an earlier release left at a crash may have only the first three
 * fields, and the others are then read as empty or false.
 */
export interface Holder {
  pid: number;
  /** When the process started, in the system's notation, since pids are reused. Null if the system does not tell. */
  startTicks: string | null;
  host: string;
  /** Identifies one run of a kernel, "" if it has no id. The containers of a machine share it. */
  bootId: string;
  /** The namespace of `pid`: a container has pids of its own. "" if there is no such thing. */
  pidNamespace: string;
  /** Whether the kernel holds the lock, so that it ends with the process. */
  inKernel: boolean;
}

/** "unknown": the process may run where it is not visible from here. */
export type ProcessState = "runs" | "ended" | "unknown";

export async function thisProcess(inKernel: boolean): Promise<Holder> {
  const [startTicks, bootId, pidNamespace] = await Promise.all([
    startOf(process.pid),
    fs.readFile("/proc/sys/kernel/random/boot_id", "utf8").catch(() => ""),
    fs.readlink("/proc/self/ns/pid").catch(() => ""),
  ]);
  return { pid: process.pid, startTicks, host: hostname(), bootId: bootId.trim(), pidNamespace, inKernel };
}

/** Returns undefined if the text names no process: Apache Kafka's lock file is empty, and so is Moldau's after a clean stop. */
export function parseHolder(text: string): Holder | undefined {
  try {
    const value: unknown = JSON.parse(text);
    if (typeof value !== "object" || value === null || !("pid" in value) || typeof value.pid !== "number")
      return undefined;
    const entries = new Map<string, unknown>(Object.entries(value));
    const textOf = (name: string): string => {
      const field = entries.get(name);
      return typeof field === "string" ? field : "";
    };
    return {
      pid: value.pid,
      startTicks: textOf("startTicks") || null,
      host: textOf("host"),
      bootId: textOf("bootId"),
      pidNamespace: textOf("pidNamespace"),
      inKernel: entries.get("inKernel") === true,
    };
  } catch {
    return undefined;
  }
}

/**
 * Decides whether the process that wrote a lock file still runs, without the help of a kernel lock. `me` is this process. A pid
 * can be checked only under the same kernel and in the same pid namespace. After a reboot the holder has ended, unless other
 * machines share the directory.
 */
export async function stateOf(holder: Holder, me: Holder, sharing: () => Promise<FileSharing>): Promise<ProcessState> {
  if (holder.bootId !== "" && me.bootId !== "" && holder.bootId !== me.bootId) {
    return (await sharing()) === "this machine" ? "ended" : "unknown";
  }
  if (holder.bootId === "" && holder.host !== me.host) {
    // On Linux, the file is from an earlier release, perhaps in another container. macOS and Windows have no boot id, and a laptop's
    // host name changes with its network: there it matters only if other machines can access the directory.
    if (me.bootId !== "" || (await sharing()) !== "this machine") return "unknown";
  }
  if (holder.pidNamespace !== "" && holder.pidNamespace !== me.pidNamespace) return "unknown";
  if (!isProcessAlive(holder.pid)) return "ended";
  const startTicks = await startOf(holder.pid);
  if (startTicks !== null && holder.startTicks !== null) return startTicks === holder.startTicks ? "runs" : "ended";
  // This process does not hold the lock, so an earlier one with the same pid wrote the file.
  return holder.pid === process.pid ? "ended" : "unknown";
}

/** "process 12", in the pids of the machine or container where the message is read. */
export function nameOf(holder: Holder, me: Holder): string {
  const isHere = holder.host === me.host && (holder.pidNamespace === "" || holder.pidNamespace === me.pidNamespace);
  return isHere ? `process ${holder.pid}` : `process ${holder.pid} of host or container ${holder.host}`;
}

/**
 * When a process started: ticks since the kernel's start on Linux, a date elsewhere; null on Windows and if the process has
 * ended.
 */
export async function startOf(pid: number): Promise<string | null> {
  try {
    const stat = await fs.readFile(`/proc/${pid}/stat`, "utf8");
    // Field 22. The name in field 2 may contain spaces and parentheses.
    return stat.slice(stat.lastIndexOf(")") + 2).split(" ")[19] ?? null;
  } catch {
    return process.platform === "win32" || process.platform === "linux" ? null : startByPs(pid);
  }
}

/** Source: ps(1) of POSIX systems. Locale and time zone would change the text. */
export function startByPs(pid: number): Promise<string | null> {
  const env = { PATH: process.env.PATH, LC_ALL: "C", TZ: "UTC" };
  return new Promise((resolve) => {
    execFile("ps", ["-o", "lstart=", "-p", String(pid)], { env }, (error, text) =>
      resolve(error ? null : text.trim() || null),
    );
  });
}
