import type { Socket } from "node:net";
import { timerMs } from "@moldau/base";
import type { Connection as Driver } from "mysql2";
import { COM_QUIT, commandPacket, PacketSplitter } from "./packets";

/** The socket is paused when this much is received and not yet taken. */
const BUFFERED_BYTES_MAX = 256 * 1024;

/** An authenticated connection. mysql2 runs its queries, and `stream` reads large responses without decoding them. */
export class Connection {
  private readonly socket: Socket;
  private readonly abort = (): void => void this.socket.destroy();

  constructor(
    private readonly driver: Driver,
    private readonly signal: AbortSignal,
  ) {
    // After a TLS handshake, this is the TLS socket.
    this.socket = (driver as unknown as { stream: Socket }).stream;
    signal.addEventListener("abort", this.abort);
  }

  /** Large numbers and dates are strings. */
  query<Row = Record<string, string>>(sql: string, values: unknown[] = []): Promise<Row[]> {
    return new Promise((resolve, reject) => {
      this.driver.query(sql, values, (error, rows) => (error ? reject(error) : resolve(rows as Row[])));
    });
  }

  /**
   * Sends a command, and yields the payloads of the response. The caller recognizes the last one. If it stops earlier, it
   * must close the connection. The server waits while the caller does not take the next batch.
   */
  async *stream(command: Buffer, silenceMsMax?: number): AsyncGenerator<Buffer[]> {
    const { socket } = this;
    const splitter = new PacketSplitter();
    const chunks: Buffer[] = [];
    let bufferedBytes = 0;
    let wake = (): void => undefined;
    const onClose = (): void => wake();
    const onData = (chunk: Buffer): void => {
      chunks.push(chunk);
      bufferedBytes += chunk.length;
      if (bufferedBytes >= BUFFERED_BYTES_MAX) socket.pause();
      wake();
    };

    // The driver's listeners are removed for the duration of the response, so that it does not parse these packets.
    const driverListeners = socket.listeners("data") as ((chunk: Buffer) => void)[];
    socket.removeAllListeners("data").on("data", onData).on("close", onClose).write(command);
    try {
      for (;;) {
        if (chunks.length === 0 && !socket.destroyed) {
          let timer: NodeJS.Timeout | undefined;
          await new Promise<void>((resolve) => {
            wake = resolve;
            if (silenceMsMax !== undefined) timer = setTimeout(resolve, timerMs(silenceMsMax));
          });
          clearTimeout(timer);
        }
        if (chunks.length === 0) {
          if (!socket.destroyed) throw new Error(`The database server has sent nothing for ${silenceMsMax} ms.`);
          throw new Error("The connection to the database server was lost.", { cause: socket.errored });
        }
        const payloads: Buffer[] = [];
        for (const chunk of chunks.splice(0)) splitter.push(chunk, payloads);
        bufferedBytes = 0;
        socket.resume();
        if (payloads.length > 0) yield payloads;
      }
    } finally {
      socket.off("data", onData).off("close", onClose);
      for (const listener of driverListeners) socket.on("data", listener);
    }
  }

  close(): void {
    this.signal.removeEventListener("abort", this.abort);
    // Without COM_QUIT, the server logs an aborted connection.
    if (this.socket.writable) this.socket.write(commandPacket(COM_QUIT));
    this.socket.removeAllListeners("data").destroySoon();
  }
}
