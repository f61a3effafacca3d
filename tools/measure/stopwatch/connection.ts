// A client connection with one request at a time. Answers may be hundreds of megabytes long.
import { connect, type Socket } from "node:net";

export interface Outcome {
  /** The answer without its length prefix; undefined if the connection was closed or the answer did not arrive in time. */
  frame?: Buffer;
  closed: boolean;
}

export class Connection {
  private socket: Socket | undefined;

  constructor(private readonly port: number) {}

  /** Sends a frame without its length prefix. */
  async call(request: Uint8Array, waitMs: number): Promise<Outcome> {
    const socket = await this.open();
    const prefix = Buffer.alloc(4);
    prefix.writeInt32BE(request.length);
    return new Promise((resolve) => {
      const pieces: Buffer[] = [];
      let held = 0;
      let need: number | undefined;
      const end = (outcome: Outcome) => {
        clearTimeout(late);
        socket.off("data", take).off("close", closed);
        if (outcome.frame === undefined) this.close();
        resolve(outcome);
      };
      const take = (data: Buffer) => {
        pieces.push(data);
        held += data.length;
        if (need === undefined && held >= 4) need = 4 + Buffer.concat(pieces).readInt32BE(0);
        if (need !== undefined && held >= need) end({ frame: Buffer.concat(pieces).subarray(4), closed: false });
      };
      const closed = () => end({ closed: true });
      const late = setTimeout(() => end({ closed: false }), waitMs);
      socket.on("data", take).on("close", closed);
      socket.write(prefix);
      socket.write(request);
    });
  }

  close(): void {
    this.socket?.destroy();
    this.socket = undefined;
  }

  private async open(): Promise<Socket> {
    if (this.socket !== undefined && !this.socket.destroyed) return this.socket;
    const socket = connect({ host: "127.0.0.1", port: this.port });
    await new Promise<void>((resolve, reject) => socket.once("connect", resolve).once("error", reject));
    socket.on("error", () => undefined);
    return (this.socket = socket.setNoDelay(true));
  }
}
