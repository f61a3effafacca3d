import { isServiceLink, JAAS_FILE_PROPERTY, javaOptions, nearestName } from "@moldau/base";
import { isBitnamiVariable } from "./bitnami-image";
import { brokerConfigDefinitions, brokerDefinitionOf, judgementOf } from "@moldau/config-keys";
import { meantKey, resemblesOwnKey } from "../unknown-keys";
import { INITIAL_CONTROLLERS } from "./image-quorum";
import { isSecretsVariable } from "./image-secrets";
import type { Environment, Setting } from "./setting";

export type { Environment, Setting };

export interface EnvironmentSettings {
  /** The later one takes precedence. */
  readonly settings: readonly (Setting & { readonly variable: string })[];
  /** The id for a cluster that does not exist yet, which images give to kafka-storage format. */
  readonly newClusterId: string | undefined;
  /** What to tell the user about variables that have no effect. */
  readonly notes: readonly string[];
}

const OWN = "MOLDAU_";
/** Variables of the `moldau` command itself, which may be set in the shell that starts a cluster. */
const COMMAND_VARIABLES: ReadonlySet<string> = new Set([
  "MOLDAU_ADMIN",
  "MOLDAU_ADMIN_CERTIFICATES",
  "MOLDAU_BOOTSTRAP",
  "MOLDAU_CONNECT",
  "MOLDAU_DEBUG",
  "MOLDAU_LISTEN_HOST",
  "MOLDAU_PROFILE",
  "MOLDAU_REST",
  "MOLDAU_SCHEMA_REGISTRY",
  "MOLDAU_SQL_SERVER",
  "MOLDAU_TEST_CLUSTER",
  "MOLDAU_STATUS_DIR",
  "MOLDAU_WAIT_FOR_CLUSTER",
]);

const KAFKA = "KAFKA_";
const BITNAMI = "KAFKA_CFG_";
/** What the images of Kafka say about themselves. These variables are no settings. */
const aboutImages = /^KAFKA_(VERSION|HOME|(BASE|CONF|MOUNTED_CONF|VOLUME|DATA)_DIR|CONF_FILE|DAEMON_\w+|ENABLE_KRAFT)$/;
/** The variables that configure Java, its logging, and the images' start scripts. */
const javaVariables =
  /^KAFKA_((HEAP|JMX|LOG4J|JVM_PERFORMANCE|GC_LOG)_OPTS|OPTS|(LOG4J|TOOLS_LOG4J|JMX|DEBUG)_\w+|CLASSPATH)$/;
/** The system properties in KAFKA_OPTS that take effect. */
const readProperties = [JAAS_FILE_PROPERTY, "org.apache.kafka.sasl.oauthbearer.allowed.urls"];
const clusterIds = ["CLUSTER_ID", "KAFKA_CLUSTER_ID", "KAFKA_KRAFT_CLUSTER_ID", "KAFKA_CFG_CLUSTER_ID"];

/**
 * Reads the settings in the environment: `MOLDAU_…`, and the variables of the usual images of Kafka. `MOLDAU_…` takes precedence
 * over `KAFKA_CFG_…` (bitnami), and that over `KAFKA_…` (apache/kafka, confluentinc/cp-kafka). `CLUSTER_ID` is a common name, so it
 * counts only with other variables of an image, or with a file that is mounted for one.
 */
