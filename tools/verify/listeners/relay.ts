import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { HOST } from "./files";

/** Stands for the network in front of a listener, and searches everything that passes for a text. */
export class Relay {
  /** The bytes that have passed, in both directions. */
  bytes = 0;
  hasSeenText = false;
  private readonly sockets = new Set<Socket>();
  private readonly server = createServer({ noDelay: true }, (near) => {
    const far = connect({ host: HOST, port: this.targetPort, noDelay: true });
    this.pass(near, far);
    this.pass(far, near);
  });

  constructor(
    private readonly targetPort: number,
    private readonly text: string,
  ) {}

  async listen(port: number): Promise<void> {
    await once(this.server.listen(port, HOST), "listening");
  }

  async close(): Promise<void> {
    for (const socket of this.sockets) socket.destroy();
    await once(this.server.close(), "close");
  }

  private pass(from: Socket, to: Socket): void {
    this.sockets.add(from);
    // The text may span two chunks.
    let tail = "";
    from.on("data", (chunk: Buffer) => {
      const recent = tail + chunk.toString("latin1");
      this.bytes += chunk.length;
      this.hasSeenText ||= recent.includes(this.text);
      tail = recent.slice(-this.text.length);
    });
    from.on("error", () => to.destroy()).on("close", () => this.sockets.delete(from));
    from.pipe(to);
  }
}
