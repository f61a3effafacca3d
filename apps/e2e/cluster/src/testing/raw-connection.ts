import { connect, type Socket } from "node:net";
import { apis, Reader, readResponseHeader, Writer, writeRequestHeader } from "@moldau/protocol";

/** One connection, with one request at a time. */
export class RawConnection {
  readonly socket: Socket;
  #received = Buffer.alloc(0);

  constructor(
    host: string,
    readonly port: number,
  ) {
    this.socket = connect(port, host).on("error", () => undefined);
  }

  send<Response>(apiKey: number, apiVersion: number, request: object): Promise<Response> {
    const { socket } = this;
    const api = apis.get(apiKey)!;
    const writer = new Writer();
    writeRequestHeader(writer, { apiKey, apiVersion, correlationId: 1, clientId: "raw" });
    api.writeRequest(writer, request, apiVersion);
    const frame = Buffer.concat([Buffer.alloc(4), writer.toBytes()]);
    frame.writeInt32BE(frame.length - 4);
    return new Promise((resolve, reject) => {
      const onClose = () => reject(new Error("the connection was closed"));
      const onData = (bytes: Buffer) => {
        const received = (this.#received = Buffer.concat([this.#received, bytes]));
        if (received.length < 4 || received.length < 4 + received.readInt32BE()) return;
        this.#received = Buffer.alloc(0);
        socket.off("data", onData).off("close", onClose);
        const reader = new Reader(received.subarray(4));
        readResponseHeader(reader, apiKey, apiVersion);
        resolve(api.readResponse(reader, apiVersion) as Response);
      };
      if (!socket.writable) return onClose();
      socket.on("data", onData).on("close", onClose).write(frame);
    });
  }
}
