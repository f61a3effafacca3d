// The configuration reference and the list of keys without effect, from the definitions of the keys.
import {
  brokerConfigDefinitions,
  clientMetricsConfigDefinitions,
  type ConfigDefinition,
  type ConfigDefinitions,
  groupConfigDefinitions,
  readersOf,
  roleNames,
  topicConfigDefinitions,
} from "@moldau/config";
import { code, generatedFrom, table } from "./markdown";

const LONG_MAX = "9223372036854775807";
const INT_MAX = "2147483647";

function valueOf(value: string | null): string {
  if (value === null) return "";
  if (value === "") return "empty";
  if (value === LONG_MAX || value === INT_MAX) return "no limit";
  return code(value);
}

/** The type, and the valid values if the type does not determine them. */
function typeOf({ type, allowed, min, max }: ConfigDefinition): string {
  if (allowed) return `${type}: ${allowed.join(", ")}`;
  if (min !== undefined && max !== undefined) return `${type}, ${min} to ${max}`;
  if (min !== undefined) return `${type}, ≥ ${min}`;
  return max === undefined ? type : `${type}, ≤ ${max}`;
}

function readers({ name }: ConfigDefinition): string {
  const { roles, partly } = readersOf(name);
  const named = (each: readonly string[]) => (each.length === roleNames.length ? "all" : each.join(", "));
  if (partly === undefined) return named(roles);
  const others = partly.roles.length > 1 ? "other roles" : `a ${named(partly.roles)}`;
  return `${named(roles)}; on ${others} it only ${partly.effect}`;
}

function effective(definitions: ConfigDefinitions): ConfigDefinition[] {
  return [...definitions.values()].filter(({ inert }) => !inert);
}

function nodeTable(definitions: readonly ConfigDefinition[]): string {
  return table(
    ["Key", "Type", "Default", "Read by", "Update mode", "Description"],
    definitions.map((each) => [
      code(each.name),
      typeOf(each),
      valueOf(each.default),
      readers(each),
      each.mode,
      each.documentation,
    ]),
  );
}

function resourceTable(definitions: ConfigDefinitions): string {
  return table(
    ["Key", "Type", "Default", "Description"],
    effective(definitions).map((each) => [
      code(each.name),
      typeOf(each),
      each.synonyms[0] ? `the broker's ${code(each.synonyms[0].key)}` : valueOf(each.default),
      each.documentation,
    ]),
  );
}

export function keysWithoutEffectPage(): string {
  const resources = {
    Nodes: brokerConfigDefinitions,
    Topics: topicConfigDefinitions,
    Groups: groupConfigDefinitions,
    "Client metrics subscriptions": clientMetricsConfigDefinitions,
  };
  const sections = Object.entries(resources).flatMap(([title, definitions]) => {
    const rows = [...definitions.values()].flatMap(({ name, documentation, inert }) =>
      inert ? [[code(name), documentation, inert]] : [],
    );
    return rows.length === 0 ? [] : [`## ${title}\n\n${table(["Key", "Meaning in Kafka", "Reason"], rows)}`];
  });
  return `${generatedFrom("libs/cores/config-keys")}

# Keys without effect

Moldau recognizes these configuration keys of Apache Kafka, so that existing files and tools keep working, but it ignores their values.
A node logs a warning at startup if its configuration sets one of them to a value other than the default. [Configuration](configuration.md) lists the keys that take effect.

${sections.join("\n\n")}
`;
}

