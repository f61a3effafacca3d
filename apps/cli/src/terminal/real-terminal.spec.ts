import { chmodSync, mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { outputOf, realTerminal } from "./real-terminal";

it("many writes wait for a slow reader with one listener, and end when it is gone", async () => {
  const stream = new PassThrough({ highWaterMark: 1 });
  const output = outputOf(stream as unknown as NodeJS.WriteStream);
  const writeMany = () => Promise.all(Array.from({ length: 50 }, () => output.write("line\n")));
  const written = writeMany();
  expect(stream.listenerCount("drain")).toBe(1);
  stream.resume();
  await written;
  expect(stream.listenerCount("drain")).toBe(0);
  stream.pause();
  const unread = writeMany();
  stream.emit("error", Object.assign(new Error("gone"), { code: "EPIPE" }));
  await unread;
  expect(stream.listenerCount("drain")).toBe(0);
});

it("saved files can be read by their owner only, also where there was one that others could read", async () => {
  const folder = mkdtempSync(join(tmpdir(), "moldau-terminal-"));
  const terminal = realTerminal();
  const path = join(folder, "profiles", "a.properties");
  await terminal.saveFile(path, "old");
  chmodSync(path, 0o644);
  await terminal.saveFile(path, "new");
  expect(await terminal.readFile(path)).toBe("new");
  expect(statSync(path).mode & 0o777).toBe(0o600);
  expect(statSync(join(folder, "profiles")).mode & 0o777).toBe(0o700);
  expect(await terminal.listFiles(join(folder, "profiles"))).toEqual(["a.properties"]);
  await terminal.deleteFile(path);
  await terminal.deleteFile(path);
  expect(await terminal.listFiles(join(folder, "none"))).toEqual([]);
  rmSync(folder, { recursive: true });
});

it.each([
  [true, "a\\u001b[2J\\u009b\\rb\tc\r\n"],
  [false, "a\u001b[2J\u009b\rb\tc\r\n"],
])("with isTTY=%s, writes text as %j, and bytes unchanged", async (isTTY, expected) => {
  const stream = Object.assign(new PassThrough({ encoding: "utf8" }), { isTTY });
  const output = outputOf(stream as unknown as NodeJS.WriteStream);
  const text = "a\u001b[2J\u009b\rb\tc\r\n";
  await output.write(text);
  await output.write(Buffer.from(text));
  expect(stream.read()).toBe(expected + text);
});
