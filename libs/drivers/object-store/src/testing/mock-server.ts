import { once } from "node:events";
import {
  createServer,
  type IncomingHttpHeaders,
  type RequestListener,
  type Server,
  type ServerResponse,
} from "node:http";
import { createServer as createSecureServer } from "node:https";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";

export interface MockRequest {
  method: string;
  /** Path and query, as sent. */
  target: string;
  headers: IncomingHttpHeaders;
  body: Buffer;
}

export interface MockResponse {
  status?: number;
  headers?: Record<string, string>;
  body?: string | Buffer;
}

/** A handler that returns nothing takes care of the response itself. */
export type Handler = (request: MockRequest, raw: ServerResponse) => MockResponse | void;

export interface MockServer {
  url: string;
  port: number;
  requests: MockRequest[];
  server: Server;
}

const running: Server[] = [];

/** Listens on loopback until `closeMockServers` is called. */
export async function startMockServer(
  handle: Handler,
  tls?: { key: string; certificate: string },
): Promise<MockServer> {
  const requests: MockRequest[] = [];
  const listener: RequestListener = (incoming, raw) => {
    const respond = (body: Buffer): void => {
      const request = { method: incoming.method!, target: incoming.url!, headers: incoming.headers, body };
      requests.push(request);
      const response = handle(request, raw);
      if (response) raw.writeHead(response.status ?? 200, response.headers).end(response.body);
    };
    buffer(incoming).then(respond, () => raw.destroy());
  };
  const server = tls ? createSecureServer({ key: tls.key, cert: tls.certificate }, listener) : createServer(listener);
  running.push(server.listen(0, "127.0.0.1"));
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  return { url: `${tls ? "https" : "http"}://127.0.0.1:${port}`, port, requests, server };
}

export function closeMockServers(): void {
  for (const server of running.splice(0)) server.close().closeAllConnections();
}
