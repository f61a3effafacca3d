import { decodeFile, decoderOf, decodeText } from "./decode-text";

const text = "Zürich 𝄞\r\n";

it.each([
  ["UTF-8", Buffer.from(text)],
  ["UTF-8 with a mark", Buffer.from(`\ufeff${text}`)],
  ["UTF-16LE", Buffer.from(`\ufeff${text}`, "utf16le")],
  ["UTF-16BE", Buffer.from(`\ufeff${text}`, "utf16le").swap16()],
])("decodes %s, whole and byte by byte", (_, bytes) => {
  expect([decodeText(bytes), decodeFile(bytes)]).toEqual([text, text]);
  const decoder = decoderOf(bytes.subarray(0, 1));
  expect(Array.from(bytes, (byte) => decoder.decode(Uint8Array.of(byte), { stream: true })).join("")).toBe(text);
});

it.each(["Zürich\x80", "ÿ=1"])("reads %j as Latin-1 only from a file", (latin) => {
  expect(decodeFile(Buffer.from(latin, "latin1"))).toBe(latin);
  expect(() => decodeText(Buffer.from(latin, "latin1"))).toThrow("not valid");
});
