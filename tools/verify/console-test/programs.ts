// The built programs, started as users start them.
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { rm } from "node:fs/promises";
import { get, type OutgoingHttpHeaders } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Admin, type ClientOptions, createAdmin, optionsFromProperties } from "@moldau/client";
import { bundleOf, Program, startLocalCluster } from "../../support/cluster";

export interface Cluster {
  readonly data: string;
  /** Of the console. */
  readonly url: string;
  readonly client: ClientOptions;
  readonly admin: Admin;
  serviceUrl(name: "registry" | "rest" | "sql" | "connect"): Promise<string>;
  stop(): Promise<unknown>;
}

const CLIENT_TIMEOUT_MS = 120_000;
/** The last program's comes first. */
const stops: (() => Promise<unknown>)[] = [];

/** Starts an app with a directory of its own, which is deleted when it stops. */
export function start(app: string, argsOf: (data: string) => string[]): Program {
  const data = mkdtempSync(join(tmpdir(), "moldau-console-"));
  const program = Program.node([bundleOf(app), ...argsOf(data)]);
  stops.unshift(() => program.stop().then(() => rmSync(data, { recursive: true, force: true })));
  return program;
}

/** A folder that is deleted after the programs have stopped. */
export function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "moldau-console-"));
  stops.push(() => rm(folder, { recursive: true, force: true }));
  return folder;
}

export async function stopPrograms(): Promise<void> {
  for (const stop of stops) await stop();
}

export function up(...args: string[]): Promise<Cluster> {
  return upIn(undefined, ...args);
}

/** Works like `up`, in a data directory that outlasts the cluster. */
export async function upIn(folder: string | undefined, ...args: string[]): Promise<Cluster> {
  const { bootstrap, adminUrl, data, serviceUrl, stop } = await startLocalCluster({ args, data: folder });
  stops.unshift(stop);
  const properties = args.includes("--secure")
    ? readFileSync(join(data, "security/admin/client.properties"), "utf8")
    : "";
  const client = { ...(await optionsFromProperties(properties)), bootstrap, timeoutMs: CLIENT_TIMEOUT_MS };
  const admin = createAdmin(client);
  return { data, client, admin, serviceUrl, url: `${adminUrl}/console/`, stop: () => admin.close().then(() => stop()) };
}

/** The administrator's first password. */
export function passwordOf({ data }: Cluster): string {
  return readFileSync(join(data, "security/admin/password"), "utf8").trim();
}

/** Runs parts of the manual's example pipeline against a secured cluster. */
export async function startExample({ data, serviceUrl }: Cluster, ...parts: string[]): Promise<Program> {
  const env = {
    ...process.env,
    // For the state of the streams application.
    TMPDIR: data,
    CLIENT_PROPERTIES: join(data, "security/admin/client.properties"),
    MOLDAU_SCHEMA_REGISTRY: await serviceUrl("registry"),
    MOLDAU_REST: await serviceUrl("rest"),
    MOLDAU_SQL_SERVER: await serviceUrl("sql"),
    MOLDAU_CONNECT: await serviceUrl("connect"),
  };
  const args = ["--conditions=@moldau/source", "--import", "tsx", "docs/examples/pipeline/main.ts", ...parts];
  const program = Program.node(args, { env, cwd: join(__dirname, "../../..") });
  stops.unshift(() => program.stop());
  return program;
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
