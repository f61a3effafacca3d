// Measures the longest turn of the event loop during one request.
import type { CallFrame } from "../bench/profile-summary";
import { responsibleFunction } from "./responsible-function";
import type { MeasuredServer, Span, Turn, Watched } from "./server";

export interface Measured {
  /** Main thread's CPU time of the longest turn, without garbage collection. Unit: ms. */
  ownMs: number;
  /** Garbage collection within that turn. Unit: ms. */
  collectionMs: number;
  /** The responsible function; empty if the turn was within the limit. */
  responsible: string;
}

export interface Finding extends Measured {
  api: string;
  request: string;
  answer: string;
  isOver: boolean;
}

/**
 * Splits the CPU time of a turn into its own work and garbage collection. V8 reports collections in wall time, so their part is scaled
 * by the share of the turn in which the thread was running.
 */
export function ownWork(
  { cpuMs, fromMs, toMs }: Turn,
  collections: readonly Span[],
): { ownMs: number; collectionMs: number } {
  const shared = collections.reduce(
    (sum, each) => sum + Math.max(0, Math.min(each.toMs, toMs) - Math.max(each.fromMs, fromMs)),
    0,
  );
  const collectionMs = Math.min(cpuMs, toMs > fromMs ? (shared * cpuMs) / (toMs - fromMs) : 0);
  return { ownMs: cpuMs - collectionMs, collectionMs };
}

/** The turn with the most CPU time apart from garbage collection. */
export function longestOf({ turns, collections }: Watched): Measured & { turn: Turn | undefined } {
  let longest: ReturnType<typeof longestOf> = { ownMs: 0, collectionMs: 0, responsible: "", turn: undefined };
  for (const turn of turns) {
    const own = ownWork(turn, collections);
    if (own.ownMs > longest.ownMs) longest = { ...own, responsible: "", turn };
  }
  return longest;
}

/** A request may exceed the limit once because of compilation or other processes, but not three times. */
const attempts = 3;
/** A result above this multiple of the limit needs no repetition. */
const certain = 5;

/** `run` sends the request and waits for its answer. It is repeated if the limit was exceeded. */
export async function measure(
  server: MeasuredServer,
  limitMs: number,
  sourceOf: (frame: CallFrame) => string | undefined,
  run: () => Promise<void>,
): Promise<Measured> {
  let best: Measured | undefined;
  for (let i = 0; i < attempts; i++) {
    await server.ask("begin");
    await run();
    const measured = longestOf(await server.ask("end"));
    if (best === undefined || measured.ownMs < best.ownMs) best = measured;
    if (best.ownMs <= limitMs) return best;
    if (best.ownMs > certain * limitMs) break;
  }
  await server.ask("profile");
  await server.ask("begin");
  await run();
  const { turn } = longestOf(await server.ask("end"));
  const profiled = await server.ask("profiled");
  return { ...best!, responsible: turn === undefined ? "" : responsibleFunction(profiled, turn, sourceOf) };
}
