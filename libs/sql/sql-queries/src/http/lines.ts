import { HttpError } from "@moldau/services-kit";

const NEWLINE = 0x0a;

/** The lines that each chunk completes, without blank ones. A byte order mark and carriage returns are removed. */
export async function* linesOf(chunks: AsyncIterable<Buffer>, bytesMax: number): AsyncGenerator<string[], void> {
  let pending: Buffer[] = [];
  let pendingBytes = 0;
  const take = (): string[] => {
    const lines = decode(Buffer.concat(pending)).split("\n");
    return lines.map((line) => line.trim()).filter((line) => line !== "");
  };
  for await (const chunk of chunks) {
    const end = chunk.lastIndexOf(NEWLINE) + 1;
    if (end > 0) {
      pending.push(chunk.subarray(0, end));
      yield take();
      [pending, pendingBytes] = [[], 0];
    }
    pending.push(chunk.subarray(end));
    pendingBytes += chunk.length - end;
    if (pendingBytes > bytesMax) throw new HttpError(413, `A line is longer than ${bytesMax} bytes.`);
  }
  yield take();
}

function decode(bytes: Buffer): string {
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(bytes);
  } catch {
    throw new HttpError(400, "The body is not UTF-8.");
  }
}
