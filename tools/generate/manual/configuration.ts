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

const LONG_MAX = "9223372036854775807";
const INT_MAX = "2147483647";

const whileRunning = { "read-only": "", "per-broker": "one broker", "cluster-wide": "all brokers" } as const;

function cell(text: string): string {
  return text.replaceAll("|", "\\|").replaceAll("\n", " ");
}

function valueOf(value: string | null): string {
  if (value === null) return "";
  if (value === "") return "empty";
  if (value === LONG_MAX || value === INT_MAX) return "no limit";
  return `\`${cell(value)}\``;
}

/** The valid values, as far as the type does not determine them. */
function range({ allowed, min, max }: ConfigDefinition): string {
  if (allowed) return `: ${allowed.join(", ")}`;
  if (min !== undefined && max !== undefined) return `, ${min} to ${max}`;
  if (min !== undefined) return `, ≥ ${min}`;
  return max === undefined ? "" : `, ≤ ${max}`;
}

function meaning({ documentation, inert }: ConfigDefinition): string {
  return cell(inert ? `${documentation} **No effect here**: ${inert}.` : documentation);
}

function readers({ name }: ConfigDefinition): string {
  const { roles, partly } = readersOf(name);
  const named = (each: readonly string[]) => (each.length === roleNames.length ? "all" : each.join(", "));
  if (partly === undefined) return named(roles);
  return `${named(roles)}; on ${partly.roles.length > 1 ? "others" : `a ${named(partly.roles)}`} it only ${partly.effect}`;
}

function nodeTable(definitions: readonly ConfigDefinition[]): string {
  const rows = definitions.map((each) =>
    [
      `\`${each.name}\``,
      `${each.type}${cell(range(each))}`,
      valueOf(each.default),
      readers(each),
      whileRunning[each.mode],
      meaning(each),
    ].join(" | "),
  );
  return ["| Key | Type | Default | Read by | May change for | Meaning |", "| --- | --- | --- | --- | --- | --- |"]
    .concat(rows.map((row) => `| ${row} |`))
    .join("\n");
}

function resourceTable(definitions: ConfigDefinitions): string {
  const rows = [...definitions.values()].map((each) =>
    [
      `\`${each.name}\``,
      `${each.type}${cell(range(each))}`,
      each.synonyms[0] ? `\`${each.synonyms[0].key}\` of the broker` : valueOf(each.default),
      meaning(each),
    ].join(" | "),
  );
  return ["| Key | Type | Default | Meaning |", "| --- | --- | --- | --- |"]
    .concat(rows.map((row) => `| ${row} |`))
    .join("\n");
}

