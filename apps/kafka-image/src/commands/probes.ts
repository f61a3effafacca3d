// Single attempts to reach a port or a URL.
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { buffer } from "node:stream/consumers";
import { timerMs } from "@moldau/base";

export interface HttpRequest {
  readonly url: string;
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array;
  /** `user:password` */
  readonly auth?: string;
  readonly isInsecure?: boolean;
  readonly timeoutMs?: number;
}

export interface HttpResponse {
  readonly status: number;
  /** The status line and the headers, as they were received. */
  readonly head: string;
  readonly body: Buffer;
}

const signalOf = (timeoutMs?: number) => (timeoutMs ? AbortSignal.timeout(timerMs(timeoutMs)) : undefined);

export async function openConnection(host: string, port: number, timeoutMs?: number): Promise<Socket> {
  const socket = connect({ host, port });
  try {
    await once(socket, "connect", { signal: signalOf(timeoutMs) });
    return socket;
  } catch (error) {
    socket.destroy();
    throw error;
  }
}

/** Sends a request with `node:http` or `node:https`, because Node's `fetch` would take longer to load than the whole check. */
export async function send({ url, body, isInsecure, timeoutMs, ...options }: HttpRequest): Promise<HttpResponse> {
  const target = new URL(url.includes("://") ? url : `http://${url}`);
  const { request } = target.protocol === "https:" ? await import("node:https") : await import("node:http");
  const settings = { ...options, agent: false, rejectUnauthorized: !isInsecure, signal: signalOf(timeoutMs) };
  return new Promise((resolve, reject) => {
    const sent = request(target, settings, (response) => {
      const { statusCode: status = 0, statusMessage, httpVersion, rawHeaders } = response;
      const headers = rawHeaders.map((text, index) => (index % 2 === 0 ? `${text}: ` : `${text}\r\n`)).join("");
      const head = `HTTP/${httpVersion} ${status} ${statusMessage}\r\n${headers}\r\n`;
      buffer(response).then((bytes) => resolve({ status, head, body: bytes }), reject);
    });
    sent.on("error", reject).end(body);
  });
}

/** Node reports the failure of several addresses as an error without a message. */
export function reasonOf(error: unknown): string {
  const { message, code } = error as NodeJS.ErrnoException;
  return message || (code ?? "the connection failed");
}
