import { statfsSync } from "node:fs";
import { tmpdir } from "node:os";

/** Other tests write between the measurement of a broker and that of the test. */
const TOLERANCE_PERCENT = 1;

/** Whether a message of health is a true warning about the free space of the machine that runs the test. */
export function describesHostDisk(message: string): boolean {
  const percent = /^only ([\d.]+) % of the disk is free for /.exec(message)?.[1];
  if (percent === undefined) return false;
  const { bavail, blocks } = statfsSync(tmpdir());
  return Math.abs(Number(percent) - (100 * bavail) / blocks) < TOLERANCE_PERCENT;
}