/** The page with all configuration keys, generated from their definitions. */
export function configurationPage(): string {
  const nodes = [...brokerConfigDefinitions.values()];
  return `<!-- Written by npm run generate:manual from libs/drivers/config. -->

# Configuration

Keys are Apache Kafka's; those that only Moldau has begin with \`moldau.\`. Of several sources, the last in this table wins:

| Source | Example for \`num.partitions\` |
| --- | --- |
| \`--config FILE\`: \`.properties\`, \`.yaml\` or \`.json\` | \`num.partitions=3\` |
| variables of the images apache/kafka and confluentinc/cp-kafka | \`KAFKA_NUM_PARTITIONS=3\` |
| variables of the image bitnami/kafka | \`KAFKA_CFG_NUM_PARTITIONS=3\` |
| Moldau's variables | \`MOLDAU_NUM_PARTITIONS=3\`; \`MOLDAU_LOG_LEVEL\` is \`moldau.log.level\` |
| options | \`-o num.partitions=3\` |

What is wrong is reported all at once, with its place:

| | |
| --- | --- |
| invalid values, and those that ask for something that Moldau does not have, such as TLS or an authorizer | prevent the start |
| unknown keys, keys of Kafka 3, a key given twice (the last one counts) | a warning with the nearest known name; with \`--strict\`, or given with \`-o\`, they prevent the start |
| keys that only tune something that Moldau does not have | a warning |

Keys that may change while the cluster runs are set with \`moldau config set\` or Kafka's \`kafka-configs\`: for one broker, or for one
broker and all of them.

\`\`\`console
$ moldau config set topic orders retention.ms=86400000
$ moldau config describe broker 1
\`\`\`

## Which node needs a key

Each node reads only its own configuration. The column "Read by" names the [roles](../operations/operating.md#roles) that read a key; set it on every node that has one of them. A node warns
at startup of each key that only other roles read. If all nodes get the same file, \`moldau server --shared-config\` turns these warnings off.

A value that is stored in the cluster overrides the file. The node logs a warning when the two differ; a controller does so while it is the active one.

\`min.insync.replicas\` always has a stored value while eligible leader replicas are enabled, as they are by default (KIP-966): a new cluster stores that of its first active controller. Change it with
\`moldau config set broker all min.insync.replicas=2\`.

## Files and variables of Apache Kafka

Files are read as Java reads them: \`\\\` at the end of a line continues it, and elsewhere it is an escape sign, so paths of Windows need \`/\` or \`\\\\\`. They
may be UTF-8, Latin-1, or UTF-16 with a byte order mark. \`~\` at the start of a path is the home directory. \`config.providers\` may name Kafka's own
providers, for variables of the environment (\`\${env:NAME}\`), files and directories, with their parameters \`allowlist.pattern\` and \`allowed.paths\`.
YAML files may use anchors, aliases and merge keys. A directory with a comma in its name is a URL in \`log.dirs\`: \`file:///srv/a%2Cb\`.

In \`KAFKA_…\`, \`_\` is a dot, \`__\` an underscore and \`___\` a hyphen. \`CLUSTER_ID\` is the id of a new cluster. Images have default directories of their own, so name
the volume in \`KAFKA_LOG_DIRS\`. Variables for Java, such as \`KAFKA_HEAP_OPTS\`, have
no effect; those that Kubernetes creates for services are ignored.

The variables that the images' start scripts interpret work too. A key that is set explicitly takes precedence over them.

| Image | Variables | Meaning |
| --- | --- | --- |
| apache/kafka, cp-kafka | \`KAFKA_SSL_KEYSTORE_FILENAME\`, \`KAFKA_SSL_TRUSTSTORE_FILENAME\` | stores in \`/etc/kafka/secrets\` |
| | \`KAFKA_SSL_KEYSTORE_CREDENTIALS\`, \`KAFKA_SSL_KEY_CREDENTIALS\`, \`KAFKA_SSL_TRUSTSTORE_CREDENTIALS\` | password files in that directory |
| | \`KAFKA_ADVERTISED_LISTENERS\` without \`KAFKA_LISTENERS\` | a broker listens at the same ports on all interfaces |
| all | \`KAFKA_OPTS=-Djava.security.auth.login.config=FILE\` | a JAAS file with PLAIN users |
| bitnami/kafka | \`KAFKA_CLIENT_USERS\`, \`KAFKA_CLIENT_PASSWORDS\` | PLAIN users, and the SCRAM users of a new cluster. The image's default password is never accepted |
| | \`KAFKA_INTER_BROKER_USER\`, \`KAFKA_CONTROLLER_USER\`, each with \`…_PASSWORD\` | users of the inter-broker and controller listeners |
| | \`KAFKA_TLS_TYPE\`, \`KAFKA_CERTIFICATE_PASSWORD\`, \`KAFKA_TLS_TRUSTSTORE_FILE\` | \`kafka.keystore.*\` and \`kafka.truststore.*\` in \`/bitnami/kafka/config/certs\` or \`/opt/bitnami/kafka/config/certs\` |
| | \`KAFKA_TLS_CLIENT_AUTH\`, \`KAFKA_TLS_<LISTENER>_CLIENT_AUTH\` | \`ssl.client.auth\`; \`required\` by default with these stores |
| | any of these with the suffix \`_FILE\` | a file that contains the value |

Nodes authenticate each other with [node certificates](../security/between-nodes.md), not with these stores and users. A node whose peers connect to a TLS or SASL listener
therefore also needs \`moldau.cluster.certificates\`, or \`moldau.cluster.insecure=true\` in a trusted network.

\`moldau up\` runs in a shell where \`KAFKA_…\` may configure an application. It ignores invalid values and the keys that clients have too, such as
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

## Subscriptions to clients' metrics

${resourceTable(clientMetricsConfigDefinitions)}
`;
}
