import type { ServerHttp2Session } from "node:http2";
import type { Socket } from "node:net";
import type { NodeIdentity } from "@moldau/node-access";
import { ReceiveActivity } from "./receive-activity";
import type { CertificateFacts } from "../access/cluster-tls";
import { CONTROLLER_PING_TICKS, TICK_MS } from "./liveness";
import { peerOf } from "./peer-of";

/** Unanswered pings that a connection may have while its caller sends data: as many as are sent in ten minutes. */
export const PINGS_MAX = (10 * 60_000) / (CONTROLLER_PING_TICKS * TICK_MS);

interface Connection {
  readonly socket: Socket;
  /** Undefined in plaintext. */
  readonly caller: Caller | undefined;
  readonly activity: ReceiveActivity;
  session: ServerHttp2Session | undefined;
  heard: boolean;
  sentBytes: number;
}

/** What a peer's certificate says about it. */
export interface Caller {
  readonly identity: NodeIdentity;
  readonly certificate: CertificateFacts | undefined;
}

const nobody: Caller = { identity: { clusterId: undefined, roles: [], nodeId: undefined }, certificate: undefined };

/** The connections to a server. It sends HTTP/2 pings on them, and closes those on which nothing arrives (`liveness.ts`). */
export class ServedConnections {
  /** The connections, by the peer's address and port, as grpc-js names the peer of a call. */
  private readonly connections = new Map<string, Connection>();

  constructor(private readonly silenceMs: number) {}

  get count(): number {
    return this.connections.size;
  }

  accepted(socket: Socket, caller?: Caller): void {
    const peer = peerOf(socket);
    const activity = new ReceiveActivity(socket, this.silenceMs);
    this.connections.set(peer, { socket, caller, activity, session: undefined, heard: true, sentBytes: 0 });
    socket.once("close", () => this.connections.delete(peer));
  }

  opened(session: ServerHttp2Session): void {
    const connection = this.connections.get(peerOf(session.socket));
    if (connection !== undefined) connection.session = session;
  }

  /** What the certificate of this peer says about it; undefined in plaintext. A connection that has closed has no permissions. */
  callerAt(peer: string): Caller | undefined {
    const connection = this.connections.get(peer);
    return connection === undefined ? nobody : connection.caller;
  }

  /** Whether anything from this peer arrived in the last tick. */
  heard(peer: string): boolean {
    return this.connections.get(peer)?.heard ?? false;
  }

  /** Call every TICK_MS. `pings`: the connections that get a ping now; a quiet one had no traffic in one direction in the last tick. */
  tick(pings: "none" | "quiet" | "all"): void {
    for (const connection of this.connections.values()) {
      const { socket, activity, session } = connection;
      connection.heard = activity.tick() !== "nothing";
      if (activity.ended) {
        socket.destroy();
        continue;
      }
      const { bytesWritten } = socket;
      const isQuiet = !connection.heard || bytesWritten === connection.sentBytes;
      connection.sentBytes = bytesWritten;
      const isPingDue = pings === "all" || (pings === "quiet" && isQuiet);
      if (session?.closed === false && isPingDue) session.ping(() => undefined);
    }
  }
}
