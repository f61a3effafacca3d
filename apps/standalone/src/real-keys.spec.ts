// A misspelled key stops a start, so a real key that resembled a known one would keep a correct file from working.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { loadConfig } from "@moldau/config";
import { connectService } from "@moldau/connect-worker";
import { restProxyService } from "@moldau/rest-proxy";
import { registryService } from "@moldau/schema-registry";
import { sqlService } from "@moldau/sql-server";

function listed(name: string): string[] {
  const lines = readFileSync(join(__dirname, "../testdata/real-keys", `${name}.txt`), "utf8").split(/\r?\n/);
  return lines.filter((line) => /^\w/.test(line));
}

const keys = [...new Set(["kafka", "plugins", "services"].flatMap(listed))];
const variableOf = (key: string) => key.toUpperCase().replace(/[._-]/g, (sign) => "_".repeat("._-".indexOf(sign) + 1));
const emptyVariables = (names: string[]) => Object.fromEntries(names.map((name) => [name, ""]));
/** Kubernetes sets these for a service with this name. */
const linksOf = (name: string) => ({
  [`${name}_PORT`]: "tcp://10.0.0.1:9092",
  [`${name}_PORT_9092_TCP`]: "tcp://10.0.0.1:9092",
  [`${name}_PORT_9092_TCP_ADDR`]: "10.0.0.1",
  [`${name}_SERVICE_HOST`]: "10.0.0.1",
  [`${name}_SERVICE_PORT_CLIENTS`]: "9092",
});

/** Ignores other errors, because the values are arbitrary. */
async function rejectedKeys(start: () => unknown): Promise<string[]> {
  const message = await Promise.try(start).then(
    () => "",
    (error: Error) => error.message,
  );
  return [...message.matchAll(/^unknown key ([^\s:]+)/gm)].map(([, key]) => key!);
}

describe("a node", () => {
  const stoppingKeys = (variables: string[]) =>
    rejectedKeys(() => loadConfig({ env: Object.fromEntries(variables.map((name) => [name, "1"])) }));

  it("accepts the keys of Kafka, Confluent and plug-ins", async () => {
    // In ksqlDB's file this is a key. In a broker's file, it is a misspelling.
    const variables = keys.map((key) => `KAFKA_${variableOf(key)}`);
    expect(await stoppingKeys(variables)).toEqual(["advertised.listener"]);
  });

  it("accepts them for a listener", async () => {
    const security = keys.filter((key) => /^(ssl|sasl|oauth|confluent\.oauth)/.test(key));
    expect(await stoppingKeys(security.map((key) => `KAFKA_LISTENER_NAME_A_PLAIN_${variableOf(key)}`))).toEqual([]);
  });

  it("accepts the variables of images, and those that users name after Moldau", async () => {
    const own = [
      "PORT",
      "VERSION",
      "IMAGE",
      "NAME",
      "ADMIN_PASSWORD",
      "ADMIN_PORT",
      "CLUSTER_IP",
      "SCHEMA_REGISTRY_URL",
    ];
    const ofImages = ["PORT", "VERSION", "HEAP_OPTS", "HOME", "BROKER_IP", "BROKERS", "CFG_LOGS_DIR"];
    const variables = [
      ...listed("variables"),
      ...own.map((name) => `MOLDAU_${name}`),
      ...ofImages.map((name) => `KAFKA_${name}`),
    ];
    expect(await stoppingKeys(variables)).toEqual([]);
  });

  it("accepts the variables of Kubernetes, also with --strict", () => {
    const env = Object.assign({}, ...["KAFKA", "MOLDAU", "MOLDAU_REMOTE_STORAGE"].map(linksOf));
    expect(loadConfig({ env, strict: true }).warnings()).toEqual([]);
  });
});

/** These keys take effect, and their empty values would fail before the other keys are checked. */
const NEEDS_VALUE =
  /security.protocol$|offset.reset$|cache.max.bytes|ksql.(fail.on|persistence.wrap|query.pull.*enabled|timestamp.throw)/i;
const mayBeEmpty = (name: string) => !NEEDS_VALUE.test(name);

// The last column has the keys of other programs that are misspellings in this service's file.
describe.each([
  ["SCHEMA_REGISTRY_", registryService, ["kafkastore."], ["hostname"]],
  [
    "KAFKA_REST_",
    restProxyService,
    ["client.", "producer.", "consumer.", "schema.registry."],
    ["hostname", "advertised.listener"],
  ],
  ["KSQL_", sqlService, ["ksql.streams.", "ksql.schema.registry."], []],
  ["CONNECT_", connectService, ["listeners.https.", "config.storage."], []],
])("the service with the variables %s", (prefix, service, clientPrefixes, ofOtherService) => {
  const topics = { "config.storage.topic": "c", "offset.storage.topic": "o", "status.storage.topic": "s" };
  const flags = { "group.id": "g", ...topics };

  it("accepts the keys of Confluent's services and of Kafka's clients", async () => {
    const prefixed = clientPrefixes.flatMap((each) => listed("kafka").map((key) => each + key));
    const text = [...keys, ...prefixed]
      .filter(mayBeEmpty)
      .map((key) => `${key}=`)
      .join("\n");
    const env = { ...emptyVariables(listed("variables").filter(mayBeEmpty)), ...linksOf(`${prefix}MOLDAU`) };
    // The last key proves that the check was reached.
    const configure = () => service.configure({ text: `${text}\nmoldau.last=`, env, flags });
    expect(await rejectedKeys(configure)).toEqual([...ofOtherService, "moldau.last"]);
  });
});
