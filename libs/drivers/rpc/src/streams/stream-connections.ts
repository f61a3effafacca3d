// A replication stream is a connection between a follower and a leader, on which both exchange length-prefixed messages
// outside of gRPC. The follower opens it, and names itself in its first bytes (the preface). An empty message is a keep-alive.
import type { Socket } from "node:net";
import type { NodeId } from "@moldau/base";
import { MessageSocket } from "@moldau/net";
import type { Admission } from "../access/listener-security";
import { writeStreamPreface } from "../bulk/preface";
import { messageMemory } from "../pipe/message-memory";
import { TICK_MS } from "../connections/liveness";
import { FRAME_BYTES_MAX } from "../pipe/pipe";
import { silenceOf, type WireOptions } from "../wire-options";
import type { StreamAcceptor, StreamReceiver, StreamSender } from "./stream";

/** The replication streams of a server or of a link. Each has a connection of its own, to the port and with the TLS of a bulk lane. */
export class StreamConnections {
  private readonly open = new Set<StreamConnection>();

  constructor(private readonly wire: WireOptions) {}

  /** The follower's end. */
  connect(dialled: Promise<Socket>, followerId: NodeId, receiver: StreamReceiver): StreamSender {
    const connection = this.add();
    connection.receiver = receiver;
    dialled.then(
      (socket) => connection.attach(socket, writeStreamPreface(followerId)),
      (error: Error) => connection.close(error.message),
    );
    return connection;
  }

  /** The leader's end, after the preface. */
  accept(socket: Socket, followerId: NodeId, accept: StreamAcceptor, admission?: Admission): void {
    const connection = this.add();
    connection.admission = admission;
    connection.attach(socket);
    connection.receiver = accept(followerId, connection);
  }

  /** Call every TICK_MS. */
  tick(isPingDue: boolean): void {
    for (const connection of this.open) connection.tick(isPingDue);
  }

  close(reason: string): void {
    for (const connection of this.open) connection.close(reason);
  }

  private add(): StreamConnection {
    const connection: StreamConnection = new StreamConnection(silenceOf(this.wire), () => this.open.delete(connection));
    this.open.add(connection);
    return connection;
  }
}

/** One end of a stream. Both ends send keep-alives, and close a connection on which nothing arrives. */
class StreamConnection implements StreamSender {
  receiver: StreamReceiver | undefined;
  admission: Admission | undefined;
  private socket: MessageSocket | undefined;
  private isClosed = false;
  /** The follower sends nothing after its preface until the leader has responded. */
  private awaitsLeader = false;
  private reads = 0;
  private silentTicks = 0;
  /** Whether a message was sent since the last tick. */
  private hasSent = false;

  constructor(
    private readonly silenceMs: number,
    private readonly onClosed: () => void,
  ) {}

  attach(connected: Socket, preface?: Uint8Array): void {
    if (this.isClosed) return void connected.destroy();
    this.socket = new MessageSocket(connected, {
      memory: messageMemory,
      // Twice the largest moldau.replication.stream.window.bytes: offsets do not count against the window.
      bytesMax: FRAME_BYTES_MAX,
      onMessage: (message) => this.receiver!.onMessage(message, () => messageMemory.give(message)),
      closed: (reason) => this.close(reason),
    });
    this.awaitsLeader = preface !== undefined;
    if (preface !== undefined) this.socket.write([preface]);
  }

  send(pieces: readonly Uint8Array[]): void {
    this.hasSent = true;
    this.socket?.send(pieces);
  }

  close(reason: string): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.socket?.close(reason);
    this.onClosed();
    queueMicrotask(() => this.receiver!.onClose(reason));
  }

  tick(isPingDue: boolean): void {
    const { socket } = this;
    if (socket === undefined) return;
    const refusal = this.admission?.();
    if (refusal !== undefined) return this.close(refusal);
    this.silentTicks = socket.reads > this.reads ? 0 : this.silentTicks + 1;
    this.reads = socket.reads;
    const silentMs = this.silentTicks * TICK_MS;
    if (silentMs >= this.silenceMs) return this.close(`nothing arrived for ${silentMs} ms`);
    const maySend = !this.awaitsLeader || socket.reads > 0;
    if (isPingDue && !this.hasSent && maySend) socket.send([]);
    this.hasSent = false;
  }
}
