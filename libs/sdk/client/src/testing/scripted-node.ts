// A node for specs: it answers ApiVersions by itself, and other requests as the spec says.
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { framed, FrameReader } from "@moldau/net";
import {
  Reader,
  readRequestHeader,
  writeApiVersionsResponse,
  Writer,
  writeResponseHeader,
  type ApiVersionsResponse,
} from "@moldau/protocol";
import type { Call } from "../calls";

/** How one API is answered. */
export interface Served {
  readonly apiKey: number;
  readonly min: number;
  readonly max: number;
  /** Returns the response's bytes, or undefined for no answer. */
  respond(
    reader: Reader,
    version: number,
    socket: Socket,
  ): Uint8Array[] | undefined | Promise<Uint8Array[] | undefined>;
}

/** Answers one API with a function of the decoded request. */
export function serve<Q, S>(
  { key, min, max }: Pick<Call<unknown, unknown>, "key" | "min" | "max">,
  read: (reader: Reader, version: number) => Q,
  write: (writer: Writer, response: S, version: number) => void,
  answer: (request: Q, version: number, socket: Socket) => S | undefined | Promise<S | undefined>,
): Served {
  return {
    apiKey: key,
    min,
    max,
    async respond(reader, version, socket) {
      const response = await answer(read(reader, version), version, socket);
      if (response === undefined) return undefined;
      const writer = new Writer();
      write(writer, response, version);
      return [...writer.chunks()];
    },
  };
}

export interface ScriptedNode {
  readonly port: number;
  /** Keys of the requests so far. */
  readonly seen: number[];
  readonly sockets: Set<Socket>;
  close(): Promise<void>;
}

export async function startScriptedNode(
  served: readonly Served[],
  listen: (onSocket: (socket: Socket) => void) => Server = (onSocket) => createServer(onSocket),
): Promise<ScriptedNode> {
  const seen: number[] = [];
  const sockets = new Set<Socket>();
  const apiKeys = [
    { apiKey: 18, minVersion: 0, maxVersion: 4 },
    ...served.map(({ apiKey, min, max }) => ({ apiKey, minVersion: min, maxVersion: max })),
  ];
  const respond = async (frame: Uint8Array, socket: Socket): Promise<Uint8Array[] | undefined> => {
    const reader = new Reader(frame);
    const { apiKey, apiVersion, correlationId } = readRequestHeader(reader);
    seen.push(apiKey);
    const head = new Writer();
    writeResponseHeader(head, apiKey, apiVersion, { correlationId });
    if (apiKey === 18) {
      writeApiVersionsResponse(head, { apiKeys } satisfies Partial<ApiVersionsResponse>, apiVersion);
      return [...head.chunks()];
    }
    const api = served.find((candidate) => candidate.apiKey === apiKey);
    if (api === undefined) {
      socket.destroy();
      return undefined;
    }
    const body = await api.respond(reader, apiVersion, socket);
    return body && [...head.chunks(), ...body];
  };
  const server = listen((socket) => {
    sockets.add(socket);
    let turn = Promise.resolve();
    const reader = new FrameReader({
      maxFrameBytes: 1024 * 1024,
      onFrame(frame) {
        const copy = Buffer.from(frame);
        turn = turn.then(async () => {
          const answer = await respond(copy, socket);
          if (answer) for (const chunk of framed(answer)) socket.write(chunk);
        });
      },
    });
    socket.on("data", (chunk: Buffer) => {
      try {
        reader.push(chunk);
      } catch {
        socket.destroy();
      }
    });
    socket.on("error", () => undefined);
    socket.on("close", () => sockets.delete(socket));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return {
    port: (server.address() as AddressInfo).port,
    seen,
    sockets,
    async close() {
      for (const socket of sockets) socket.destroy();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}
