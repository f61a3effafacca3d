import { constants, fstatSync, openSync } from "node:fs";
import { LineWriter, type LossListener } from "./line-writer";

/** Standard output and standard error. */
export type StandardStream = 1 | 2;

const ignoreLosses: LossListener = { lost: () => undefined, written: () => undefined };
const writers = new Map<StandardStream, LineWriter>();

/**
 * Writes text to standard output (1) or standard error (2) without waiting for its reader. The rest is written when the process
 * ends, if that is possible within half a second. `process.stderr.write` instead waits for a terminal that Ctrl-S has stopped,
 * and an `error` event ends the process if the pipe is closed.
 */
export function writeStandard(stream: StandardStream, text: string): void {
  let writer = writers.get(stream);
  if (writer === undefined) writers.set(stream, (writer = standardWriter(stream, ignoreLosses)));
  writer.write(text);
}

/** A writer to a standard stream that reports its losses. */
export function standardWriter(stream: StandardStream, listener: LossListener): LineWriter {
  const own = reopen(stream);
  const writer = new LineWriter(listener, own === undefined ? () => unblock(stream) : undefined);
  writer.fd = own ?? stream;
  return writer;
}

/**
 * Opens a terminal or pipe again through /proc/self/fd, so that O_NONBLOCK applies to this process only. A file does not need
 * that.
 */
function reopen(stream: StandardStream): number | undefined {
  if (fstatSync(stream).isFile()) return stream;
  try {
    return openSync(`/proc/self/fd/${stream}`, constants.O_WRONLY | constants.O_NONBLOCK | constants.O_NOCTTY);
  } catch {
    return undefined;
  }
}

/**
 * Sockets, which journald and Node's `spawn` provide, cannot be opened again, and neither can anything without /proc. Their
 * O_NONBLOCK is shared by all processes that inherited the stream, and libuv removes it in each child that it starts with the
 * stream (uv__process_child_init), so it is set before each write. Node offers no other way to it than the handle of its stream
 * object.
 */
function unblock(stream: StandardStream): void {
  // eslint-disable-next-line runtime/no-internals -- Logging must not depend on the package net.
  const handle: unknown = Reflect.get(stream === 1 ? process.stdout : process.stderr, "_handle");
  if (typeof handle !== "object" || handle === null) return;
  const setBlocking: unknown = Reflect.get(handle, "setBlocking");
  if (typeof setBlocking === "function") Reflect.apply(setBlocking, handle, [false]);
}
