import { randomBytes } from "node:crypto";
import type { Socket } from "node:net";
import { type NodeId, timerMs } from "@moldau/base";

/** Metadata key of the ticket with which a server offers a bulk lane to the caller of a pipe. */
export const TICKET_KEY = "moldau-bulk-ticket";
/** The first byte of a bulk lane. Neither HTTP/2 nor TLS begins with it, and a request of Kafka would have a negative length. */
export const BULK_MARK = 0xb1;

const TICKET_BYTES = 16;
/** The preface consists of `BULK_MARK`, the lane's number and the ticket. */
const PREFACE_BYTES = 1 + 4 + TICKET_BYTES;

/** What the caller sends first on a bulk lane. It sends nothing more until the server has responded. */
export interface Preface {
  readonly ticket: string;
  readonly number: number;
}

/** This number marks a replication stream, because lanes are numbered from 1. */
const STREAM_NUMBER = 0;

/** The preface of a replication stream has the follower's node id in place of a ticket. */
export function writeStreamPreface(followerId: NodeId): Buffer {
  const bytes = writePreface({ ticket: "", number: STREAM_NUMBER });
  bytes.writeInt32BE(followerId, 5);
  return bytes;
}

/** The follower that opens a replication stream with this preface; undefined for a bulk lane. */
export function followerOf({ ticket, number }: Preface): NodeId | undefined {
  return number === STREAM_NUMBER ? Buffer.from(ticket, "hex").readInt32BE() : undefined;
}

export function newTicket(): string {
  return randomBytes(TICKET_BYTES).toString("hex");
}

export function writePreface({ ticket, number }: Preface): Buffer {
  const bytes = Buffer.alloc(PREFACE_BYTES);
  bytes[0] = BULK_MARK;
  bytes.writeUInt32BE(number, 1);
  bytes.write(ticket, 5, "hex");
  return bytes;
}

/** Calls `done` with the preface. Closes a connection that sends something else, or takes longer. */
export function readPreface(socket: Socket, timeoutMs: number, done: (preface: Preface) => void): void {
  let read = Buffer.alloc(0);
  const timer = setTimeout(() => socket.destroy(), timerMs(timeoutMs)).unref();
  const take = (bytes: Buffer): void => {
    read = Buffer.concat([read, bytes]);
    if (read.length < PREFACE_BYTES) return;
    clearTimeout(timer);
    socket.off("data", take);
    if (read.length > PREFACE_BYTES || read[0] !== BULK_MARK) socket.destroy();
    else done({ number: read.readUInt32BE(1), ticket: read.toString("hex", 5) });
  };
  socket.on("data", take).resume();
}
