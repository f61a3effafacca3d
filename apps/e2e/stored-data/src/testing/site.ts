// A folder with stored data, and the programs that run on it: those of a release in a recording, and this checkout's in a spec.
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { promisify } from "node:util";
import { type Admin, createAdmin, createProducer, type Producer } from "@moldau/client";
import { freePort, until } from "@moldau/e2e-support";

/** The libraries whose formats reach a topic or a file. */
export interface Libraries {
  client(): typeof import("@moldau/client");
  serdes(): typeof import("@moldau/serdes");
  streams(): typeof import("@moldau/streams");
}

export interface Site {
  /** The minor version of the release that writes, or wrote, the data: 3 for 0.3. */
  readonly minor: number;
  /** The working directory of all programs. */
  readonly folder: string;
  readonly checkout: string;
  readonly libraries: Libraries;
  readonly env?: Readonly<Record<string, string>>;
}

/** The first minor version that has each feature. */
export const SINCE = { backup: 2, security: 2, registry: 2, bucket: 3, queues: 3, services: 3, tenants: 6 } as const;

/** The time of all events, which is before any recording. */
export const EVENT_MS = Date.UTC(2020, 0, 1);
export const CENTURY_MS = 100 * 365 * 86_400_000;
const INT_MAX = 2 ** 31 - 1;

/** Nothing expires or is compacted, however old the data is. */
const CONFIG = {
  // Earlier releases have stored this value by themselves. It stays only while the configuration has it.
  "min.insync.replicas": "1",
  "log.retention.ms": -1,
  "log.retention.check.interval.ms": INT_MAX,
  "log.cleaner.enable": false,
  "log.cleaner.min.compaction.lag.ms": CENTURY_MS,
  "log.cleaner.delete.retention.ms": CENTURY_MS,
  "offsets.retention.minutes": INT_MAX,
  "group.initial.rebalance.delay.ms": 0,
  "offsets.topic.num.partitions": 1,
  "transaction.state.log.num.partitions": 1,
};

export interface ClusterOptions {
  /** The data directory, relative to the site. */
  readonly data: string;
  readonly services?: readonly ("registry" | "sql" | "connect")[];
  readonly hasBucket?: boolean;
  /** Adds a listener on which users authenticate. `moldau up` then cannot run services. */
  readonly saslPort?: number;
  readonly args?: readonly string[];
}

export interface Cluster extends AsyncDisposable {
  readonly site: Site;
  readonly bootstrap: string[];
  readonly admin: Admin;
  readonly producer: Producer;
  url(service: string): Promise<string>;
  /** `line` is a method and a path, such as `GET /connectors`. Returns the body, and throws if the status is an error. */
  request(service: string, line: string, body?: object): Promise<string>;
  /** Runs a command line, and returns its output. */
  moldau(line: string): Promise<string>;
}

/** Runs `moldau up`. Disposal stops it cleanly. */
export async function startCluster(site: Site, options: ClusterOptions): Promise<Cluster> {
  const launcher = join(site.checkout, "apps/cli/bin/moldau.cjs");
  const { PATH, NODE_COMPILE_CACHE } = process.env;
  const place = { cwd: site.folder, env: { PATH, NODE_COMPILE_CACHE, HOME: site.folder, ...site.env } };
  const child = spawn(process.execPath, [launcher, "up", ...(await argumentsOf(site, options))], place);
  const closed = once(child, "close");
  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => (output += String(chunk)));
  const printed = async (pattern: RegExp): Promise<string> => {
    await until(
      () => `moldau up prints ${pattern}:\n${output}`,
      () => pattern.test(output) || child.exitCode !== null,
    );
    const found = pattern.exec(output)?.[1];
    if (found === undefined) throw new Error(`moldau up has exited:\n${output}`);
    return found;
  };
  const addresses = await printed(/^moldau ready: bootstrap=(\S+)\s/m).catch((error: unknown) => {
    child.kill("SIGKILL");
    throw error;
  });
  const bootstrap = addresses.split(",").slice(0, 1);
  const [admin, producer] = [createAdmin({ bootstrap }), createProducer({ bootstrap })];
  const url = (service: string) => printed(new RegExp(`^http:.* ${service}=(\\S+)\\s`, "m"));
  return {
    site,
    bootstrap,
    admin,
    producer,
    url,
    async request(service, line, body) {
      const [method, path] = line.split(" ") as [string, string];
      const headers = { "content-type": "application/json", connection: "close" };
      const response = await fetch((await url(service)) + path, { method, headers, body: JSON.stringify(body) });
      const text = await response.text();
      if (!response.ok) throw new Error(`${line} ${JSON.stringify(body)} has the status ${response.status}: ${text}`);
      return text;
    },
    async moldau(line) {
      const args = [launcher, ...line.split(" "), "--bootstrap", bootstrap.join()];
      return (await promisify(execFile)(process.execPath, args, place)).stdout;
    },
    async [Symbol.asyncDispose]() {
      await Promise.allSettled([admin.close(), producer.close()]);
      child.kill("SIGTERM");
      await closed;
      if (child.exitCode !== 0) throw new Error(`moldau up has not stopped cleanly:\n${output}`);
    },
  };
}

async function argumentsOf(site: Site, options: ClusterOptions): Promise<string[]> {
  const { data, services = [], hasBucket, saslPort, args = [] } = options;
  const config = {
    ...CONFIG,
    ...(site.minor >= SINCE.security && {
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:ANONYMOUS",
    }),
    ...(hasBucket && {
      "remote.log.storage.system.enable": true,
      "moldau.remote.storage.url": `file://${join(site.folder, "bucket")}`,
      "moldau.remote.storage.encryption.key": "the key of the fixtures",
    }),
    ...(saslPort !== undefined && {
      listeners: `PLAINTEXT://127.0.0.1:${await freePort()},SASL_PLAINTEXT://127.0.0.1:${saslPort}`,
      "sasl.enabled.mechanisms": "SCRAM-SHA-256,SCRAM-SHA-512",
    }),
  };
  const known = { registry: SINCE.registry, rest: SINCE.registry, sql: SINCE.services, connect: SINCE.services };
  const serviceFlags = Object.entries(known)
    .filter(([, since]) => site.minor >= since)
    .flatMap(([name]) => (services.some((each) => each === name) ? [`--${name}-port`, "0"] : [`--no-${name}`]));
  return [
    ...["--data", data, "--port", "0", "--admin-port", "0", ...serviceFlags, ...args],
    ...(serviceFlags.includes("--connect-port") ? ["--connect-allow", "files"] : []),
    ...Object.entries(config).flatMap(([key, value]) => ["-o", `${key}=${value}`]),
  ];
}
