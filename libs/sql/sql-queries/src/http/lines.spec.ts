import { Readable } from "node:stream";
import { linesOf } from "./lines";

async function read(chunks: Buffer[], bytesMax = 100): Promise<string[]> {
  const all: string[] = [];
  for await (const lines of linesOf(Readable.from(chunks), bytesMax)) all.push(...lines);
  return all;
}

it("finds the same lines wherever the chunks end", async () => {
  const bytes = Buffer.from("\ufeffé𝄞\r\n\r\nsecond\nlast");
  for (let end = 0; end <= bytes.length; end++) {
    expect(await read([bytes.subarray(0, end), bytes.subarray(end)])).toEqual(["é𝄞", "second", "last"]);
  }
});

it("rejects a line that is too long, and bytes that are not UTF-8", async () => {
  await expect(read([Buffer.alloc(60, "a"), Buffer.alloc(60, "a")])).rejects.toThrow("longer than 100 bytes");
  await expect(read([Buffer.from([0xff, 0x0a])])).rejects.toThrow("not UTF-8");
});
