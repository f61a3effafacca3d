import type { Socket } from "node:net";

/** Connections that wait for the role that serves clients. Further ones are closed. */
const WAITING_MAX = 1024;

/**
 * The port at which the other roles reach a node, where clients use it too, as they do in Apache Kafka. The server for the other
 * roles accepts every connection and passes on those that speak Kafka's protocol.
 */
export class SharedPort {
  #take: ((socket: Socket) => void) | undefined;
  #waiting: Socket[] = [];

  constructor(
    readonly host: string,
    readonly port: number,
  ) {}

  /** Hands the connections of clients to `take`, first those that came before. */
  open(take: (socket: Socket) => void): void {
    this.#take = take;
    for (const socket of this.#waiting.splice(0)) take(socket);
  }

  /** Rejects clients from now on. The other roles still reach the node. */
  close(): void {
    this.#take = (socket) => void socket.destroy();
  }

  /** Passes a new connection on, or queues it until there is a taker. */
  arrived(socket: Socket): void {
    if (this.#take !== undefined) this.#take(socket);
    else if (this.#waiting.length < WAITING_MAX) this.#waiting.push(socket);
    else socket.destroy();
  }
}
