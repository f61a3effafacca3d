import { setPriority } from "node:os";
import { parentPort } from "node:worker_threads";
import { type BatchHeader, RecordCursor, type RecordSearch } from "@moldau/record-batch";
import { withDecompressor } from "../compression";
import { prepareBatch, refusalOf, rewriteRecords, searchBatch, type AppendWork } from "./batch-work";

/** The main program of the worker thread. It is bundled into `worker-source.ts`; other files import only its types. */
export type Work =
  | ({ kind: "prepare" } & AppendWork)
  | ({ kind: "find" } & RecordSearch)
  | { kind: "rewrite"; header: BatchHeader; bytes: Uint8Array; stays: Uint8Array; deleteHorizonMs?: number }
  | { kind: "unpack"; codec: number; bytes: Uint8Array; maxBytes: number };

export type WorkReply = { result: unknown } | { error: { code: number; message: string } };

interface Done {
  result: unknown;
  /** Bytes that are transferred, since copying them would block the event loop. */
  moved?: Uint8Array<ArrayBuffer>;
}

function doWork(work: Work): Done {
  switch (work.kind) {
    case "prepare": {
      const prepared = prepareBatch(work);
      if (!prepared.ok) return { result: prepared };
      // The caller still has the batch that it sent.
      if (prepared.bytes === work.bytes) return { result: { ...prepared, bytes: undefined } };
      const bytes = movable(prepared.bytes);
      return { result: { ...prepared, bytes }, moved: bytes };
    }
    case "find":
      return { result: searchBatch(work) };
    case "rewrite": {
      const { header, bytes: inside, stays, deleteHorizonMs } = work;
      const records = new RecordCursor(header, inside, 0, inside.length);
      const bytes = movable(rewriteRecords(records, stays, deleteHorizonMs));
      return { result: bytes, moved: bytes };
    }
    case "unpack": {
      const bytes = withDecompressor((decompress) => new Uint8Array(decompress(work.codec, work.bytes, work.maxBytes)));
      return { result: bytes, moved: bytes };
    }
  }
}

/** Memory of native modules or of Node's buffer pool cannot be transferred. */
function movable(bytes: Uint8Array): Uint8Array<ArrayBuffer> {
  const { buffer } = bytes;
  const isOwn = !Buffer.isBuffer(bytes) && buffer instanceof ArrayBuffer && buffer.byteLength === bytes.length;
  return isOwn ? new Uint8Array(buffer) : Uint8Array.from(bytes);
}

// Large batches of one client must not take the processor from others. Only Linux sets the priority of a single thread.
// Elsewhere the call would lower that of the whole process.
if (process.platform === "linux") setPriority(10);

parentPort?.on("message", (work: Work) => {
  try {
    const { result, moved } = doWork(work);
    parentPort!.postMessage({ result } satisfies WorkReply, moved ? [moved.buffer] : []);
  } catch (failure) {
    const { error: code, message } = refusalOf(failure);
    parentPort!.postMessage({ error: { code, message } } satisfies WorkReply);
  }
});
