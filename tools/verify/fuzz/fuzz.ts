import { performance } from "node:perf_hooks";
import { FrameMaker, type Made } from "./frame-maker";
import type { Meter } from "./target";
import { isFromSchema, targets } from "./targets";

export interface FuzzOptions {
  readonly seed: number;
  /** Number of the first frame. */
  readonly from: number;
  readonly frames: number;
  /** Called after each block. */
  progress?(done: number): void;
}

/** A fault of a decoder. */
export interface Finding {
  readonly frame: number;
  readonly target: string;
  readonly problem: string;
  readonly bytes: Buffer;
  readonly error?: unknown;
}

export interface FuzzReport {
  readonly frames: number;
  readonly bytes: number;
  readonly decoders: number;
  /** Frames that were read completely. */
  readonly accepted: number;
  readonly refused: number;
  /** The highest estimated memory per byte of a frame, and its decoder. */
  readonly worst: { readonly bytesPerByte: number; readonly target: string };
  /** Time spent in the decoders. */
  readonly decodeMs: number;
  readonly finding?: Finding;
}

/** Number of frames between two calls of `progress`. */
const BLOCK = 512;
/**
 * Limit for the memory that a decoder takes per byte of a frame. The most expensive per byte are empty tagged fields, empty structures
 * with many fields, and arrays of one element.
 */
const MEMORY_PER_BYTE = 256;
/** Limits for the CPU time of a decoder: a fixed part and one per byte. They apply to compiled code. */
const CPU_MS_PER_FRAME = 0.5;
const CPU_MS_PER_BYTE = 0.003;
/** V8 compiles a decoder that has rarely run only after hundreds of calls. */
const WARM_UP_CPU_MS = 2_000;

/** Decodes frames until a decoder shows a fault or all are done. */
export function fuzz({ seed, from, frames, progress }: FuzzOptions): FuzzReport {
  const total = { frames: 0, bytes: 0, accepted: 0, refused: 0, decodeMs: 0 };
  let worst = { bytesPerByte: 0, target: "none" };
  const report = (finding?: Finding): FuzzReport => ({ ...total, decoders: targets.length, worst, finding });
  const maker = new FrameMaker(seed);
  for (let frame = from; frame < from + frames; frame++) {
    const made = maker.make(frame);
    const start = performance.now();
    const result = decode(made);
    const elapsedMs = performance.now() - start;
    total.frames++;
    total.bytes += made.bytes.length;
    total.decodeMs += elapsedMs;
    if ("problem" in result) return report(result);
    if (elapsedMs > allowedMs(made) && isSlow(made)) {
      return report(findingOf(made, "takes too much CPU time for its size"));
    }
    if (result.accepted) total.accepted++;
    else total.refused++;
    const bytesPerByte = result.memoryBytes / Math.max(1, made.bytes.length);
    if (bytesPerByte > worst.bytesPerByte) worst = { bytesPerByte, target: made.target.name };
    if (total.frames % BLOCK === 0) progress?.(total.frames);
  }
  return report();
}

interface Decoded {
  readonly accepted: boolean;
  readonly memoryBytes: number;
}

function decode(made: Made): Decoded | Finding {
  const { target, bytes, isDamaged } = made;
  const meters: Meter[] = [];
  let accepted = true;
  try {
    target.read(bytes, meters);
  } catch (error) {
    if (!target.refuses(error)) return findingOf(made, "throws an unexpected error", error);
    if (!isDamaged && isFromSchema(target)) return findingOf(made, "refuses a valid frame", error);
    accepted = false;
  }
  const memoryBytes = meters.reduce((sum, meter) => sum + meter.memoryBytes, 0);
  return memoryBytes > MEMORY_PER_BYTE * bytes.length
    ? findingOf(made, `takes ${memoryBytes} bytes of memory`)
    : { accepted, memoryBytes };
}

function allowedMs({ bytes }: Made): number {
  return CPU_MS_PER_FRAME + CPU_MS_PER_BYTE * bytes.length;
}

/** Takes the shortest CPU time of several attempts, because garbage collection or compilation may have slowed some of them. */
function isSlow(made: Made): boolean {
  for (let attempt = 0, spentMs = 0; attempt < 20 || spentMs < WARM_UP_CPU_MS; attempt++) {
    const start = process.cpuUsage();
    decode(made);
    const { user, system } = process.cpuUsage(start);
    const cpuMs = (user + system) / 1000;
    if (cpuMs <= allowedMs(made)) return false;
    spentMs += cpuMs;
  }
  return true;
}

function findingOf({ frame, target, bytes }: Made, problem: string, error?: unknown): Finding {
  return { frame, target: target.name, problem, bytes, error };
}
