import type { ServerResponse } from "node:http";
import type { Row } from "@moldau/rows";
import { HttpError } from "@moldau/services-kit";
import type { Memory } from "@moldau/sql";
import type { RowSink } from "../running/query-run";
import { isHttp2, writeFrames } from "./frames";
import type { ResultFormat } from "./result-formats";

/** A query stops after this many characters until its client has read them. */
const BUFFER_LENGTH = 32 * 1024;
const HEARTBEAT_MS = 5000;
const WARNING_LENGTH_MAX = 1000;

/**
 * Writes a result to a response. The status is sent with the first flush, so a query that fails early gets an error
 * response, and a short result takes one write.
 */
export class ResultStream implements RowSink {
  private text: string;
  /** The part of `text` and of the response's buffer that is charged to the query. */
  private chargedBytes = 0;
  /** Whether a flush is waiting for the client to read. */
  private isBlocked = false;
  private heartbeat: NodeJS.Timeout | undefined;

  constructor(
    private readonly response: ServerResponse,
    private readonly format: ResultFormat,
    private readonly memory: Memory,
    private readonly control: AbortController,
  ) {
    this.text = format.header;
  }

  get isFull(): boolean {
    return this.text.length >= BUFFER_LENGTH || this.control.signal.aborted;
  }

  /** Aborts the query instead of throwing, because the calling operator would mistake an exception for a bad record. */
  add(row: Row, isTombstone: boolean): void {
    if (this.control.signal.aborted) return;
    try {
      const text = this.format.row(row, isTombstone);
      this.chargedBytes += text.length;
      this.memory.charge(text.length);
      this.text += text;
    } catch (error) {
      this.control.abort(error);
    }
  }

  /** A warning is an item of the result if the format has one, and otherwise a header while that is possible. */
  warn(message: string | undefined): void {
    const { format, response } = this;
    if (message === undefined) return;
    if (format.warning) this.text += format.warning(message);
    else if (!response.headersSent) addWarningHeader(response, message);
  }

  flush(): Promise<void> | undefined {
    const { response, control, text } = this;
    control.signal.throwIfAborted();
    if (!response.headersSent) this.begin();
    this.text = "";
    if (text === "" || (!this.isFramed && response.write(text))) return this.releaseMemory();
    this.isBlocked = true;
    const sent = this.isFramed ? writeFrames(response, text, control.signal) : drained(response, control.signal);
    return sent.then(() => {
      this.isBlocked = false;
      this.releaseMemory();
    });
  }

  /** Sends the buffered rows in separate HTTP/2 frames. Call it before `end`, which would send them together. */
  sendFrames(): Promise<void> | undefined {
    return this.isFramed ? this.flush() : undefined;
  }

  end(message: string | undefined): void {
    clearInterval(this.heartbeat);
    // Frames end with a line, so such a response can end at any time.
    if (this.isBlocked && !this.isFramed) return void this.response.destroy();
    if (!this.response.headersSent) this.setHeaders();
    this.response.end(this.text + this.format.end(message));
  }

  /** Returns false if nothing has been sent, so that the error can be the response. */
  fail(error: unknown): boolean {
    const { response, format } = this;
    clearInterval(this.heartbeat);
    if (!response.headersSent) return false;
    if ((this.isBlocked && !this.isFramed) || format.error === undefined) response.destroy();
    else response.end(this.text + format.error(asHttpError(error)));
    return true;
  }

  /** Whether each line is sent in an HTTP/2 frame of its own. */
  private get isFramed(): boolean {
    return this.format.isFramed === true && isHttp2(this.response);
  }

  private releaseMemory(): undefined {
    this.memory.charge(-this.chargedBytes);
    this.chargedBytes = 0;
  }

  private begin(): void {
    const { response, format } = this;
    this.setHeaders();
    response.writeHead(200);
    if (this.text === "") response.flushHeaders();
    if (format.heartbeat === undefined) return;
    this.heartbeat = setInterval(() => this.isBlocked || response.write(format.heartbeat), HEARTBEAT_MS).unref();
  }

  private setHeaders(): void {
    this.response.setHeader("content-type", this.format.contentType);
    this.response.setHeader("x-content-type-options", "nosniff");
    this.response.setHeader("cache-control", "no-store");
  }
}

export function addWarningHeader(response: ServerResponse, message: string): void {
  const earlier = response.getHeader("moldau-warning") as string | undefined;
  const text = earlier === undefined ? message : `${earlier} ${message}`;
  response.setHeader("moldau-warning", text.slice(0, WARNING_LENGTH_MAX).replace(/[^ -~]/g, "?"));
}

export function asHttpError(error: unknown): HttpError {
  if (error instanceof HttpError) return error;
  const { name, message } = error as Error;
  return new HttpError(["SqlError", "ValueError", "FormatError"].includes(name) ? 400 : 500, message);
}

/** Resolves when the response takes more data. Rejects with the signal's reason. */
export function drained(response: ServerResponse, signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const settle = (): void => {
      response.off("drain", settle);
      signal.removeEventListener("abort", settle);
      if (signal.aborted) reject(signal.reason as Error);
      else resolve();
    };
    response.on("drain", settle);
    signal.addEventListener("abort", settle);
    if (signal.aborted) settle();
  });
}
