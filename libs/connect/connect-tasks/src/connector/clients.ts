// Computes the options of a connector's producer, consumer and admin client. Later sources win: the worker's connection, the
// worker's `producer.*` keys, and the connector's `producer.override.*` keys, and likewise for the other two. A connector's
// author is less trusted than the worker's operator, so overrides of the connection are checked.
import { type ClientOptions, type ConsumerOptions, optionsFromProperties, type ProducerOptions } from "@moldau/client";
import { type Access, ConfigError, type Properties, withPrefix } from "@moldau/connect";
import { type ClientConfig, clientKeys, type ClientRole, isConnectionKey } from "../keys/client-keys";
import { parseSection } from "../keys/sections";
import type { ThreadServices } from "../thread/scope";
import type { Findings } from "./findings";

export interface Clients {
  readonly producer: ProducerOptions;
  readonly consumer: ConsumerOptions & { readonly groupId: string };
  readonly admin: ClientOptions;
  readonly transactionTimeoutMs: number;
  /** A source waits while its unacknowledged records have this size. */
  readonly pendingBytesMax: number;
  readonly pollRecordsMax: number | undefined;
}

type Connection = Pick<ClientOptions, "bootstrap" | "tls" | "sasl">;

const DELIVERY_TIMEOUT_MS = 120_000;
/** A transaction cannot end before the source gives an offset. The transaction of a dead task is ended by its successor. */
const TRANSACTION_TIMEOUT_MS = 300_000;
/** Every garbage collection copies the unacknowledged records, so a longer queue costs CPU time as well as memory. */
const PENDING_BYTES_MAX = 2 << 20;
const FETCH_BYTES_MAX = 4 << 20;
/** The partitions of a dead worker's task must be free when another worker starts that task. */
const SESSION = { timeoutMs: 10_000, heartbeatMs: 2_000 };

const PRINCIPAL_KEYS = ["security.protocol", "sasl.mechanism", "sasl.jaas.config"];
const PEM_KEYS = ["ssl.truststore.certificates", "ssl.keystore.certificate.chain", "ssl.keystore.key"];
const FILE_KEYS = ["ssl.truststore.location", "ssl.keystore.location"];
const PLAIN_KEY =
  /^(?:bootstrap\.servers|ssl\.(?:\w+\.(?:password|type)|endpoint\.identification\.algorithm|enabled\.protocols|cipher\.suites))$/;
const TOKEN_URL = "sasl.oauthbearer.token.endpoint.url";

/** Returns undefined after it has added errors to `findings`. */
export async function resolveClients(
  properties: Properties,
  worker: ThreadServices,
  findings: Findings,
): Promise<Clients | undefined> {
  const resolve = <R extends ClientRole>(role: R) => resolveClient(role, properties, worker, findings);
  const producer = await resolve("producer");
  const consumer = await resolve("consumer");
  const admin = await resolve("admin");
  if (!producer || !consumer || !admin) return undefined;
  const name = properties.name?.trim();
  const acks = producer.config.acks === "1" ? 1 : -1;
  const isClassic = consumer.config["group.protocol"] !== "consumer";
  return {
    transactionTimeoutMs: producer.config["transaction.timeout.ms"] ?? TRANSACTION_TIMEOUT_MS,
    pendingBytesMax: producer.config["buffer.memory"] ?? PENDING_BYTES_MAX,
    pollRecordsMax: consumer.config["max.poll.records"],
    producer: {
      ...producer.connection,
      clientId: producer.config["client.id"] ?? `connector-producer-${name}`,
      timeoutMs: producer.config["delivery.timeout.ms"] ?? DELIVERY_TIMEOUT_MS,
      acks,
      idempotent: acks === -1 && (producer.config["enable.idempotence"] ?? true),
      compression: producer.config["compression.type"],
      lingerMs: producer.config["linger.ms"],
      batchBytesMax: producer.config["batch.size"],
      bufferBytesMax: producer.config["buffer.memory"],
    },
    consumer: {
      ...consumer.connection,
      clientId: consumer.config["client.id"] ?? `connector-consumer-${name}`,
      groupId: consumer.config["group.id"] || `connect-${name}`,
      groupProtocol: consumer.config["group.protocol"],
      rack: consumer.config["client.rack"],
      offsetReset: consumer.config["auto.offset.reset"] ?? "earliest",
      isolation: consumer.config["isolation.level"] ?? "read_committed",
      fetchBytesMax: consumer.config["fetch.max.bytes"] ?? FETCH_BYTES_MAX,
      maxWaitMs: consumer.config["fetch.max.wait.ms"],
      ...(isClassic && {
        assignor: "cooperative-sticky",
        sessionTimeoutMs: consumer.config["session.timeout.ms"] ?? SESSION.timeoutMs,
        heartbeatIntervalMs: consumer.config["heartbeat.interval.ms"] ?? SESSION.heartbeatMs,
      }),
    },
    admin: {
      ...admin.connection,
      clientId: admin.config["client.id"] ?? `connector-adminclient-${name}`,
      timeoutMs: admin.config["default.api.timeout.ms"],
    },
  };
}

