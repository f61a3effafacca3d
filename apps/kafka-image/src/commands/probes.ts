// Single attempts to reach a port or a URL.
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { timerMs } from "@moldau/base";

export interface HttpRequest {
  readonly url: string;
  /** `user:password` */
  readonly auth?: string | undefined;
  readonly isInsecure?: boolean | undefined;
}

export async function openConnection(host: string, port: number, timeoutMs: number): Promise<Socket> {
  const socket = connect({ host, port });
  try {
    await once(socket, "connect", { signal: AbortSignal.timeout(timerMs(timeoutMs)) });
    return socket;
  } catch (error) {
    socket.destroy();
    throw error;
  }
}

/** Sends a GET with `node:http` or `node:https`, because Node's `fetch` would take longer to load than the whole check. */
export async function statusOf({ url, auth, isInsecure }: HttpRequest, timeoutMs: number): Promise<number> {
  const target = new URL(url.includes("://") ? url : `http://${url}`);
  const { get } = target.protocol === "https:" ? await import("node:https") : await import("node:http");
  const signal = AbortSignal.timeout(timerMs(timeoutMs));
  return new Promise((resolve, reject) => {
    const options = { auth, agent: false, rejectUnauthorized: !isInsecure, signal };
    get(target, options, (response) => resolve(response.resume().statusCode!)).on("error", reject);
  });
}

/** Node reports the failure of several addresses as an error without a message. */
export function reasonOf(error: unknown): string {
  const { message, code } = error as NodeJS.ErrnoException;
  return message || (code ?? "the connection failed");
}
