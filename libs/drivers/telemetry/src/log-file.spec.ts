import { execFileSync, spawnSync } from "node:child_process";
import {
  chmodSync,
  closeSync,
  constants,
  existsSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { performance } from "node:perf_hooks";
import { until } from "@moldau/e2e-support";
import { LineWriter, WAITING_BYTES_MAX } from "./line-writer";
import { LogFile } from "./log-file";

let directory: string;
let path: string;
let lost: string[];
let nowMs: number;
const listener = {
  lost: (lines: number, reason: string) => void lost.push(...Array<string>(lines).fill(reason)),
  written: () => undefined,
};
const create = (options: { maxBytes?: number; maxFiles?: number } = {}) =>
  new LogFile({ path, maxBytes: options.maxBytes ?? Infinity, maxFiles: options.maxFiles ?? 3 }, listener);
const read = (name: string) => readFileSync(join(directory, name), "utf8");

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "moldau-log-"));
  path = join(directory, "log", "a.log");
  lost = [];
  nowMs = 0;
  jest.spyOn(performance, "now").mockImplementation(() => nowMs);
});
afterEach(() => {
  jest.restoreAllMocks();
  rmSync(directory, { recursive: true });
});

it("is rotated when it is full, and the oldest file is removed", () => {
  const file = create({ maxBytes: 10 });
  for (const line of ["one\n", "two\n", "three\n", "four\n", "five\n", "more than ten bytes\n", "six\n"])
    file.write(line);
  expect(readdirSync(join(directory, "log")).sort()).toEqual(["a.log", "a.log.1", "a.log.2"]);
  expect([read("log/a.log.2"), read("log/a.log.1"), read("log/a.log")]).toEqual([
    "four\nfive\n",
    "more than ten bytes\n",
    "six\n",
  ]);
  create({ maxBytes: 10 }).write("after a restart\n");
  expect(read("log/a.log.1")).toBe("six\n");
});

it("is truncated if it cannot be renamed, at the size that all files together may have", () => {
  mkdirSync(join(directory, "log/a.log.1/x"), { recursive: true });
  const file = create({ maxBytes: 10, maxFiles: 2 });
  for (const line of ["one\n", "two\n", "three\n", "four\n"]) file.write(line);
  expect(read("log/a.log")).toBe("one\ntwo\nthree\nfour\n");
  file.write("five\n");
  expect(read("log/a.log")).toBe("five\n");
});

it("is created again after it was renamed, removed with its directory, or truncated", () => {
  const file = create({ maxBytes: 10 });
  file.write("one\n");
  renameSync(path, `${path}.old`);
  file.reopen();
  file.write("two\n");
  expect([read("log/a.log.old"), read("log/a.log")]).toEqual(["one\n", "two\n"]);

  rmSync(join(directory, "log"), { recursive: true });
  file.write("gone\n");
  nowMs += 1_000;
  file.write("three\n");
  expect(read("log/a.log")).toBe("three\n");

  truncateSync(path);
  nowMs += 1_000;
  file.write("12345678\n");
  expect(read("log/a.log")).toBe("12345678\n");
  expect(lost).toEqual([]);
});

it("loses lines while it cannot be written, and recovers", () => {
  mkdirSync(join(directory, "log"));
  symlinkSync("/dev/full", path);
  const file = create({ maxBytes: 10 });
  expect([file.write("on a full disk\n"), file.write("again\n")]).toEqual([false, false]);
  expect(lost).toEqual([expect.stringContaining("ENOSPC"), expect.stringContaining("ENOSPC")]);

  rmSync(join(directory, "log"), { recursive: true });
  writeFileSync(join(directory, "log"), "a file where the folder was");
  nowMs += 1_000;
  expect(file.write("no folder\n")).toBe(false);
  expect(lost).toHaveLength(3);

  rmSync(join(directory, "log"));
  nowMs += 1_000;
  expect(file.write("there\n")).toBe(true);
  expect(read("log/a.log")).toBe("there\n");
});

