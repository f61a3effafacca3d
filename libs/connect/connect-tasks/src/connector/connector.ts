// Builds what a connector's configuration describes: its plug-in, transforms, converters and clients. Validation and tasks
// share this code, so that they cannot disagree. Errors and warnings are collected in `Findings`, by key.
//
// A capture is a change capture source with `capture=true`, which keeps one compacted topic equal to each table.
import { isHiddenFromPattern, JavaPattern } from "@moldau/base";
import { type Admin, createAdmin } from "@moldau/client";
import { ConfigError } from "@moldau/connect";
import type { ConfigDefinition, ConfigOf, Context, Properties } from "@moldau/connect";
import type { SinkConnector, SourceConnector } from "@moldau/connect";
import { asCapture, isCapture, rejectedByCapture, replacedByCapture } from "@moldau/extensions";
import { type CommonConfig, commonDefinition, connectorKeys, sinkKeys, sourceKeys } from "../keys/common-keys";
import { parseSection } from "../keys/sections";
import { readTopicGroups, type TopicGroup } from "../source/topic-groups";
import type { Scope } from "../thread/scope";
import { type Clients, resolveClients } from "./clients";
import { Findings } from "./findings";
import { type CodecOptions, createRecordCodec, type RecordCodec } from "./record-codec";
import { createTransformChain, type TransformChain } from "./transform-chain";

export type ConnectorPlugin = SourceConnector | SinkConnector;

export interface Connector<P extends ConnectorPlugin = ConnectorPlugin> extends TransformChain {
  readonly name: string;
  readonly plugin: P;
  readonly context: Context<ConfigOf<ConfigDefinition>>;
  readonly common: CommonConfig;
  readonly codec: RecordCodec;
  readonly clients: Clients;
  /** It has the connector's credentials, and connects on first use. */
  readonly admin: Admin;
  readonly topicGroups: readonly TopicGroup[];
  readonly scope: Scope;
  readonly isCapture: boolean;
}

export interface Assembly {
  readonly findings: Findings;
  readonly plugin?: ConnectorPlugin | undefined;
  /** Absent if there are errors. */
  readonly connector?: Connector;
}

const SECTIONS = /^(?:transforms|predicates|(?:key|value|header)\.converter|(?:producer|consumer|admin)\.override)\./;
const IGNORED_KEYS = ["tasks.max.enforce", "config.action.reload", "connector.plugin.version"];
const INCOMPATIBLE_SCHEMAS = "incompatible.schema.handling.mode";

export function isSource(connector: Connector): connector is Connector<SourceConnector> {
  return connector.plugin.kind === "source";
}

/** @throws ConfigError with all problems */
export async function openConnector(properties: Properties, scope: Scope): Promise<Connector> {
  const { connector, findings } = await assemble(properties, scope);
  if (connector === undefined) throw findings.toError();
  return connector;
}

/** Validates the configuration as far as possible, and builds the connector if it has no errors. */
export async function assemble(given: Properties, scope: Scope): Promise<Assembly> {
  const { worker, log, signal } = scope;
  const findings = new Findings();
  const className = given["connector.class"]?.trim();
  const find = async () => (await worker.catalog).find(className!, ["source", "sink"]) as ConnectorPlugin;
  const plugin = className ? await findings.attempt({ key: "connector.class" }, find) : undefined;
  // A custom connector may have its own key `capture`, so the plug-in must also have `release`, as those for change capture do.
  const capturesTables = plugin?.kind === "source" && plugin.release !== undefined && isCapture(given);
  if (capturesTables) checkCapture(given, findings);
  const properties = capturesTables ? asCapture(given) : given;
  const definition = commonDefinition(plugin?.kind);
  findings.parse({ config: definition }, properties, { isForeign: () => true });
  if (plugin === undefined) return { findings };

  const isTopicCreationKey = (key: string) => plugin.kind === "source" && key.startsWith("topic.creation.");
  // The runtime reads these keys, so they are not reported as unknown keys of the plug-in.
  const isForeign = (key: string) => Object.hasOwn(definition, key) || SECTIONS.test(key) || isTopicCreationKey(key);
  const ignoredKeys = [...(plugin.ignoredKeys ?? []), ...IGNORED_KEYS];
  const config = findings.parse({ ...plugin, ignoredKeys }, properties, { isForeign });
  const known = Object.fromEntries(Object.entries(properties).filter(([key]) => Object.hasOwn(definition, key)));
  const parsed = parseSection({ config: { ...connectorKeys, ...sourceKeys, ...sinkKeys } }, known, "");
  // The remaining checks need the common keys, and an invalid key has no value.
  if (parsed.errors.some(({ key }) => key !== "name")) return { findings, plugin };
  const common = parsed.config;

  const chain = await createTransformChain(common, properties, scope, findings);
  const incompatibleSchemas = config?.[INCOMPATIBLE_SCHEMAS] as CodecOptions["incompatibleSchemas"];
  const codec = await createRecordCodec(properties, scope, findings, { incompatibleSchemas });
  const clients = await resolveClients(properties, worker, findings);
  const topicGroups =
    plugin.kind === "source" ? readTopicGroups(common["topic.creation.groups"], properties, findings) : [];
  checkDeadLetters(common, findings);
  if (plugin.kind === "source") checkBoundary(common, scope, findings);
  if (incompatibleSchemas && properties[INCOMPATIBLE_SCHEMAS] === undefined && codec) warnOfMigrations(codec, findings);
  await findings.attempt({ key: "connector.class" }, () =>
    plugin.kind === "sink" ? checkInput(plugin, common) : config && checkExactlyOnce(plugin, config, common, scope),
  );
  if (plugin.kind === "source" && clients) checkInterval(common, clients, scope, findings);
  if (findings.errors.length > 0 || !config || !codec || !clients) return { findings, plugin };

  const { name } = common;
  const context = { connectorName: name, config, properties, signal, log, access: worker.access };
  const admin = scope.own(createAdmin(clients.admin));
  const connector = {
    name,
    plugin,
    context,
    common,
    ...chain,
    codec,
    clients,
    admin,
    topicGroups,
    scope,
    isCapture: capturesTables,
  };
  return { findings, plugin, connector };
}

