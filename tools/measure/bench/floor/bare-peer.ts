import { connect, type Socket } from "node:net";
import { framed, FrameReader } from "@moldau/net";

/** Another bare broker. The requests of one turn of the event loop reach it in one write. */
export class BarePeer {
  private socket: Socket | undefined;
  /** In the order of the requests, which is that of the answers. */
  private readonly waiting: (() => void)[] = [];

  constructor(private readonly address: { host: string; port: number }) {}

  /** Sends a client's request as it is, and resolves when it is answered. */
  repeat(request: Uint8Array): Promise<void> {
    const socket = (this.socket ??= this.open());
    if (socket.writableCorked === 0) {
      socket.cork();
      setImmediate(() => socket.uncork());
    }
    for (const piece of framed([request])) socket.write(piece);
    return new Promise((resolve) => this.waiting.push(resolve));
  }

  /** An error of the connection ends the process, and the benchmark reports that. */
  private open(): Socket {
    const answers = new FrameReader({ maxFrameBytes: 1024, onFrame: () => this.waiting.shift()!() });
    return connect({ noDelay: true, ...this.address }).on("data", (chunk: Buffer) => answers.push(chunk));
  }
}