/** Returns one client's connection and configuration, or undefined after it has added errors to `findings`. */
async function resolveClient<R extends ClientRole>(
  role: R,
  properties: Properties,
  worker: ThreadServices,
  findings: Findings,
) {
  const prefix = `${role}.override.`;
  const defaults = withPrefix(worker.properties, `${role}.`);
  const overrides = withPrefix(properties, prefix);
  const errorCount = findings.errors.length;
  findings.parse(clientKeys(role), properties, { prefix, isListed: false });
  const checked: Record<string, string> = {};
  for (const [key, value] of Object.entries(overrides)) {
    await findings.attempt({ key: prefix + key }, async () => {
      const policy = worker.config["connector.client.config.override.policy"];
      if (policy === "None" || (policy === "Principal" && !PRINCIPAL_KEYS.includes(key))) {
        throw new ConfigError(
          `The worker's connector.client.config.override.policy (${policy}) does not allow ${prefix}${key}.`,
        );
      }
      if (isConnectionKey(key)) checked[key] = await checkOverride({ role, key, value }, worker.access);
    });
  }
  if (findings.errors.length > errorCount) return undefined;
  const config: ClientConfig<R> = parseSection(clientKeys(role), { ...defaults, ...overrides }, "").config;
  const connection = await findings.attempt(
    { key: prefix + (Object.keys(checked)[0] ?? "security.protocol") },
    async () => {
      const base = await connectionOf(worker.client, defaults);
      // The worker's credentials go only where the worker sends them, and in the way in which it sends them.
      const movesConnection = Object.keys(checked).some((key) => !key.startsWith("sasl."));
      // An issuer takes the connector's own credentials, but a file holds the worker's token.
      const issuer = defaults[TOKEN_URL]?.trim();
      const tokenUrl =
        issuer && !issuer.startsWith("file:") && "sasl.jaas.config" in checked ? { [TOKEN_URL]: issuer } : undefined;
      return connectionOf(
        movesConnection ? withoutCredentials(base) : base,
        { ...checked, ...tokenUrl },
        base.sasl?.mechanism,
      );
    },
  );
  return connection && { connection, config };
}

/** Returns the value to use. The client takes a text that is not PEM for the name of a file. */
async function checkOverride(
  { role, key, value }: Record<"role" | "key" | "value", string>,
  access: Access,
): Promise<string> {
  if (PRINCIPAL_KEYS.includes(key) || PLAIN_KEY.test(key)) return value;
  if (FILE_KEYS.includes(key)) return access.path(value.trim());
  if (!PEM_KEYS.includes(key))
    throw new ConfigError(`A connector cannot override ${key}. Set the worker's ${role}.${key}.`);
  if (value.trimStart().startsWith("-----BEGIN ")) return value;
  throw new ConfigError(`${role}.override.${key} must be PEM text.`);
}

function withoutCredentials({ bootstrap, tls }: Connection): Connection {
  return { bootstrap, tls: typeof tls === "object" ? { ca: tls.ca, caPassphrase: tls.caPassphrase } : tls };
}

/**
 * Applies the connection keys among Java client properties to `base`. TLS and SASL settings that they do not replace are
 * inherited.
 */
async function connectionOf(
  base: Connection,
  properties: Properties,
  mechanism = base.sasl?.mechanism,
): Promise<Connection> {
  const given = new Map(Object.entries(properties).filter(([key]) => isConnectionKey(key)));
  if (given.size === 0) return { bootstrap: base.bootstrap, tls: base.tls, sasl: base.sasl };
  const hasCredentials = [...given.keys()].some((key) => key.startsWith("sasl.") && key !== "sasl.mechanism");
  const protocol = given.get("security.protocol")?.trim().toUpperCase();
  const usesSasl = protocol?.startsWith("SASL_") ?? (hasCredentials || base.sasl !== undefined);
  const inheritsSasl = usesSasl && !hasCredentials && base.sasl !== undefined;
  const transport = protocol?.replace(/^SASL_/, "") ?? (base.tls ? "SSL" : "PLAINTEXT");
  given.set("security.protocol", usesSasl && !inheritsSasl ? `SASL_${transport}` : transport);
  if (mechanism !== undefined && !given.has("sasl.mechanism")) given.set("sasl.mechanism", mechanism);
  const { bootstrap = base.bootstrap, tls, sasl } = await optionsFromProperties(given, { env: {} });
  return {
    bootstrap,
    tls: tls && { ...(base.tls as object | undefined), ...(tls as object) },
    sasl: inheritsSasl ? base.sasl : sasl,
  };
}
