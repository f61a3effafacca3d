import { InFlightSet } from "./in-flight";

/** What is used of an `AbortSignal`; this library has no types of Node. */
interface Signal {
  addEventListener(type: "abort", listener: () => void): void;
}

const listeners = new WeakMap<Signal, InFlightSet<() => void>>();

/**
 * Works like `addEventListener`, for a signal that many requests share, such as a connection's. Node's own list keeps finished
 * requests alive in the way that `InFlightMap` describes. The listener must not throw.
 */
export function onAbort(signal: Signal | undefined, listener: () => void): void {
  if (signal !== undefined) (listeners.get(signal) ?? listenTo(signal)).add(listener);
}

export function offAbort(signal: Signal | undefined, listener: () => void): void {
  if (signal !== undefined) listeners.get(signal)?.delete(listener);
}

function listenTo(signal: Signal): InFlightSet<() => void> {
  const own = new InFlightSet<() => void>();
  listeners.set(signal, own);
  signal.addEventListener("abort", () => own.values().forEach((listener) => own.delete(listener) && listener()));
  return own;
}
