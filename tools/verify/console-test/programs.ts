// The built programs, started as users start them.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { get, type OutgoingHttpHeaders } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { type Admin, type ClientOptions, createAdmin, optionsFromProperties } from "@moldau/client";

export interface Program {
  /** A directory of its own, deleted at its stop. */
  readonly data: string;
  output(): string;
  stop(): Promise<void>;
}

export interface Cluster extends Program {
  /** Of the console. */
  readonly url: string;
  readonly client: ClientOptions;
  readonly admin: Admin;
}

const PATIENCE_MS = 60_000;
const started: Program[] = [];

export function start(app: string, argsOf: (data: string) => string[]): Program {
  const data = mkdtempSync(join(tmpdir(), "moldau-console-"));
  const child = spawn(process.execPath, [join(__dirname, `../../../apps/${app}/dist/${app}.cjs`), ...argsOf(data)]);
  const exit = once(child, "exit");
  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => (output += String(chunk)));
  const program = {
    data,
    output() {
      if (child.exitCode !== null) throw new Error(`${app} has ended: ${output}`);
      return output;
    },
    async stop() {
      child.kill("SIGTERM");
      await exit;
      rmSync(data, { recursive: true, force: true });
    },
  };
  started.unshift(program);
  return program;
}

/** The last one first. */
export async function stopPrograms(): Promise<void> {
  for (const program of started) await program.stop();
}

export async function up(...options: string[]): Promise<Cluster> {
  const program = start("standalone", (data) => ["up", "--port", "0", "--admin-port", "0", "--data", data, ...options]);
  const said = (pattern: RegExp) => until("moldau up is ready", () => pattern.exec(program.output())?.[1]);
  const bootstrap = (await said(/^moldau ready: bootstrap=(\S+)/m)).split(",");
  const properties = options.includes("--secure")
    ? readFileSync(join(program.data, "security/admin/client.properties"), "utf8")
    : "";
  const client = { ...(await optionsFromProperties(properties)), bootstrap, timeoutMs: 2 * PATIENCE_MS };
  const admin = createAdmin(client);
  return {
    ...program,
    client,
    admin,
    url: await said(/^console: (\S+)/m),
    stop: () => admin.close().then(program.stop),
  };
}

export async function until<T>(
  what: string,
  look: () => Promise<T | false | undefined> | T | false | undefined,
): Promise<T> {
  for (const endMs = performance.now() + PATIENCE_MS; performance.now() < endMs; await delay(100)) {
    const found = await look();
    if (found) return found;
  }
  throw new Error(`waited in vain until ${what}`);
}

/** `fetch` does not let a caller set `Host`. */
export function statusOf(url: string, headers: OutgoingHttpHeaders = {}): Promise<number | undefined> {
  return new Promise((resolve, reject) =>
    get(url, { headers, agent: false }, (answer) => resolve(answer.resume().statusCode)).on("error", reject),
  );
}

export function post(url: string, body: unknown, headers: Record<string, string> = {}): Promise<Response> {
  return fetch(url, {
    method: "POST",
    body: JSON.stringify(body),
    headers: { "content-type": "application/json", ...headers },
  });
}
