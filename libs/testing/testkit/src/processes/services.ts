import { join } from "node:path";
import type { ClientOptions } from "@moldau/client";
import type { TestClusterOptions } from "../api";

export interface ServiceOptions extends Pick<TestClusterOptions, "registry" | "rest" | "sql" | "connect"> {
  readonly client: ClientOptions;
  readonly dataDir: string;
}

export interface ServiceUrls {
  readonly registryUrl?: string | undefined;
  readonly restUrl?: string | undefined;
  readonly sqlUrl?: string | undefined;
  readonly connectUrl?: string | undefined;
}

interface Service {
  readonly url: string;
  close(): Promise<void>;
}

type SqlOptions = Exclude<TestClusterOptions["sql"], boolean | undefined>;

const LISTENER = { host: "127.0.0.1", port: 0 };

/** The HTTP services of a test cluster. Each is loaded only if it is enabled. */
export class Services {
  readonly #running: Service[] = [];

  async start({ client, dataDir, ...wanted }: ServiceOptions): Promise<ServiceUrls> {
    const urlOf = async (starting: Promise<Service>): Promise<string> => {
      const service = await starting;
      this.#running.push(service);
      return service.url;
    };
    const registryUrl = wanted.registry ? await urlOf(startRegistry(client)) : undefined;
    const around = { client, registry: registryUrl === undefined ? undefined : { url: registryUrl } };
    const connectUrl = wanted.connect
      ? await urlOf(startConnect(around, wanted.connect === true ? {} : wanted.connect))
      : undefined;
    const aroundSql = { ...around, connect: connectUrl === undefined ? undefined : { url: connectUrl } };
    return {
      registryUrl,
      restUrl: wanted.rest ? await urlOf(startRest(around)) : undefined,
      sqlUrl: wanted.sql ? await urlOf(startSql(aroundSql, dataDir, wanted.sql === true ? {} : wanted.sql)) : undefined,
      connectUrl,
    };
  }

  async close(): Promise<void> {
    for (const service of this.#running.splice(0).reverse()) await service.close();
  }
}

interface Around {
  readonly client: ClientOptions;
  readonly registry: { url: string } | undefined;
  readonly connect?: { url: string } | undefined;
}

async function startRegistry(client: ClientOptions): Promise<Service> {
  return (await import("@moldau/schema-registry")).startRegistry({ client, ...LISTENER });
}

/** With SASL, the proxy has no credentials of its own and uses those of its callers. */
async function startRest({ client: { sasl, ...client }, registry }: Around): Promise<Service> {
  const { startRestProxy } = await import("@moldau/rest-proxy");
  return startRestProxy({
    client,
    registry,
    listeners: [LISTENER],
    ...(sasl && { authentication: { required: true } }),
  });
}

async function startSql(around: Around, dataDir: string, { functionsDir, memoryMb }: SqlOptions) {
  const { startIsolatedSqlServer } = await import("@moldau/sql-server");
  const options = { ...around, ...LISTENER, stateDir: join(dataDir, "sql"), functionsDir };
  return startIsolatedSqlServer(options, { memoryMb, memorySetting: "sql.memoryMb" });
}

async function startConnect({ client, registry }: Around, { config }: { config?: Readonly<Record<string, string>> }) {
  const { readSettings, registryKeysOf, startWorker } = await import("@moldau/connect-worker");
  const settings = await readSettings({
    env: {},
    client,
    flags: { "bootstrap.servers": client.bootstrap.join(), listeners: "http://127.0.0.1:0", ...config },
    defaults: {
      "group.id": "moldau-connect",
      "config.storage.topic": "_moldau-connect-configs",
      "offset.storage.topic": "_moldau-connect-offsets",
      "offset.storage.partitions": "1",
      "status.storage.topic": "_moldau-connect-status",
      "status.storage.partitions": "1",
    },
  });
  if (settings.warnings.length > 0) throw new Error(`connect.config: ${settings.warnings.join("; ")}`);
  const defaultRegistry = registry && registryKeysOf({ url: registry.url, sasl: client.sasl });
  return startWorker({ ...settings.config, defaultRegistry }, () => undefined);
}
