// What the programs have of the installation that they run on.
import { execFile } from "node:child_process";
import { setTimeout as delay } from "node:timers/promises";

/** What a program has seen, by name. A name that begins with `[ROW]` belongs to that row of `CONFLICTING_DEFAULTS`. */
export type Observations = Record<string, unknown>;

export interface Installation {
  /** The release's minor version: 3 for 0.3. A program uses only what that release has. */
  readonly minor: number;
  /** Only the programs run whose results depend on the defaults of a release. */
  readonly isBrief: boolean;
  readonly launcher: string;
  readonly bootstrap: string[];
  readonly adminUrl: string;
  readonly services: Readonly<Record<string, string>>;
  /** The address of another cluster, for a mirror. */
  readonly source: string;
  /** A database of PostgreSQL, if that is installed. */
  readonly database?: Record<"host" | "user" | "password" | "database", string> & { port: number };
}

const TIMEOUT_MS = 120_000;

export const installation = JSON.parse(process.argv[3]!) as Installation;

/** Runs a command line, as words or with spaces between them. */
export function moldau(
  line: string | readonly string[],
  input = "",
): Promise<{ status: number | null; output: string }> {
  const env = { ...process.env, MOLDAU_BOOTSTRAP: installation.bootstrap.join() };
  return new Promise((resolve) => {
    const args = [installation.launcher, ...(typeof line === "string" ? line.split(" ") : line)];
    const child = execFile(process.execPath, args, { env, timeout: TIMEOUT_MS }, (_, output, errors) => {
      console.error(`moldau ${args.slice(1).join(" ")}: status ${child.exitCode}\n${output.slice(0, 1_000)}${errors}`);
      resolve({ status: child.exitCode, output });
    });
    child.stdin!.end(input);
  });
}

export async function statusOf(line: string): Promise<number | null> {
  return (await moldau(line)).status;
}

/** For a command that only prepares an observation. */
export async function prepare(line: string, input?: string): Promise<void> {
  if ((await moldau(line, input)).status !== 0) throw new Error(`moldau ${line} failed`);
}

/** `line` is a method and a path, such as `GET /connectors`. */
export function request(service: string, line: string, body?: object): Promise<Response> {
  const [method, path] = line.split(" ") as [string, string];
  return fetch(installation.services[service] + path, {
    method,
    headers: { "content-type": "application/json", connection: "close" },
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(TIMEOUT_MS),
  });
}

/** The early releases have no `@moldau/e2e-support`. */
export async function until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
  for (const endMs = performance.now() + TIMEOUT_MS; !(await holds()); await delay(200))
    if (performance.now() > endMs) throw new Error(`timed out: ${what}`);
}
