// A request with any number of records, and a response with one line for each, in order. Reading pauses while too many
// records are waiting for the cluster, or too many lines for the caller; TCP then slows the caller down.
import type { ServerResponse } from "node:http";
import { type Decoder, decoderOf } from "@moldau/base";
import { HttpError } from "@moldau/services-kit";
import type { RequestContext } from "../api/operation";
import { ObjectSplitter } from "../records/object-splitter";
import type { Outcome } from "./record";

type Stream = Pick<RequestContext, "request" | "response" | "memory" | "limits"> & {
  readonly caller: Pick<RequestContext["caller"], "confirm">;
};

const WINDOW_RECORDS = 2_000;
const WINDOW_BYTES = 2 * 1024 * 1024;
/** Lines that are held back until the status is known. */
const HELD_BYTES_MAX = 2 * 1024 * 1024;

export async function produceStream(
  stream: Stream,
  submit: (json: string) => Promise<{ outcome: Promise<Outcome> }>,
): Promise<void> {
  const { request, response, memory } = stream;
  const lines = new Lines(response, { isHolding: request.headers["content-length"] !== undefined });
  // The records in flight, in order. Each promise resolves when the line of its record has been added, after those before it.
  const window: Promise<void>[] = [];
  let bytes = 0;
  let failure: HttpError | undefined;
  try {
    for await (const json of recordsOf(stream)) {
      const { length } = json;
      memory.take(length);
      bytes += length;
      const { outcome } = await submit(json);
      const respond = async (before: Promise<void> | undefined): Promise<void> => {
        await before;
        await lines.add(await outcome);
        void window.shift();
        bytes -= length;
        memory.release(length);
      };
      window.push(respond(window.at(-1)));
      while (window.length >= WINDOW_RECORDS || bytes >= WINDOW_BYTES) await window[0];
    }
  } catch (error) {
    const { code, message } = error instanceof HttpError ? error : new HttpError(400, (error as Error).message);
    failure = new HttpError(code, `${message}; the rest of the request is dropped`);
    request.resume();
  }
  await window.at(-1);
  if (failure !== undefined) await lines.add(failure);
  lines.end();
}

async function* recordsOf({ request, memory, limits, caller }: Stream): AsyncGenerator<string> {
  const splitter = new ObjectSplitter(limits.requestBytesMax);
  let decoder: Decoder | undefined;
  for await (const chunk of request.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
    await caller.confirm();
    decoder ??= decoderOf(chunk);
    memory.release(splitter.pending);
    yield* splitter.push(decoder.decode(chunk, { stream: true }));
    memory.take(splitter.pending);
  }
  if (splitter.pending > 0) throw new HttpError(400, "the request ends within a record");
}

/**
 * Writes the lines of the response. For a request of known length, it holds them back, so that the status can be that of the
 * first failure. An open stream needs its first line immediately.
 */
class Lines {
  private held = "";

  constructor(
    private readonly response: ServerResponse,
    private readonly options: { isHolding: boolean },
  ) {
    response.setHeader("content-type", "application/json");
  }

  async add(outcome: Outcome): Promise<void> {
    const { response } = this;
    const hasFailed = outcome instanceof HttpError;
    if (hasFailed && !response.headersSent && response.statusCode === 200) response.statusCode = outcome.status;
    const line = hasFailed ? { error_code: outcome.code, message: outcome.message } : { error_code: 200, ...outcome };
    this.held += `${JSON.stringify(line)}\r\n`;
    if (this.options.isHolding && !response.headersSent && this.held.length < HELD_BYTES_MAX) return;
    const { socket } = response.req;
    const hasRoom = socket.destroyed || response.write(this.held);
    this.held = "";
    if (hasRoom) return;
    await new Promise<void>((resolve) => {
      const goOn = (): void => {
        response.off("drain", goOn);
        socket.off("close", goOn);
        resolve();
      };
      response.on("drain", goOn);
      socket.on("close", goOn);
    });
  }

  end(): void {
    if (this.held === "" && !this.response.headersSent) throw new HttpError(422, "the request has no record");
    this.response.end(this.held);
  }
}
