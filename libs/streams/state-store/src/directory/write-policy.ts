// When committed changes are written to a task's file. SQLite writes a page twice for each changed key, so changes
// collect in memory, where later writes replace earlier ones. The changelog has them in the meantime.
import { OPEN_FILES_MAX } from "../sqlite/open-files";

export interface WritePolicy {
  /** Whether there are more files than can be open at once. */
  readonly isCrowded: boolean;
  /** How many files stay open. */
  readonly openFilesMax: number;
  readonly intervalMs: number;
  readonly unwrittenBytesMax: number;
  /** The size up to which a store is also kept on the heap. */
  readonly mirrorBytesMax: number;
}

const MIB = 2 ** 20;
/** Among so many files, an open one is rarely used again before it is closed, and only takes memory. */
const OPEN_FILES_AMONG_HUNDREDS = 8;
const FEW_FILES: WritePolicy = {
  isCrowded: false,
  openFilesMax: OPEN_FILES_MAX,
  intervalMs: 10_000,
  unwrittenBytesMax: 4 * MIB,
  mirrorBytesMax: 0,
};

/** With many files, most writes must first open theirs, and all tasks share fixed budgets. */
export function writePolicyOf(fileCount: number): WritePolicy {
  if (fileCount <= OPEN_FILES_MAX) return FEW_FILES;
  return {
    isCrowded: true,
    openFilesMax: fileCount > 4 * OPEN_FILES_MAX ? OPEN_FILES_AMONG_HUNDREDS : OPEN_FILES_MAX,
    intervalMs: Math.min(60_000, Math.max(FEW_FILES.intervalMs, 50 * fileCount)),
    unwrittenBytesMax: (48 * MIB) / fileCount,
    mirrorBytesMax: (48 * MIB) / fileCount,
  };
}
