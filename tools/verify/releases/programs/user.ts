// What the programs have of the installation that they run on.
import { execFile } from "node:child_process";
import { holdsWithin } from "@moldau/e2e-support";

/** What a program has seen, by name. */
export type Observations = Record<string, unknown>;

export interface Installation {
  readonly launcher: string;
  readonly bootstrap: string[];
  readonly services: Readonly<Record<string, string>>;
  /** The address of another cluster, for a mirror. */
  readonly source: string;
  /** A database of PostgreSQL, if that is installed. */
  readonly database: (Record<"host" | "user" | "password" | "database", string> & { port: number }) | undefined;
}

const TIMEOUT_MS = 120_000;

export const installation = JSON.parse(process.argv[3]!) as Installation;

/** Runs a command line with spaces between its words. */
export function moldau(line: string, input = ""): Promise<{ status: number | null; output: string }> {
  const env = { ...process.env, MOLDAU_BOOTSTRAP: installation.bootstrap.join() };
  return new Promise((resolve) => {
    const args = [installation.launcher, ...line.split(" ")];
    const child = execFile(process.execPath, args, { env, timeout: TIMEOUT_MS }, (_, output, errors) => {
      console.error(`moldau ${args.slice(1).join(" ")}: status ${child.exitCode}\n${output.slice(0, 1_000)}${errors}`);
      resolve({ status: child.exitCode, output });
    });
    child.stdin!.end(input);
  });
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

export async function until(what: string, holds: () => Promise<boolean>): Promise<void> {
  if (!(await holdsWithin(holds, TIMEOUT_MS))) throw new Error(`timed out: ${what}`);
}
