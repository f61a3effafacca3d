import type { NodeId } from "@moldau/base";

/** The sending side of one end of a replication stream. Messages arrive in order; if one is lost, the stream closes. */
export interface StreamSender {
  /** Sends the concatenation of `pieces`, which must not be empty and are not read after this call. Does nothing once closed. */
  send(pieces: readonly Uint8Array[]): void;
  /** Closes the stream at both ends. Messages in transit may be lost. */
  close(reason: string): void;
}

/** The receiving side of one end of a replication stream. Its methods are never called from within a call of a `StreamSender`. */
export interface StreamReceiver {
  /** Call `release` when `message` is no longer read, so that its memory can be reused. */
  onMessage(message: Uint8Array, release: () => void): void;
  /** Called once, also after `close`, and if the stream could not be opened. */
  onClose(reason: string): void;
}

/** Accepts the stream of a follower. The leader sends the first message; the follower must not send before it has arrived. */
export type StreamAcceptor = (followerId: NodeId, sender: StreamSender) => StreamReceiver;

/** The sender of a stream that could not be opened. */
export function failedStream(receiver: StreamReceiver, reason: string): StreamSender {
  setImmediate(() => receiver.onClose(reason));
  return { send: () => undefined, close: () => undefined };
}