it("begins a new line after one that a full disk truncated", () => {
  const script = `
    const { LogFile } = require(${JSON.stringify(join(__dirname, "log-file.ts"))});
    const { truncateSync } = require("node:fs");
    const path = ${JSON.stringify(path)};
    const lost = [];
    const file = new LogFile({ path, maxBytes: Infinity, maxFiles: 1 }, { lost: (_, why) => lost.push(why), written() {} });
    file.write("a".repeat(1000) + "\\n");
    file.write("b".repeat(1000) + "\\n");
    truncateSync(path, 1002);
    file.write("c\\n");
    console.log(lost.length, lost[0]);`;
  const node = [process.execPath, "--conditions=@moldau/source", "--require", "tsx/cjs", "-e", script];
  // The shell's limit on file sizes, one kilobyte, simulates a full disk.
  const run = spawnSync("bash", ["-c", 'ulimit -f 1; exec "$@"', "bash", ...node], { encoding: "utf8" });
  expect(run.stdout + run.stderr).toMatch(/^1 EFBIG/);
  expect(read("log/a.log")).toBe(`${"a".repeat(1000)}\nb\nc\n`);
});

describe("a pipe with a stalled reader", () => {
  let reader: number;
  const open = () => openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  const readAll = () => {
    const chunk = Buffer.alloc(64 * 1024);
    let text = "";
    try {
      for (let read = readSync(reader, chunk); read > 0; read = readSync(reader, chunk))
        text += chunk.toString("latin1", 0, read);
    } catch (error) {
      expect((error as NodeJS.ErrnoException).code).toBe("EAGAIN");
    }
    return text;
  };
  beforeEach(() => {
    jest.restoreAllMocks();
    path = join(directory, "pipe");
    execFileSync("mkfifo", [path]);
    reader = open();
  });
  afterEach(() => closeSync(reader));

  it("loses the oldest lines above a memory limit, and delivers the others when the reader continues", async () => {
    const file = create({ maxBytes: 1_000 });
    const lines = 2 * Math.ceil(WAITING_BYTES_MAX / 1000);
    for (let i = 0; i < lines; i++) file.write(`${i} `.padEnd(999, ".") + "\n");
    expect(existsSync(`${path}.1`)).toBe(false);
    let text = "";
    await until("the last line", () => (text += readAll()).includes(`\n${lines - 1} `), { intervalMs: 5 });
    const got = text.trim().split("\n");
    expect(got.every((line) => line.length === 999)).toBe(true);
    const numbers = got.map((line) => parseInt(line, 10));
    expect(numbers).toEqual([...numbers].sort((a, b) => a - b));
    expect(got.length + lost.length).toBe(lines);
    expect(lost.length).toBeGreaterThan(lines / 3);
  });

  it("loses lines when it is closed", () => {
    const writer = new LineWriter(listener);
    writer.fd = openSync(path, constants.O_WRONLY | constants.O_NONBLOCK);
    closeSync(reader);
    expect(writer.write("not written\n")).toBe(false);
    expect(lost).toEqual([expect.stringContaining("EPIPE")]);
    reader = open();
    writer.write("again\n");
    expect(readAll()).toBe("again\n");
    closeSync(writer.fd);
  });
});

it("keeps appending to a full file that cannot be truncated", () => {
  jest.spyOn(jest.requireActual<typeof import("node:fs")>("node:fs"), "ftruncateSync").mockImplementation(() => {
    throw new Error("EPERM: operation not permitted, ftruncate");
  });
  const file = create({ maxBytes: 4, maxFiles: 1 });
  for (const line of ["one\n", "two\n"]) expect(file.write(line)).toBe(true);
  expect(read("log/a.log")).toBe("one\ntwo\n");
});

(process.platform === "win32" ? it.skip : it)("keeps new, existing and rotated files from other users", () => {
  const path = join(directory, "private.log");
  for (const name of [path, `${path}.1`]) {
    writeFileSync(name, "of an earlier release\n");
    chmodSync(name, 0o644);
  }
  const file = new LogFile({ path, maxBytes: 30, maxFiles: 3 }, { lost: jest.fn(), written: jest.fn() });
  file.write("a line that begins a new file\n");
  expect([path, `${path}.1`, `${path}.2`].map((name) => statSync(name).mode & 0o777)).toEqual([0o600, 0o600, 0o600]);
});
