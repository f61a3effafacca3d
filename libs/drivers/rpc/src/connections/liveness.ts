/**
 * How processes notice that a peer is paused, or the network interrupted. Both ends of a connection count the ticks in which
 * nothing arrives, and close it after `silenceMs`. Ticks are counted, not milliseconds: an end that was paused itself finds one
 * silent tick, and reads what has arrived before the next one.
 *
 * On a quiet gRPC connection, the server sends HTTP/2 pings. One exchange is a sign of life for both ends, and involves neither
 * gRPC nor a pipe. The caller sends pings only if it cannot rely on those (`PipeCaller.tick`). On replication streams and bulk
 * lanes, both ends send empty messages.
 *
 * A controller pings twice a second, because it probes a node after a second of silence. Elsewhere only `silenceMs` matters, and
 * one ping a second is enough. All processes ping at the same times, so that an idle one wakes up once for all of its connections.
 */
import { type Repetition, repeatAligned } from "@moldau/timers";
import { silenceOf, type WireOptions } from "../wire-options";

/** Unit: ms. */
export const TICK_MS = 250;
/** Ticks between the pings of a controller. */
export const CONTROLLER_PING_TICKS = 2;
const PING_TICKS_MAX = 4;
/** A ping that takes longer than this many ticks makes its peer count as silent. */
const PING_DELAY_TICKS = 2;
/** The most time between two pings, as a part of `silenceMs`. The rest is how long a peer may be paused. */
const PING_SHARE = 0.3;

/** Ticks between the pings on other connections than those to a controller. */
export function pingTicksOf(wire: WireOptions): number {
  return Math.max(1, Math.min(PING_TICKS_MAX, Math.floor((PING_SHARE * silenceOf(wire)) / TICK_MS)));
}

/** The ticks without a sign of life after which a peer counts as silent. */
export function silentTicksOf(pingTicks: number): number {
  return pingTicks + PING_DELAY_TICKS;
}

/** Whether pings with this interval are due in the current tick. */
export type IsPingDue = (pingTicks: number) => boolean;

const listeners = new Set<(isPingDue: IsPingDue) => void>();
let ticking: Repetition | undefined;
let previous = 0;

function tick(current: number): void {
  const before = previous;
  previous = current;
  const isPingDue: IsPingDue = (pingTicks) => Math.floor(current / pingTicks) > Math.floor(before / pingTicks);
  for (const listener of listeners) listener(isPingDue);
}

/** Calls `listener` every TICK_MS, until the returned function is called. A process has one timer for all listeners. */
export function onTick(listener: (isPingDue: IsPingDue) => void): () => void {
  listeners.add(listener);
  ticking ??= repeatAligned(TICK_MS, tick);
  return () => {
    listeners.delete(listener);
    if (listeners.size > 0) return;
    ticking?.stop();
    ticking = undefined;
  };
}
