import type { Socket } from "node:net";
import { timerMs } from "@moldau/base";
import { SERVED_PROTOCOLS } from "../access/greeting";
import { LOGIN_MARK } from "../access/node-login";
import { BULK_MARK } from "../bulk/preface";
import { CALLBACK_MARK } from "./callbacks";
import { protocolsOffered, TLS_RECORD } from "./client-hello";

/** The first byte of HTTP/2's preface ("PRI"). A request of Kafka that begins with it would be longer than a gigabyte. */
const PREFACE = 0x50;
/** Version 1 of the PROXY protocol, with which a load balancer introduces a client, has the same first byte. */
const PROXY = "PRO";
/** A node sends its first bytes at once. */
const NODE_SILENCE_MS = 5_000;

/** The handlers for each kind of process that can be at the other end of an accepted connection. */
export interface Sorted {
  /** Another process of the cluster, in plaintext. */
  peer(socket: Socket): void;
  /** The bulk lane of such a process, a second connection that carries large record batches. */
  bulk?: ((socket: Socket) => void) | undefined;
  /** Another process of the cluster, before its SASL login. */
  login?: ((socket: Socket) => void) | undefined;
  /** A broker's connection for the calls of a controller (`callbacks.ts`). */
  callback?: ((socket: Socket) => void) | undefined;
  /** Another process of the cluster, before its TLS handshake. Without this handler, every TLS connection is a client's. */
  securePeer?: ((socket: Socket) => void) | undefined;
  /** A client of Kafka, with or without TLS. Absent if the port is not shared; then nobody else is served. */
  client?: ((socket: Socket) => void) | undefined;
}

/** The wait for a connection's first bytes. */
interface Wait {
  readonly silenceMs?: number | undefined;
  /** The connection has been passed on, or is closed. */
  readonly onEnd?: () => void;
}

/**
 * Passes an accepted connection to the right handler, so that one port can serve both the cluster's processes and Kafka
 * clients. The first bytes decide. With TLS, a process of the cluster names its protocol in the first message (ALPN), which
 * Kafka clients do not. The bytes that were read are put back into the socket's buffer.
 *
 * Silence decides nothing, because a paused node is as silent as an idle client. The connection is closed after `silenceMs`.
 */
export function sortConnection(
  socket: Socket,
  sorted: Sorted,
  { silenceMs = NODE_SILENCE_MS, onEnd }: Wait = {},
): void {
  const { peer, bulk, login, callback, securePeer, client } = sorted;
  let firstBytes: Buffer = Buffer.alloc(0);
  const decide = (): void => {
    endWait();
    socket.off("data", take).off("close", endWait);
    socket.pause();
    const pass = receiver();
    if (pass === undefined) return void socket.destroy();
    socket.unshift(firstBytes);
    pass(socket);
  };
  const receiver = (): ((socket: Socket) => void) | undefined => {
    if (firstBytes[0] === PREFACE) return firstBytes.toString("latin1", 0, PROXY.length) === PROXY ? client : peer;
    if (firstBytes[0] === BULK_MARK && bulk !== undefined) return bulk;
    if (firstBytes[0] === LOGIN_MARK && login !== undefined) return login;
    if (firstBytes[0] === CALLBACK_MARK && callback !== undefined) return callback;
    if (firstBytes[0] !== TLS_RECORD || securePeer === undefined) return client;
    if (client === undefined) return securePeer;
    const offered = protocolsOffered(firstBytes);
    return SERVED_PROTOCOLS.some((protocol) => offered.includes(protocol)) ? securePeer : client;
  };
  const take = (bytes: Buffer): void => {
    firstBytes = Buffer.concat([firstBytes, bytes]);
    if (client !== undefined && firstBytes[0] === PREFACE && firstBytes.length < PROXY.length) return;
    const isUnclear = securePeer !== undefined && client !== undefined && firstBytes[0] === TLS_RECORD;
    if (isUnclear && protocolsOffered(firstBytes) === "more") return;
    decide();
  };
  const endWait = (): void => {
    clearTimeout(timer);
    onEnd?.();
  };
  const timer = setTimeout(() => socket.destroy(), timerMs(silenceMs));
  socket.on("data", take).on("error", ignore).on("close", endWait).resume();
}

function ignore(): void {
  // The peer has disconnected; there is nothing to do.
}
