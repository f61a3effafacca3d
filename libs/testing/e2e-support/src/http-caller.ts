import { once } from "node:events";
import http, { type IncomingMessage, type OutgoingHttpHeaders } from "node:http";
import https from "node:https";
import { type AddressInfo, connect, createServer } from "node:net";
import { pipeline } from "node:stream";
import { text } from "node:stream/consumers";

export interface Answer<T> {
  status: number;
  text: string;
  type: string | undefined;
  /** The first line, and all lines. */
  body: T;
  lines: T[];
}

export type Ask = <T = Record<string, unknown>>(
  line: string,
  body?: unknown,
  headers?: OutgoingHttpHeaders,
) => Promise<Answer<T>>;

/** Sends `METHOD path`, each time over a new connection. A string or a Buffer is sent as it is. */
export function callerOf(url: string, options: https.RequestOptions = {}): Ask {
  return async <T>(line: string, body?: unknown, more: OutgoingHttpHeaders = {}) => {
    const [method, path] = line.split(" ");
    const sent = typeof body === "string" || Buffer.isBuffer(body) ? body : (JSON.stringify(body) ?? "");
    const headers = { "content-type": "application/json", "content-length": Buffer.byteLength(sent), ...more };
    const request = (url.startsWith("https") ? https : http).request(url, {
      method,
      path,
      headers,
      agent: false,
      ...options,
    });
    const [answer] = (await once(request.on("error", () => undefined).end(sent), "response")) as [IncomingMessage];
    const all = await text(answer);
    const type = answer.headers["content-type"];
    const lines = type?.endsWith("json")
      ? all.split("\r\n").flatMap((each) => (each ? [JSON.parse(each) as T] : []))
      : [];
    return { status: answer.statusCode!, text: all, type, body: lines[0]!, lines };
  };
}

/** A load balancer that gives each connection to the next node. */
export async function roundRobin(urls: readonly string[]): Promise<{ url: string; close(): void }> {
  let turn = 0;
  const server = createServer((socket) => {
    const { port } = new URL(urls[turn++ % urls.length]!);
    pipeline(socket, connect(Number(port), "127.0.0.1"), socket, () => undefined);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    url: urls[0]!.replace(/\d+$/, `${(server.address() as AddressInfo).port}`),
    close: () => void server.close(),
  };
}
