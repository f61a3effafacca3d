import type { Socket } from "node:net";
import { SERVED_PROTOCOLS } from "../access/greeting";
import { LOGIN_MARK } from "../access/node-login";
import { BULK_MARK } from "../bulk/preface";
import { CALLBACK_MARK } from "./callbacks";
import { protocolsOffered, TLS_RECORD } from "./client-hello";

/** The first byte of HTTP/2's preface ("PRI"). A request of Kafka that begins with it would be longer than a gigabyte. */
const PREFACE = 0x50;
/** Version 1 of the PROXY protocol, with which a load balancer introduces a client, has the same first byte. */
const PROXY = "PRO";
/** A peer sends its preface at once; a connection that is silent for this long counts as a client. */
const SILENCE_MS = 1_000;
/** How long a connection may be silent on a port that serves no clients. */
const NO_CLIENTS_MS = 5_000;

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

/**
 * Passes an accepted connection to the right handler, so that one port can serve both the cluster's processes and Kafka
 * clients. The first bytes decide. With TLS, a process of the cluster names its protocol in the first message (ALPN), which
 * Kafka clients do not. The bytes that were read are put back into the socket's buffer.
 */
export function sortConnection(socket: Socket, { peer, bulk, login, callback, securePeer, client }: Sorted): void {
  let firstBytes: Buffer | undefined;
  const decide = (): void => {
    clearTimeout(timer);
    socket.off("data", take).off("close", gone);
    socket.pause();
    const pass = receiver();
    if (pass === undefined) return void socket.destroy();
    if (firstBytes !== undefined) socket.unshift(firstBytes);
    pass(socket);
  };
  const receiver = (): ((socket: Socket) => void) | undefined => {
    if (firstBytes?.[0] === PREFACE) return firstBytes.toString("latin1", 0, PROXY.length) === PROXY ? client : peer;
    if (firstBytes?.[0] === BULK_MARK && bulk !== undefined) return bulk;
    if (firstBytes?.[0] === LOGIN_MARK && login !== undefined) return login;
    if (firstBytes?.[0] === CALLBACK_MARK && callback !== undefined) return callback;
    if (firstBytes?.[0] !== TLS_RECORD || securePeer === undefined) return client;
    if (client === undefined) return securePeer;
    const offered = protocolsOffered(firstBytes);
    return SERVED_PROTOCOLS.some((protocol) => offered.includes(protocol)) ? securePeer : client;
  };
  const take = (bytes: Buffer): void => {
    firstBytes = firstBytes === undefined ? bytes : Buffer.concat([firstBytes, bytes]);
    if (client !== undefined && firstBytes[0] === PREFACE && firstBytes.length < PROXY.length) return;
    const isUnclear = securePeer !== undefined && client !== undefined && firstBytes[0] === TLS_RECORD;
    if (isUnclear && protocolsOffered(firstBytes) === "more") return;
    decide();
  };
  const gone = (): void => clearTimeout(timer);
  const timer = setTimeout(decide, client === undefined ? NO_CLIENTS_MS : SILENCE_MS);
  socket.on("data", take).on("error", ignore).on("close", gone).resume();
}

function ignore(): void {
  // The peer has disconnected; there is nothing to do.
}
