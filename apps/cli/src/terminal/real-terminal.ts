import { decodeFile, splitAddress, timerMs } from "@moldau/base";
import { createReadStream, fstatSync } from "node:fs";
import { mkdir, readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { connect } from "node:net";
import { dirname } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { type Input, type Output, printableLines, type Terminal, unreachable } from "@moldau/admin-kit";
import { promptSecret } from "./prompt-secret";

/** Each read of a file is a round trip to another thread, and `process.stdin` reads only 64 KiB at a time. */
const FILE_CHUNK_BYTES = 1024 * 1024;

/** The process's own streams, signals and network. */
export function realTerminal(): Terminal {
  let interruption: AbortController | undefined;
  return {
    env: process.env,
    input: standardInput(),
    output: outputOf(process.stdout),
    notes: outputOf(process.stderr),
    // Loaded by the first command that needs it, not for --help and usage errors.
    client: () => import("@moldau/client"),
    reach,
    interrupted() {
      if (interruption) return interruption.signal;
      const controller = (interruption = new AbortController());
      for (const signal of ["SIGINT", "SIGTERM"] as const) {
        process.on(signal, () => (controller.signal.aborted ? process.exit(130) : controller.abort()));
      }
      return controller.signal;
    },
    nowMs: () => performance.now(),
    wallMs: () => Date.now(),
    // An aborted wait simply ends.
    sleep: (ms, signal) => delay(timerMs(ms), undefined, { signal }).catch(() => undefined),
    readFile: async (path) => decodeFile(await readFile(path)),
    async saveFile(path, text) {
      await mkdir(dirname(path), { recursive: true, mode: 0o700 });
      // A new file, so that an old one's permissions do not matter.
      const draft = `${path}.${process.pid}`;
      await writeFile(draft, text, { mode: 0o600, flag: "wx" });
      await rename(draft, path);
    },
    deleteFile: (path) => rm(path, { force: true }),
    listFiles: (folder) => readdir(folder).catch(() => []),
    promptSecret: (question) => promptSecret(question, { input: process.stdin, notes: process.stderr }),
  };
}

function standardInput(): Input {
  return {
    isTerminal: process.stdin.isTTY === true,
    get sizeBytes() {
      try {
        const stat = fstatSync(0);
        return stat.isFile() ? stat.size : undefined;
      } catch {
        return undefined;
      }
    },
    chunks() {
      if (this.sizeBytes === undefined) return process.stdin;
      return createReadStream("", { fd: 0, autoClose: false, highWaterMark: FILE_CHUNK_BYTES });
    },
  };
}

export function outputOf(stream: NodeJS.WriteStream): Output {
  const gone = new AbortController();
  const isForPeople = stream.isTTY === true || stream === process.stderr;
  /** Resolves when the stream has drained. All waiting writes share this promise, because there may be thousands. */
  let drained: Promise<void> | undefined;
  // EPIPE (as with `| head`) ends output silently; a full disk or a closed descriptor is reported.
  stream.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code !== "EPIPE" && !gone.signal.aborted && stream !== process.stderr) {
      process.exitCode = 1;
      process.stderr.write(`moldau: cannot write the output: ${error.message}\n`);
    }
    gone.abort();
  });
  return {
    isTerminal: stream.isTTY === true,
    gone: gone.signal,
    stream,
    async write(chunk) {
      const safe = isForPeople && typeof chunk === "string" ? printableLines(chunk) : chunk;
      if (gone.signal.aborted || stream.write(safe)) return;
      await (drained ??= new Promise<void>((resolve) => {
        const done = (): void => {
          drained = undefined;
          stream.off("drain", done);
          gone.signal.removeEventListener("abort", done);
          resolve();
        };
        stream.on("drain", done);
        gone.signal.addEventListener("abort", done);
      }));
    },
  };
}

const connectTimeoutMs = 5000;

/**
 * Checks the addresses with a plain TCP connection. The client would retry until its timeout, but the user wants to know at once.
 */
async function reach(addresses: readonly string[]): Promise<void> {
  try {
    await Promise.any(addresses.map(tryToConnect));
  } catch (error) {
    const reasons = error instanceof AggregateError ? (error.errors as Error[]).map(({ message }) => message) : [];
    throw unreachable(addresses, [...new Set(reasons)].join(", ") || "no response");
  }
}

function tryToConnect(address: string): Promise<void> {
  return new Promise((resolve, reject) => {
    const socket = connect({ ...splitAddress(address), timeout: connectTimeoutMs });
    socket.once("connect", () => {
      socket.destroy();
      resolve();
    });
    socket.once("timeout", () => {
      socket.destroy();
      reject(new Error(`no response within ${connectTimeoutMs / 1000} s`));
    });
    socket.once("error", (error: NodeJS.ErrnoException) => {
      reject(new Error(connectFailures.get(error.code ?? "") ?? error.message));
    });
  });
}

const connectFailures: ReadonlyMap<string, string> = new Map([
  ["ECONNREFUSED", "connection refused"],
  ["ENOTFOUND", "no such host"],
  ["EAI_AGAIN", "the name cannot be resolved at the moment"],
  ["EHOSTUNREACH", "no route to the host"],
  ["ENETUNREACH", "no route to its network"],
  ["ETIMEDOUT", "no response"],
]);
