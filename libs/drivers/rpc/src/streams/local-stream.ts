import type { NodeId } from "@moldau/base";
import { messageMemory } from "../pipe/message-memory";
import { failedStream, type StreamAcceptor, type StreamReceiver, type StreamSender } from "./stream";

/** Smaller messages come from Node's own pool. Unit: bytes. */
const POOLED_BYTES_MIN = 4 * 1024;

/** Opens a stream to a leader in this process. Messages are copied, because the sender's memory is not lent. */
export function openLocalStream(
  accept: StreamAcceptor | undefined,
  followerId: NodeId,
  follower: StreamReceiver,
): StreamSender {
  if (accept === undefined) return failedStream(follower, "the broker has not started");
  let isClosed = false;
  const close = (reason: string): void => {
    if (isClosed) return;
    isClosed = true;
    queueMicrotask(() => [leader, follower].forEach((end) => end.onClose(reason)));
  };
  const senderTo = (receiver: () => StreamReceiver): StreamSender => ({
    close,
    send(pieces) {
      if (isClosed) return;
      const message = joined(pieces);
      queueMicrotask(() => receiver().onMessage(message, () => messageMemory.give(message)));
    },
  });
  const leader: StreamReceiver = accept(
    followerId,
    senderTo(() => follower),
  );
  return senderTo(() => leader);
}

function joined(pieces: readonly Uint8Array[]): Uint8Array {
  let length = 0;
  for (const piece of pieces) length += piece.length;
  if (length < POOLED_BYTES_MIN) return Buffer.concat(pieces, length);
  const message = Buffer.from(messageMemory.take(length).buffer, 0, length);
  let position = 0;
  for (const piece of pieces) {
    message.set(piece, position);
    position += piece.length;
  }
  return message;
}
