// Passes one request to the server's process. The host keeps the caller's connection, so it can report a crash on it.
import { type IncomingHttpHeaders, type IncomingMessage, request as send, type ServerResponse } from "node:http";
import { type Exchange, HttpError } from "@moldau/services-kit";
import { DELIMITED, drained, isHttp2, writeFrames } from "@moldau/sql-queries";
import { within } from "@moldau/timers";
import { errorBodyOf } from "../http/errors";
import { RELAY_HEADER } from "./messages";
import type { ServerProcess } from "./server-process";

const HOP_BY_HOP = /^(?::.*|connection|keep-alive|transfer-encoding|upgrade|http2-settings|te|expect)$/;
const NEWLINE = 0x0a;
/** A broken connection is noticed a moment before the end of the process, which tells the reason. */
const END_WAIT_MS = 500;

/** Resolves when the response has ended. Rejects with an `HttpError` if the process does not complete it. */
export async function relay({ request, response }: Exchange, server: ServerProcess, port: number): Promise<void> {
  if (response.destroyed) return;
  const { method, url: path, socket } = request;
  const caller = [server.secret, socket.remoteAddress, socket.localAddress, "encrypted" in socket].join();
  const headers = { host: "", ...endToEnd(request.headers), [RELAY_HEADER]: caller };
  const outgoing = send({ host: "127.0.0.1", port, agent: server.agent, method, path, headers, setHost: false });
  const closed = new AbortController();
  let incoming: IncomingMessage | undefined;
  response.once("close", () => {
    if (incoming?.readableEnded && outgoing.writableEnded) return;
    closed.abort();
    request.unpipe(outgoing).resume();
    outgoing.destroy();
  });
  request.pipe(outgoing);
  try {
    incoming = await new Promise<IncomingMessage>((resolve, reject) =>
      outgoing.on("response", resolve).on("error", reject),
    );
    await copyResponse(incoming, response, closed.signal);
  } catch {
    if (closed.signal.aborted) return;
    const error = await errorOf(server);
    if (!response.headersSent || incoming?.headers["content-type"] !== DELIMITED) throw error;
    response.end(`${JSON.stringify(lastLineOf(path!, error))}\n`);
  }
}

async function copyResponse(incoming: IncomingMessage, response: ServerResponse, signal: AbortSignal): Promise<void> {
  response.writeHead(incoming.statusCode!, endToEnd(incoming.headers));
  const isStreamed = incoming.headers["content-length"] === undefined;
  if (isStreamed && !isHttp2(response)) response.flushHeaders();
  const isDelimited = incoming.headers["content-type"] === DELIMITED;
  for await (const chunk of isDelimited ? wholeLines(incoming) : (incoming as AsyncIterable<Buffer>)) {
    if (isDelimited && isHttp2(response)) await writeFrames(response, chunk.toString(), signal);
    else if (!response.write(chunk)) await drained(response, signal);
  }
  response.end();
}

/** Yields chunks that end at a line break, so that an error line can follow any of them. */
async function* wholeLines(chunks: AsyncIterable<Buffer>): AsyncIterable<Buffer> {
  let partial: Buffer[] = [];
  for await (const chunk of chunks) {
    const end = chunk.lastIndexOf(NEWLINE) + 1;
    if (end > 0) {
      yield Buffer.concat([...partial, chunk.subarray(0, end)]);
      partial = [];
    }
    if (end < chunk.length) partial.push(chunk.subarray(end));
  }
  if (partial.length > 0) yield Buffer.concat(partial);
}

async function errorOf(server: ServerProcess): Promise<HttpError> {
  const end = await within(END_WAIT_MS, server.ended, undefined);
  if (end === undefined) return new HttpError(502, "The SQL server has aborted the response.");
  return new HttpError(50303, `The SQL server has stopped during this request: ${end.reason}.`);
}

/** The error in the delimited format of a route. */
function lastLineOf(path: string, error: HttpError): object {
  if (path.startsWith("/inserts-stream")) return { status: "error", error_code: error.code, message: error.message };
  return path.startsWith("/query-stream") ? errorBodyOf(error) : { errorMessage: errorBodyOf(error) };
}

function endToEnd(headers: IncomingHttpHeaders): IncomingHttpHeaders {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !HOP_BY_HOP.test(name)));
}
