import { appendFileSync, mkdtempSync, readFileSync, renameSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { open } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ConfigError, type SourceHarness, testSink, testSource } from "@moldau/connect";
import { fileSink, fileSource } from "./index";
import { LineReader } from "./line-reader";

const folder = mkdtempSync(join(tmpdir(), "moldau-file-"));
const file = join(folder, "lines.txt");
const config = { file, topic: "lines" };
const take = async (source: SourceHarness, count: number) => (await source.take(count)).map(({ value }) => value);

afterAll(() => rmSync(folder, { recursive: true }));

const text = "\uFEFFž\u0A00\u0100\r\n\r\n😀\n";
it.each([
  ["UTF-8", Buffer.from(text.slice(1))],
  ["UTF-8 with a byte order mark", Buffer.from(text)],
  ["UTF-16LE", Buffer.from(text, "utf16le")],
  ["UTF-16BE", Buffer.from(text, "utf16le").swap16()],
])("reads %s, also after a restart", async (_, bytes) => {
  writeFileSync(file, bytes);
  const first = await testSource(fileSource, { config });
  expect(await take(first, 1)).toEqual(["ž\u0A00\u0100"]);
  const second = await testSource(fileSource, { config, offsets: first.commit() });
  expect(await take(second, 2)).toEqual(["", "😀"]);
  await Promise.all([first.close(), second.close()]);
});

it("waits for the end of a line, and follows a rotation", async () => {
  writeFileSync(file, "a\nb");
  const source = await testSource(fileSource, { config });
  expect(await take(source, 1)).toEqual(["a"]);
  appendFileSync(file, "c\n");
  renameSync(file, `${file}.1`);
  writeFileSync(file, "new and longer\n");
  expect(await take(source, 2)).toEqual(["bc", "new and longer"]);
  await source.close();
});

it.each(["utf8", "utf16le"] as const)("ends a line at LF, CR LF and CR in %s", async (encoding) => {
  writeFileSync(file, "\uFEFFa\rb\r\n\r\u0D00\u0100\nc\r", encoding);
  const source = await testSource(fileSource, { config });
  expect(await take(source, 4)).toEqual(["a", "b", "", "\u0D00\u0100"]);
  appendFileSync(file, "\nd\n", encoding);
  expect(await take(source, 2)).toEqual(["c", "d"]);
  await source.close();
});

it("reads the last line of a file that was finished long ago", async () => {
  writeFileSync(file, "a\nb");
  utimesSync(file, 1, 1);
  const source = await testSource(fileSource, { config });
  expect(await take(source, 2)).toEqual(["a", "b"]);
  await source.close();
});

(process.platform === "linux" ? it : it.skip)(
  "waits for the rest of a line while its writer has the file open",
  async () => {
    await using writer = await open(file, "w");
    await writer.write("a\nb");
    const reader = (await LineReader.open(file, { position: 0 }))!;
    await reader.read();
    expect(await reader.hasFinalLine()).toBe(false);
    await writer.close();
    const clock = jest.spyOn(performance, "now").mockReturnValue(Infinity);
    expect(await reader.hasFinalLine()).toBe(true);
    clock.mockRestore();
    await reader.close();
  },
);

it.each([
  ["\r\nc\n", ["c"], 0],
  ["c\nd\n", ["bc", "d"], 1],
])("after a last line without a break and a restart, reads %j as %j", async (added, lines, warningCount) => {
  writeFileSync(file, "a\nb");
  const first = await testSource(fileSource, { config: { ...config, "last.line.wait.ms": 0 } });
  expect(await take(first, 2)).toEqual(["a", "b"]);
  await first.close();
  appendFileSync(file, added);
  const onLog = jest.fn();
  const second = await testSource(fileSource, { config, offsets: first.commit(), onLog });
  expect(await take(second, lines.length)).toEqual(lines);
  expect(onLog).toHaveBeenCalledTimes(warningCount);
  await second.close();
});

it("rejects UTF-16 without a byte order mark", async () => {
  writeFileSync(file, Buffer.from("ab\r\ncd\r\n", "utf16le"));
  const source = await testSource(fileSource, { config });
  await expect(source.take(1)).rejects.toThrow("not valid text");
  await source.close();
});

it("continues with a rejected line once the file is saved as its error advises", async () => {
  writeFileSync(file, Buffer.from("ok\r\n\x80 5\r\nend\r\n", "latin1"));
  const first = await testSource(fileSource, { config });
  expect(await take(first, 1)).toEqual(["ok"]);
  const offsets = first.commit();
  await expect(first.take(1)).rejects.toThrow("UTF-8 without a byte order mark");
  await first.close();
  writeFileSync(file, "ok\r\n€ 5\r\nend\r\n");
  const second = await testSource(fileSource, { config, offsets });
  expect(await take(second, 2)).toEqual(["€ 5", "end"]);
  await second.close();
});

it("rejects a line that is not text, and goes on", async () => {
  writeFileSync(file, Buffer.from("a\n\xff\nb\n", "latin1"));
  const source = await testSource(fileSource, { config, tolerateErrors: true });
  expect(await take(source, 2)).toEqual(["a", "b"]);
  expect(source.rejected.map(({ value }) => [...value])).toEqual([[0xff]]);
  await source.close();
});

it("appends strings as they are, and other values as JSON", async () => {
  writeFileSync(file, "old\n");
  const sink = await testSink(fileSink, { config: { file } });
  await sink.put([{ value: "text" }, { value: { id: 2n ** 60n } }]);
  await expect(sink.put([{ value: { text: "__debezium_unavailable_value" } }])).rejects.toThrow("lacks the value");
  await sink.close();
  expect(readFileSync(file, "utf8")).toBe('old\ntext\n{"id":1152921504606846976}\n');
});

it("opens only what the operator allows", async () => {
  const access = { path: () => Promise.reject(new ConfigError("not allowed")), address: () => undefined };
  await expect(testSource(fileSource, { config, access })).rejects.toThrow("not allowed");
  await expect(testSink(fileSink, { config: { file }, access })).rejects.toThrow("not allowed");
});

it("warns during validation if the source's file is missing", async () => {
  const onLog = jest.fn();
  await testSource(fileSource, { config: { file: join(tmpdir(), "moldau-no-such-file"), topic: "t" }, onLog });
  expect(onLog.mock.calls).toEqual([["warn", expect.stringContaining("does not exist on this worker")]]);
});