function checkCapture(given: Properties, findings: Findings): void {
  for (const key of [...replacedByCapture(given), ...rejectedByCapture(given)]) {
    const message = `With this value of ${key}, a topic would not equal its table. Remove the key, or set capture to false.`;
    findings.errors.push({ key, message });
  }
  for (const key of Object.keys(given).filter((each) => /^topic\.creation\..+\.delete\.retention\.ms$/.test(each))) {
    const message = `A sink that is behind for longer than ${key} misses deletes, and keeps those rows. After such a delay, run moldau connect verify --sink.`;
    findings.warnings.push({ key, message });
  }
}

function checkDeadLetters(common: CommonConfig, findings: Findings): void {
  const key = "errors.deadletterqueue.topic.name";
  if (common[key] === "" || common["errors.tolerance"] === "all") return;
  findings.warnings.push({ key, message: `${key} receives no records unless errors.tolerance is all.` });
}

function checkBoundary(common: CommonConfig, scope: Scope, { unused }: Findings): void {
  const [key, intervalKey] = ["transaction.boundary", "transaction.boundary.interval.ms"] as const;
  if (common[key] !== "poll" && !scope.isExactlyOnce) {
    const message = `${key} has no effect without exactly-once delivery. Remove it, or set the workers' exactly.once.source.support=enabled.`;
    unused.push({ key, message });
  }
  if (common[intervalKey] !== undefined && common[key] !== "interval")
    unused.push({ key: intervalKey, message: `${intervalKey} has no effect. Remove it, or set ${key}=interval.` });
}

function warnOfMigrations({ steps }: RecordCodec, findings: Findings): void {
  if (!steps.value.config?.["auto.register.schemas"]) return;
  const message =
    "A migration that the registry finds incompatible, such as SET NOT NULL, stops the capture of all tables. " +
    `Set ${INCOMPATIBLE_SCHEMAS} to relax to turn off that subject's check instead, or to fail to keep it.`;
  findings.warnings.push({ key: INCOMPATIBLE_SCHEMAS, message });
}

export function readsTopic({ topics, "topics.regex": pattern }: CommonConfig, topic: string): boolean {
  if (pattern === "") return topics.includes(topic);
  return new JavaPattern(pattern).matches(topic) && !isHiddenFromPattern(pattern, topic);
}

function checkInput({ openFeed }: SinkConnector, common: CommonConfig): void {
  if (openFeed === undefined) return checkTopics(common);
  const keys = ["topics", "topics.regex", "transforms", "errors.deadletterqueue.topic.name"] as const;
  const key = keys.find((each) => common[each].length > 0);
  if (key) throw new ConfigError(`This connector fetches its own input, so it cannot have ${key}.`, { key });
}

/** Validates the topics of a sink. The first two messages are Kafka's. */
function checkTopics(common: CommonConfig): void {
  const hasList = common.topics.length > 0;
  const hasPattern = common["topics.regex"] !== "";
  if (hasList === hasPattern) {
    const message = hasList
      ? "topics and topics.regex are mutually exclusive options, but both are set."
      : "Must configure one of topics or topics.regex";
    throw new ConfigError(message, { key: "topics" });
  }
  const deadLetters = common["errors.deadletterqueue.topic.name"];
  if (deadLetters !== "" && readsTopic(common, deadLetters)) {
    throw new ConfigError(`The connector would read its own dead-letter topic ${deadLetters}. Choose another name.`, {
      key: hasList ? "topics" : "topics.regex",
    });
  }
}

function checkExactlyOnce(
  source: SourceConnector,
  config: ConfigOf<ConfigDefinition>,
  common: CommonConfig,
  scope: Scope,
): void {
  if (common["transaction.boundary"] === "connector" && !source.definesTransactions) {
    throw new ConfigError(
      "This connector does not define transactions. Set transaction.boundary to poll or interval.",
      {
        key: "transaction.boundary",
      },
    );
  }
  if (common["exactly.once.support"] !== "required") return;
  const key = "exactly.once.support";
  if (!scope.isExactlyOnce) {
    throw new ConfigError("Exactly-once delivery needs exactly.once.source.support=enabled on all workers.", { key });
  }
  if (!source.exactlyOnce?.(config)) {
    throw new ConfigError("This connector cannot deliver exactly once with this configuration.", { key });
  }
}

/** Rejects a commit interval that is not shorter than the transaction timeout, because Kafka would abort every transaction. */
function checkInterval(
  common: CommonConfig,
  { transactionTimeoutMs }: Clients,
  scope: Scope,
  findings: Findings,
): void {
  if (
    !scope.isExactlyOnce ||
    common["transaction.boundary"] !== "interval" ||
    boundaryIntervalMs(common, scope) < transactionTimeoutMs
  )
    return;
  const key = "transaction.boundary.interval.ms";
  findings.errors.push({
    key,
    message: `${key} must be less than producer.override.transaction.timeout.ms, which is ${transactionTimeoutMs}.`,
  });
}

export function boundaryIntervalMs(common: CommonConfig, { worker }: Scope): number {
  return common["transaction.boundary.interval.ms"] ?? worker.config["offset.flush.interval.ms"];
}
