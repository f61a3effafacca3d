import { once } from "node:events";
import { readdirSync, rmSync } from "node:fs";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";

type Environment = Readonly<Record<string, string | undefined>>;

export interface ServerStatus {
  readonly pid?: number;
  readonly dataDir?: string;
  /** Where the server can be reached, by the name that `moldau status` prints, such as `bootstrap`. */
  readonly addresses: Readonly<Record<string, string>>;
  /** The list is empty if the server is ready. */
  readonly problems: readonly string[];
}

const VARIABLE = "MOLDAU_STATUS_DIR";
const RESPONSE_MS = 5_000;

interface StatusSource {
  /** Distinguishes the servers of one container or pod: `node-1`. */
  readonly name: string;
  status(): Omit<ServerStatus, "pid">;
  /** Gets the reason why the socket cannot be opened. The server runs without it. */
  warn(text: string): void;
}

/** Sends the status to each client of a socket in `MOLDAU_STATUS_DIR`, until the process exits. It does nothing without that variable. */
export async function serveStatus(env: Environment, source: StatusSource): Promise<void> {
  const directory = env[VARIABLE];
  if (!directory) return;
  const path = join(directory, `moldau-${source.name}.sock`);
  const server = createServer((socket) => {
    const status: ServerStatus = { pid: process.pid, ...source.status() };
    socket.on("error", () => undefined).end(JSON.stringify(status), () => socket.destroy());
  });
  try {
    // A process that was killed has left its socket.
    rmSync(path, { force: true });
    await once(server.unref().listen({ path, readableAll: true, writableAll: true }), "listening");
    server.on("error", () => undefined);
    process.once("exit", () => rmSync(path, { force: true }));
  } catch (error) {
    source.warn(`moldau status will not find this server; check ${VARIABLE} (${(error as Error).message})`);
  }
}

/** The status of each server that has a socket in `MOLDAU_STATUS_DIR`. */
export function readStatuses(env: Environment): Promise<ServerStatus[]> {
  const directory = env[VARIABLE];
  return Promise.all(directory ? socketsIn(directory).map(readStatus) : []);
}

function socketsIn(directory: string): string[] {
  try {
    const names = readdirSync(directory).filter((name) => /^moldau-.+\.sock$/.test(name));
    return names.sort().map((name) => join(directory, name));
  } catch {
    return [];
  }
}

async function readStatus(path: string): Promise<ServerStatus> {
  try {
    return JSON.parse(await text(connect({ path, signal: AbortSignal.timeout(RESPONSE_MS) }))) as ServerStatus;
  } catch {
    return { addresses: {}, problems: [`the server at ${path} does not respond`] };
  }
}
