import { readFileSync } from "node:fs";
import { errnoOf } from "../errno";

/**
 * Whether a process of this machine runs. A zombie still has its pid, forever if its parent does not wait for it; it holds no
 * files and counts as ended.
 */
export function isProcessAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
  } catch (error) {
    // EPERM means that the process exists and belongs to another user.
    if (errnoOf(error) !== "EPERM") return false;
  }
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
    // The state follows the name, which may contain spaces and parentheses.
    return !/^[ZX]/.test(stat.slice(stat.lastIndexOf(")") + 2));
  } catch {
    // This system has no /proc, or the process has just ended, which the next call notices.
    return true;
  }
}
