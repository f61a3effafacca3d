// Options from the configuration of Confluent's proxy. Source: KafkaRestConfig, and RestConfig of rest-utils.
import type { KeyName } from "@moldau/base";
import type { ClientOptions } from "@moldau/client";
import {
  checkPlainListeners,
  clientOf,
  type DeclaredKeys,
  listenersOf,
  needsAuthentication,
  type ProcessSettings,
  Properties,
  registryAccessOf,
  type SettingSources,
  TELEMETRY_KEYS,
} from "@moldau/services-kit";
import type { Limits } from "../options";
import type { StartOptions } from "../start-rest-proxy";
import { PROXY_KEYS } from "./proxy-keys";

const limitKeys: Record<keyof Limits, KeyName<typeof PROXY_KEYS, "int" | "long">> = {
  requestBytesMax: "moldau.request.max.bytes",
  bufferBytesMax: "moldau.buffer.max.bytes",
  readBytesMax: "consumer.request.max.bytes",
  readWaitMs: "consumer.request.timeout.ms",
  instanceIdleMs: "consumer.instance.timeout.ms",
  instancesMax: "moldau.consumer.instances.max",
};

/** Keys that keep callers out at Confluent's proxy. Ignoring one would let them in. */
const restrictions =
  /^(?:api\.endpoints\.(?:allow|block)list|api\.v[23]\.enable|authentication\.roles|(?:kafka\.rest\.)?resource\.extension\.class(?:es)?|rest\.servlet\.initializor\.classes|listener\.name\..*)$/;

/**
 * Reads the proxy's options from its properties and `KAFKA_REST_` variables. Rejects with an error that names the key and the
 * remedy.
 */
export async function readSettings(sources: SettingSources): Promise<{ options: StartOptions } & ProcessSettings> {
  const properties = new Properties("KAFKA_REST_", sources);
  const declared = properties.declared(PROXY_KEYS);
  const [restriction] = properties.under("", restrictions).filter(([, value]) => !/^(?:true|\**)$/i.test(value));
  if (restriction) throw new Error(`${restriction[0]} is not supported; remove it, and restrict callers with ACLs`);
  const client = {
    ...(await clientOf(properties, {
      bootstrapKey: "bootstrap.servers",
      prefix: "client.",
      otherwise: sources.client,
    })),
    clientId: declared.get("client.id") || "moldau-rest",
  };
  const required = needsAuthentication(properties, client);
  const listeners = listenersOf(properties, 8082);
  const tlsProxies = declared.get("moldau.tls.proxies");
  const limits = Object.entries(limitKeys).map(([name, key]) => [name, declared.get(key)]);
  const options: StartOptions = {
    client,
    listeners,
    authentication: { required, tlsProxies, subjectClaim: declared.get("sasl.oauthbearer.sub.claim.name") },
    registry: await registryOf(properties, client, required),
    peers: peersOf(declared),
    names: [...declared.get("moldau.host.names"), ...listeners.map(({ host }) => host)],
    producer: {
      compression: declared.get("producer.compression.type"),
      lingerMs: declared.get("producer.linger.ms"),
    },
    consumer: {
      isolation: declared.get("consumer.isolation.level"),
      offsetReset: declared.get("consumer.auto.offset.reset"),
      sessionTimeoutMs: declared.get("consumer.session.timeout.ms"),
    },
    commitsByDefault: declared.get("consumer.enable.auto.commit") ?? true,
    limits: Object.fromEntries(limits.filter(([, value]) => value !== undefined)) as Partial<Limits>,
  };
  const telemetryKeys = properties.pick(TELEMETRY_KEYS);
  const warnings = properties.checkOtherKeys();
  if (required) warnings.push(...checkPlainListeners(listeners, tlsProxies));
  return { options, telemetryKeys, warnings };
}

async function registryOf(
  properties: Properties,
  client: ClientOptions,
  requiresAuthentication: boolean,
): Promise<StartOptions["registry"]> {
  // Callers' passwords go only to a registry that was named.
  const url =
    properties.declared(PROXY_KEYS).get("schema.registry.url") ??
    (requiresAuthentication ? "" : "http://127.0.0.1:8081");
  if (url === "") return undefined;
  if (!url.split(",").every((each) => isHttpUrl(each.trim())))
    throw new Error("schema.registry.url: expected http://host:port");
  const { ca, caPassphrase } = typeof client.tls === "object" ? client.tls : {};
  // Without credentials here, each request inherits those of its caller, also with SASL_INHERIT.
  return {
    url,
    ...(await registryAccessOf(properties, ["schema.registry.", "client."], { tls: { ca, caPassphrase } })),
  };
}

function peersOf(declared: DeclaredKeys<typeof PROXY_KEYS>): StartOptions["peers"] {
  const [url] = declared.get("advertised.listeners");
  if (url !== undefined && !isHttpUrl(url)) throw new Error(`cannot advertise ${url}: expected http://host:port`);
  const peers = {
    url: url && new URL(url).origin,
    host: declared.get("host.name") || undefined,
    groupId: declared.get("moldau.peers.group.id") || undefined,
    secret: declared.get("moldau.peers.secret") || undefined,
  };
  return declared.get("moldau.peers.enable") === false ? undefined : peers;
}

function isHttpUrl(text: string): boolean {
  return /^https?:\/\//i.test(text) && URL.canParse(text);
}