export function settingsOfEnvironment(env: Environment, hasMountedFile = false): EnvironmentSettings {
  const variables = Object.entries(env).filter(
    (entry): entry is [string, string] => entry[1] !== undefined && !isServiceLink(entry[0], entry[1]),
  );
  const notes: string[] = [];
  const settings: (Setting & { variable: string })[] = [];
  const forJava: string[] = [];
  const unknownVariables: string[] = [];
  for (const [variable, value] of variables) {
    if (!variable.startsWith(KAFKA) || aboutImages.test(variable) || clusterIds.includes(variable)) continue;
    if (isSecretsVariable(variable) || isBitnamiVariable(variable) || variable === INITIAL_CONTROLLERS) continue;
    // `moldau server` and `moldau up` read these themselves.
    if (/^KAFKA_CREATE_TOPICS(_SEPARATOR)?$/.test(variable)) continue;
    if (variable === "KAFKA_OPTS") {
      const options = javaOptions(value);
      const others = options.filter((option) => !readProperties.some((name) => option.startsWith(`-D${name}=`)));
      // The note names the options without their values, which may be passwords.
      const names = others.map((option) => option.replace(/=.*/s, "")).join(" ");
      if (others.length > 0) forJava.push(others.length === options.length ? variable : `${names} in ${variable}`);
      continue;
    }
    if (javaVariables.test(variable)) {
      forJava.push(variable);
      continue;
    }
    const key = variable.startsWith(BITNAMI) ? keyOfBitnami(variable) : keyOfImage(variable);
    if (variable.startsWith(BITNAMI) && value === "") continue;
    if (isKeyOfKafka(key) || meantKey(key) || nearestName(key, brokerConfigDefinitions.keys())) {
      settings.push({ key, value, variable, where: `environment ${variable}` });
    } else unknownVariables.push(variable);
  }
  settings.sort((a, b) => Number(a.variable.startsWith(BITNAMI)) - Number(b.variable.startsWith(BITNAMI)));
  if (forJava.length > 0)
    notes.push(
      `${forJava.join(", ")}: no effect, Moldau does not run on Java; configure logging with moldau.log.level`,
    );
  if (unknownVariables.length > 0) notes.push(`${unknownVariables.join(", ")}: no effect, Kafka has no such keys`);

  const isImage = settings.length > 0 || hasMountedFile;
  const id = variables.find(([variable, value]) => isImage && clusterIds.includes(variable) && value.trim() !== "");
  // A UUID in base64 may come with padding, which is removed.
  const newClusterId = id?.[1].trim().replace(/(?<=^[\w-]{22})==$/, "");

  for (const [variable, value] of variables) {
    if (!variable.startsWith(OWN) || COMMAND_VARIABLES.has(variable)) continue;
    settings.push({ key: keyOfOwn(variable), value, variable, where: `environment ${variable}` });
  }
  return { settings, notes, newClusterId };
}

/** The environment for a child process that gets all of its settings in a file. Variables would take precedence over that file. */
export function withoutSettings(env: Environment): Environment {
  const isSetting = (variable: string): boolean =>
    variable.startsWith(OWN)
      ? !COMMAND_VARIABLES.has(variable) && brokerDefinitionOf(keyOfOwn(variable)) !== undefined
      : variable.startsWith(KAFKA) && variable !== "KAFKA_OPTS";
  return Object.fromEntries(Object.entries(env).filter(([variable]) => !isSetting(variable)));
}

/** `_` is a dot, `__` an underscore, `___` a hyphen. Source: KafkaDockerWrapper, and Confluent's `ub`. */
function keyOfImage(variable: string): string {
  return keyFromUnderscores(variable.slice(KAFKA.length));
}

function keyFromUnderscores(name: string): string {
  const signs = ["", ".", "_", "-"];
  return name.toLowerCase().replace(/_{1,3}/g, (run) => signs[run.length]!);
}

function keyOfBitnami(variable: string): string {
  const key = variable.slice(BITNAMI.length).toLowerCase().replaceAll("_", ".");
  // Bitnami turns every underscore into a dot, so the listener names SASL_SSL and SASL_PLAINTEXT get their underscore back.
  return key.replace(/^listener\.name\.sasl\.(ssl|plaintext)\.(?=.*\b(?:ssl|sasl)\.)/, "listener.name.sasl_$1.");
}

function keyOfOwn(variable: string): string {
  const key = keyFromUnderscores(variable.slice(OWN.length));
  if (brokerConfigDefinitions.has(key)) return key;
  if (brokerConfigDefinitions.has(`moldau.${key}`)) return `moldau.${key}`;
  return !isKeyOfKafka(key) && meantKey(key) === undefined && resemblesOwnKey(key) ? `moldau.${key}` : key;
}

function isKeyOfKafka(key: string): boolean {
  const hasOwnName = /^(listener\.name|config\.providers)\./.test(key);
  return brokerConfigDefinitions.has(key) || hasOwnName || judgementOf(key, "") !== undefined;
}
