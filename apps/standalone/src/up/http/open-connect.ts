import { readFile } from "node:fs/promises";
import { decodeFile } from "@moldau/base";
import type { WorkerConfig } from "@moldau/connect-worker";
import { UsageError } from "@moldau/host";
import type { Log } from "@moldau/services-kit";
import type { ServiceTracing } from "@moldau/telemetry";
import type { Service } from "./service-port";

export interface ConnectFlags {
  readonly allowedPaths?: readonly string[] | undefined;
  readonly pluginPaths?: readonly string[] | undefined;
  readonly configFile?: string | undefined;
}

/** The cluster's trace collector. `endpoint` is empty if there is none. */
export interface Traces {
  readonly endpoint: string;
  readonly sampleRatio: number;
}

export interface ConnectEnvironment extends ConnectFlags {
  readonly client: WorkerConfig["client"];
  readonly url: string;
  readonly names?: readonly string[] | undefined;
  readonly registryUrl: string | undefined;
  /** The CA of a secured cluster, as PEM text or as a path. */
  readonly ca: string | undefined;
  readonly subjectClaim: string | undefined;
  readonly traces: Traces | undefined;
  readonly log: Log;
  readonly tracing?: ServiceTracing | undefined;
  onWork(this: void, hasConnectors: boolean): void;
}

export const CONNECT_CONFIG_TOPIC = "_moldau-connect-configs";
const DEFAULT_GROUP_ID = "moldau-connect";

/** `moldau up` decides these keys. It recognizes stored connectors by the name of the config topic. */
const OWN_KEYS =
  /^\s*(bootstrap\.servers|config\.storage\.topic|listeners|rest\.(?:port|host\.name|advertised\.[\w.]+))\s*[=:\s]/gm;

/**
 * Reads `--connect-config` before the cluster starts, because the worker itself opens only on first use. Returns the warnings.
 * @throws UsageError
 */
export async function checkConnectFlags(flags: ConnectFlags): Promise<string[]> {
  if (flags.configFile === undefined) return [];
  const { warnings } = await settingsOf(flags).catch(({ message }: Error) => {
    throw new UsageError(`--connect-config ${flags.configFile}: ${message}`);
  });
  return warnings.map((warning) => `--connect-config: ${warning}`);
}

/** The worker's group; the default one if `--connect-config` has become unusable. */
export async function connectGroupOf(flags: ConnectFlags = {}): Promise<string> {
  return (await settingsOf(flags).catch(() => undefined))?.config.groupId ?? DEFAULT_GROUP_ID;
}

/** Opens the Connect worker of `moldau up`. It creates its topics with the first connector. */
export async function openConnect(environment: ConnectEnvironment): Promise<Service> {
  const { url, onWork } = environment;
  const { openWorker, registryKeysOf } = await import("@moldau/connect-worker");
  const { log, tracing } = environment;
  const { config, warnings } = await settingsOf(environment);
  for (const warning of warnings) log("warn", warning);
  const { registryUrl, ca, client } = environment;
  // The CA is passed as PEM text, because a connector's converter is not allowed to read the file.
  const caPem = ca === undefined || ca.includes("-----BEGIN ") ? ca : await readFile(ca, "utf8");
  const defaultRegistry =
    registryUrl === undefined ? undefined : registryKeysOf({ url: registryUrl, caPem, sasl: client.sasl });
  // The port may differ at each start, and the worker must still be recognized as its own successor.
  return openWorker({
    ...config,
    env: process.env,
    url,
    hostNames: [...config.hostNames, ...(environment.names ?? [])],
    instanceId: "moldau-up",
    startsOnDemand: true,
    defaultRegistry,
    log,
    tracing,
    onWork,
  });
}

async function settingsOf(environment: Partial<ConnectEnvironment>) {
  const { client, configFile, traces } = environment;
  const { readSettings } = await import("@moldau/connect-worker");
  const text = configFile === undefined ? "" : decodeFile(await readFile(configFile));
  const { config, warnings } = await readSettings({
    text,
    env: {},
    client,
    flags: {
      "bootstrap.servers": "",
      "config.storage.topic": CONNECT_CONFIG_TOPIC,
      listeners: "",
      "rest.advertised.host.name": "",
      "connector.allowed.paths": environment.allowedPaths?.join(),
      "plugin.path": environment.pluginPaths?.join(),
    },
    defaults: {
      "group.id": DEFAULT_GROUP_ID,
      "offset.storage.topic": "_moldau-connect-offsets",
      "offset.storage.partitions": "1",
      "status.storage.topic": "_moldau-connect-status",
      "status.storage.partitions": "1",
      "sasl.oauthbearer.sub.claim.name": environment.subjectClaim ?? "",
      ...(traces?.endpoint && {
        "moldau.otlp.endpoint": traces.endpoint,
        "moldau.trace.sample.ratio": String(traces.sampleRatio),
      }),
    },
  });
  for (const [, key] of text.matchAll(OWN_KEYS)) warnings.push(`${key} has no effect in moldau up`);
  return { config, warnings };
}
