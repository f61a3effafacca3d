// Client libraries of ksqlDB parse each HTTP/2 DATA frame of a delimited response as one JSON value. Node merges the
// writes that are queued, so each line must have been sent before the next one is written.
import type { ServerResponse } from "node:http";

export function isHttp2(response: ServerResponse): boolean {
  return response.req.httpVersionMajor === 2;
}

/** Sends each line of the text in a frame of its own. Rejects with the signal's reason. */
export function writeFrames(response: ServerResponse, text: string, signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    let start = 0;
    const next = (error?: unknown): void => {
      if (error || signal.aborted || start === text.length) {
        signal.removeEventListener("abort", onAbort);
        return error || signal.aborted ? reject((signal.reason ?? error) as Error) : resolve();
      }
      const end = text.indexOf("\n", start) + 1 || text.length;
      const line = text.slice(start, end);
      start = end;
      response.write(line, next);
    };
    const onAbort = (): void => next();
    signal.addEventListener("abort", onAbort);
    next();
  });
}
