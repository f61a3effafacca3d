// Prepares page cache for runs that write. A virtual machine may return unused pages to its host after a second or two, and the
// first write to such a page costs five to ten times as much as copying, so a run would depend on what was deleted before it. The
// benchmark therefore fills pages itself and frees them when a run needs them, for every system alike. Freed shared memory
// (/dev/shm) does not help: files do not get those pages.
import { closeSync, fdatasyncSync, ftruncate, openSync, rmSync, writeSync } from "node:fs";
import { freemem } from "node:os";
import { join } from "node:path";

const PIECE_BYTES = 64_000;
/** Bytes to free between two kept pieces. */
const BETWEEN_BYTES = 8 * PIECE_BYTES;
const STEP_MS = 20;
/** How far ahead pages are freed, in time at the run's rate. */
const AHEAD_MS = 500;

const usualPiece = Buffer.alloc(PIECE_BYTES, "bench");
const fileIn = (dir: string): string => join(dir, "page-cache");
/** Upper limit, so that the systems keep enough memory. */
const bounded = (bytes: number): number => Math.floor(Math.min(bytes, 2e9, freemem() / 4));

function fill(descriptor: number, bytes: number, piece = usualPiece): void {
  for (let written = 0; written < bytes; written += piece.length) writeSync(descriptor, piece);
}

/** Writes `bytes` to a new file below `dir` and deletes it; returns CPU seconds per GB. */
export function fillAndFree(dir: string, bytes: number, piece = usualPiece): number {
  const file = fileIn(dir);
  const descriptor = openSync(file, "w");
  try {
    const before = process.cpuUsage();
    fill(descriptor, bytes, piece);
    const { user, system } = process.cpuUsage(before);
    return (user + system) / 1e6 / (bytes / 1e9);
  } finally {
    closeSync(descriptor);
    rmSync(file);
  }
}

/** What a run writes: in all, and at a time. */
export interface Writes {
  bytes: number;
  batchBytes: number;
}

/**
 * Frees pages for `work`, which writes `bytes` at full speed. Other pages in between stay allocated meanwhile: otherwise whole 2
 * MB pieces would return to the host, or go to the end of the kernel's lists. A large write takes its pages in one run, which such
 * gaps are too small for.
 */
export async function withPages<T>(dir: string, { bytes, batchBytes }: Writes, work: () => Promise<T>): Promise<T> {
  if (batchBytes > BETWEEN_BYTES) {
    fillAndFree(dir, bounded(bytes), Buffer.alloc(batchBytes, "bench"));
    return work();
  }
  const keptFile = `${fileIn(dir)}-kept`;
  const kept = openSync(keptFile, "w");
  try {
    const descriptor = openSync(fileIn(dir), "w");
    const most = bounded(bytes);
    for (let written = 0; written < most; written += BETWEEN_BYTES) {
      fill(descriptor, BETWEEN_BYTES);
      fill(kept, PIECE_BYTES);
    }
    closeSync(descriptor);
    rmSync(fileIn(dir));
    return await work();
  } finally {
    closeSync(kept);
    rmSync(keptFile);
  }
}

/** Frees pages at the rate at which `work` writes them. */
export async function withPagesAtPace<T>(
  dir: string,
  { bytes, durationMs }: { bytes: number; durationMs: number },
  work: () => Promise<T>,
): Promise<T> {
  const file = fileIn(dir);
  const descriptor = openSync(file, "w");
  let truncating = Promise.resolve();
  let timer: NodeJS.Timeout | undefined;
  try {
    const filled = bounded(bytes);
    fill(descriptor, filled);
    // Synced first: dirty pages would count towards the kernel's limit for the systems' writes.
    fdatasyncSync(descriptor);
    const startedMs = performance.now();
    timer = setInterval(() => {
      const given = (filled * (performance.now() - startedMs + AHEAD_MS)) / durationMs;
      const left = Math.max(0, Math.floor(filled - given));
      truncating = new Promise((resolve) => ftruncate(descriptor, left, () => resolve()));
    }, STEP_MS);
    return await work();
  } finally {
    clearInterval(timer);
    await truncating;
    closeSync(descriptor);
    rmSync(file);
  }
}
