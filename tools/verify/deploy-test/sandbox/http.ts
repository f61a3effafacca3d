import { once } from "node:events";
import { type IncomingMessage, request as plain } from "node:http";
import { request as secure, type RequestOptions } from "node:https";
import { text } from "node:stream/consumers";

export type HttpOptions = RequestOptions & { body?: unknown; type?: string };

/** Sends a request, by POST if it has a body, and on a new connection unless `agent` is given. @throws unless the status is 2xx */
export async function open(
  url: string,
  { body, type = "application/json", ...options }: HttpOptions,
): Promise<IncomingMessage> {
  const request = (url.startsWith("https:") ? secure : plain)(url, {
    agent: false,
    method: body ? "POST" : "GET",
    ...options,
  });
  if (body) request.setHeader("content-type", type);
  const [response] = (await once(request.end(JSON.stringify(body)), "response")) as [IncomingMessage];
  if (response.statusCode! >= 300) throw new Error(`${url}: ${response.statusCode} ${await text(response)}`);
  return response;
}

export async function ask(url: string, options: HttpOptions = {}): Promise<string> {
  return text(await open(url, { signal: AbortSignal.timeout(60_000), ...options }));
}