export function configurationPage(): string {
  const nodes = effective(brokerConfigDefinitions);
  return `${generatedFrom("libs/cores/config-keys")}

# Configuration

Moldau uses Apache Kafka's configuration keys, and its own keys begin with \`moldau.\`. Kafka's [keys without effect](keys-without-effect.md) have a separate page.
If several sources set a key, the source that is lowest in this table takes precedence:

| Source | Example for \`num.partitions\` |
| --- | --- |
| \`--config FILE\`: \`.properties\`, \`.yaml\` or \`.json\` | \`num.partitions=3\` |
| Environment variables of the apache/kafka and confluentinc/cp-kafka images | \`KAFKA_NUM_PARTITIONS=3\` |
| Environment variables of the bitnami/kafka image | \`KAFKA_CFG_NUM_PARTITIONS=3\` |
| Moldau's environment variables | \`MOLDAU_NUM_PARTITIONS=3\`; \`MOLDAU_LOG_LEVEL\` sets \`moldau.log.level\` |
| Command-line options | \`-o num.partitions=3\` |

A node reports all configuration problems together, each with its source:

| Problem | Result |
| --- | --- |
| A value is invalid, or enables an [unsupported feature](compatibility.md). | Startup fails. |
| A key is a misspelling of a known key, such as \`authoriser.class.name\`, misspells its listener's name, or is an unknown \`moldau.*\` key. | Startup fails, also that of an HTTP service. |
| Another key is unknown, such as a plug-in's, exists only in older versions of Kafka, or is set twice (the last value applies). | The node logs a warning. With \`--strict\`, or for an unknown key passed with \`-o\`, startup fails. |
| A key has no effect in Moldau. | The node logs a warning. |

## Dynamic configuration

Use \`moldau config set\` or \`kafka-configs\` to change a key without a restart. The column "Update mode" has Kafka's meaning: \`read-only\` requires a restart,
\`per-broker\` can be changed for one broker, and \`cluster-wide\` can be changed for one broker or as the default of all brokers.

\`\`\`console
$ moldau config set topic orders retention.ms=86400000
$ moldau config describe broker 1
\`\`\`

## Which node needs a key

Each node reads only its own configuration, unless it [takes settings from the controllers](../operations/roles.md#settings). The column "Read by" lists the [roles](../concepts/overview.md#roles) that read a key; set the key on every node that has one of these roles.
At startup, a node logs a warning for each key that only other roles read. If all nodes share one file, \`moldau server --shared-config\` disables these warnings.

A dynamic value overrides the file. The node logs a warning when the two values differ; a controller logs it only while it is the active controller.

\`min.insync.replicas\` always has a dynamic value while eligible leader replicas (KIP-966) are enabled, which is the default. A new cluster stores the value of its first active controller.
Change it with \`moldau config set broker all min.insync.replicas=2\`.

## Files and variables of Apache Kafka

Properties files follow Java's rules: \`\\\` continues a line or starts an escape sequence, so Windows paths need \`/\` or \`\\\\\`. A file can be encoded in UTF-8, Latin-1, or UTF-16 with a
byte order mark. \`~\` at the start of a path is the home directory, and \`\${config.dir}\` is the file's directory. \`config.providers\` supports Kafka's providers for environment variables (\`\${env:NAME}\`), files and directories,
including their parameters \`allowlist.pattern\` and \`allowed.paths\`. YAML files can use anchors, aliases and merge keys.
In \`log.dirs\`, write a directory whose name contains a comma as a URL: \`file:///srv/a%2Cb\`.

In the name of a \`KAFKA_…\` variable, \`_\` stands for a dot, \`__\` for an underscore and \`___\` for a hyphen. \`CLUSTER_ID\` sets the ID of a new cluster. Only [the image that replaces Kafka's](../how-to/replace-a-kafka-image.md) has their
default data directories, so elsewhere set \`KAFKA_LOG_DIRS\` to the volume. JVM variables such as \`KAFKA_HEAP_OPTS\` have no effect, and the variables that Kubernetes creates for services are ignored.

Moldau also supports the following variables of the images' start scripts. A key that is set explicitly takes precedence over them.

| Image | Variables | Meaning |
| --- | --- | --- |
| apache/kafka, cp-kafka | \`KAFKA_SSL_KEYSTORE_FILENAME\`, \`KAFKA_SSL_TRUSTSTORE_FILENAME\` | The keystore and truststore in \`/etc/kafka/secrets\`. |
| apache/kafka, cp-kafka | \`KAFKA_SSL_KEYSTORE_CREDENTIALS\`, \`KAFKA_SSL_KEY_CREDENTIALS\`, \`KAFKA_SSL_TRUSTSTORE_CREDENTIALS\` | Password files in \`/etc/kafka/secrets\`. |
| apache/kafka, cp-kafka | \`KAFKA_ADVERTISED_LISTENERS\` without \`KAFKA_LISTENERS\` | The broker listens at the advertised ports on all interfaces. |
| all | \`KAFKA_OPTS=-Djava.security.auth.login.config=FILE\` | A JAAS file with PLAIN users. |
| apache/kafka, bitnami/kafka | \`server.properties\` in \`/mnt/shared/config\` or \`/bitnami/kafka/config\` | The file of \`moldau server\` without \`--config\`. Variables take precedence over it. |
| apache/kafka, bitnami/kafka | \`STORAGE_FORMAT_ARGS=--initial-controllers …\`, \`KAFKA_INITIAL_CONTROLLERS\` | The controllers of a new cluster. Directory IDs are ignored. A Bitnami controller that names no controllers is the only one. |
| bitnami/kafka | \`kafka_jaas.conf\` in \`/bitnami/kafka/config\` or \`/opt/bitnami/kafka/config\` | A JAAS file with PLAIN users, instead of the variables below. |
| bitnami/kafka | \`KAFKA_CLIENT_USERS\`, \`KAFKA_CLIENT_PASSWORDS\` | PLAIN users, and the SCRAM users of a new cluster. The image's default password is never accepted. |
| bitnami/kafka | \`KAFKA_INTER_BROKER_USER\`, \`KAFKA_CONTROLLER_USER\`, each with \`…_PASSWORD\` | The users of the inter-broker and controller listeners. |
| bitnami/kafka | \`KAFKA_TLS_TYPE\`, \`KAFKA_CERTIFICATE_PASSWORD\`, \`KAFKA_TLS_TRUSTSTORE_FILE\` | \`kafka.keystore.*\` and \`kafka.truststore.*\` in \`/bitnami/kafka/config/certs\` or \`/opt/bitnami/kafka/config/certs\`. |
| bitnami/kafka | \`KAFKA_TLS_CLIENT_AUTH\`, \`KAFKA_TLS_<LISTENER>_CLIENT_AUTH\` | \`ssl.client.auth\`, which defaults to \`required\` with these stores. |
| bitnami/kafka | Any of its TLS and SASL variables with the suffix \`_FILE\` | A file that contains the value. |

Nodes authenticate each other with the stores and SASL accounts of the inter-broker and controller listeners; see
[Security between nodes](../security/between-nodes.md#secured-listeners-of-an-apache-kafka-configuration).

\`moldau up\` often runs in a shell where \`KAFKA_…\` variables configure an application. It therefore ignores invalid values and keys that are also client settings, such as
\`KAFKA_COMPRESSION_TYPE\` and, unless you set \`listeners\`, \`KAFKA_SSL_KEYSTORE_LOCATION\`. It prints which settings it applies and which it ignores.
An invalid value of a security setting that only brokers have, such as \`KAFKA_SSL_CLIENT_AUTH\`, prevents the start.

## Nodes: Kafka's keys

${nodeTable(nodes.filter(({ name }) => !name.startsWith("moldau.")))}

## Nodes: Moldau's own keys

${nodeTable(nodes.filter(({ name }) => name.startsWith("moldau.")))}

## Topics

${resourceTable(topicConfigDefinitions)}

## Groups

${resourceTable(groupConfigDefinitions)}

## Client metrics subscriptions

${resourceTable(clientMetricsConfigDefinitions)}
`;
}
