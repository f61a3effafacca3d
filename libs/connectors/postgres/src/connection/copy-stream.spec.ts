import { PassThrough } from "node:stream";
import type { Connection } from "pg";
import { CopyStream } from "./copy-stream";

function start() {
  const stream = new PassThrough().resume();
  const copy = new CopyStream("COPY", (message) => message.length);
  copy.submit({ stream, query: () => undefined } as unknown as Connection);
  return { stream, copy };
}

describe("CopyStream", () => {
  it("pauses the socket until the reader has taken the queue", async () => {
    const { stream, copy } = start();
    copy.handleCopyData({ chunk: Buffer.alloc(10) });
    expect(stream.isPaused()).toBe(false);
    copy.handleCopyData({ chunk: Buffer.alloc(1e6) });
    expect(stream.isPaused()).toBe(true);
    expect(await copy.next()).toEqual([10, 1e6]);
    expect(stream.isPaused()).toBe(false);
    const last = copy.next();
    copy.handleReadyForQuery();
    expect(await last).toBeUndefined();
  });

  it("divides a long queue into batches, and resumes the socket after the last one", async () => {
    const { stream, copy } = start();
    const lengths = Array.from({ length: 600 }, (_, index) => index);
    for (const length of lengths) copy.handleCopyData({ chunk: Buffer.alloc(length) });
    const batches = [];
    while (stream.isPaused()) batches.push(await copy.next());
    expect(batches.length).toBeGreaterThan(1);
    expect(batches.flat()).toEqual(lengths);
  });

  it("reports an error after the items before it", async () => {
    const { copy } = start();
    copy.handleCopyData({ chunk: Buffer.alloc(1) });
    copy.handleError(new Error("lost"));
    copy.handleReadyForQuery();
    expect(await copy.next()).toEqual([1]);
    await expect(copy.next()).rejects.toThrow("lost");
  });
});
