// Expands a validated document into the resources that it declares. For example, a KafkaUser becomes a credential, a quota and
// ACLs. A resource's `fields` are compared with the cluster, its `initial` values are only used when it is written, and `at` is
// its place in the file, for error messages.
import { isCaptureName, parseDatabaseUrl, parsePolicyRule, sourceKeys } from "@moldau/admin-kit";
import { readCleanupPolicy, topicNameProblem } from "@moldau/base";
import {
  asCapture,
  convertersOf,
  isServiceTopic,
  offerText,
  ownedTopicText,
  QUEUE_TOPIC_CONFIGS,
  DEDUPLICATION_KEY,
  TIMESTAMP_TYPE_KEY,
} from "@moldau/extensions";
import type { Acl, QuotaEntity } from "@moldau/client";
import { aclName, aliasName, entityName, memberName } from "../planner/names";
import { policyFields } from "../planner/policy-fields";
import { type Fields, fieldsFrom, type Place, placeText, type Resource, STATE } from "../planner/resource";
import { errorAt, type Warn } from "../problems";
import type { Document } from "./documents";
import { type AclRule, type Config, type Kind, type Manifest, QUOTA_KEYS } from "./kinds";
import { readBeside, type Secrets } from "./secrets";

/** SQL, which only its server can parse. `at` is its first line. */
export interface Script {
  readonly text: string;
  readonly at: Place;
  readonly document?: string;
  readonly isUnmanaged?: boolean;
}

interface Context {
  readonly secrets: Pick<Secrets, "passwordOf">;
  readonly issuesCertificates?: boolean;
  readonly warn: Warn;
}

type Expanders = { [K in Kind]: (document: Document<Manifest<K>>, context: Context) => (Resource | Script)[] };

const expanders: Expanders = {
  KafkaTenant({ value: { metadata, spec }, at }) {
    const { name } = metadata;
    const { prefix = `${name}.`, limits, users = [], adoptUsers } = spec;
    const initial = fieldsFrom({ adoptUsers });
    const members = users.map((user, index): Resource => ({
      type: "member",
      name: memberName({ tenant: name, principal: `User:${user.name}` }),
      fields: fieldsFrom({ admin: user.admin ?? false }),
      initial,
      at: at("spec", "users", index),
    }));
    const fields = fieldsFrom({ prefix, ...limits });
    return [{ type: "tenant", name, fields, initial, at: at() }, ...members];
  },

  KafkaPolicy({ value: { metadata, spec }, at }) {
    const rules = Object.entries(spec.config ?? {}).map(([key, { values, ...range }]) => {
      if (values && Object.keys(range).length > 0)
        throw errorAt(at("spec", "config", key), "a rule has either min and max, or values");
      return [key, values ? parsePolicyRule(values.join()) : range] as const;
    });
    const fields = policyFields({ ...spec, replicationFactor: spec.replicas, configs: Object.fromEntries(rules) });
    return [{ type: "policy", name: metadata.name, fields, at: at() }];
  },

  KafkaTopic: (document) => [topicOf(document.value.spec.topicName ?? document.value.metadata.name, document)],

  KafkaTopicOffer({ value: { metadata, spec }, at }) {
    const { owner, topic = metadata.name, readers } = spec;
    return readers.map((reader, index) => ({
      type: "offer",
      name: offerText({ owner, topic, reader }),
      fields: {},
      at: at("spec", "readers", index),
    }));
  },

  KafkaTopicAlias({ value: { metadata, spec }, at }) {
    const name = aliasName({ reader: spec.tenant, name: metadata.name });
    const initial = fieldsFrom({ withoutOffer: spec.withoutOffer });
    return [{ type: "alias", name, fields: { topic: ownedTopicText(spec) }, initial, at: at() }];
  },

  KafkaQueue(document) {
    const {
      value: { metadata, spec },
      at,
    } = document;
    const { attempts, backoffMs, orderByKey, replicas } = spec;
    const topic = topicOf(metadata.name, document);
    if (readCleanupPolicy(topic.fields["cleanup.policy"]).compacts) {
      throw errorAt(
        at("spec", "config", "cleanup.policy"),
        "compaction deletes the jobs of a queue; remove cleanup.policy",
      );
    }
    const fields = fieldsFrom({ attempts, backoffMs, orderByKey });
    return [
      // The queue turns on deduplication in a new topic, if the cluster has it.
      { ...topic, implied: QUEUE_TOPIC_CONFIGS, sharedKeys: [DEDUPLICATION_KEY, TIMESTAMP_TYPE_KEY] },
      { type: "queue", name: metadata.name, fields, initial: fieldsFrom({ replicas }), at: at() },
    ];
  },

  KafkaGroup({ value: { metadata, spec }, at }) {
    const fields = brokerValues(spec.config);
    return Object.keys(fields).length === 0
      ? []
      : [{ type: "group", name: metadata.name, fields, at: at(), lines: linesOf(fields, at) }];
  },

  KafkaUser({ value: { metadata, spec }, at }, { secrets, warn, issuesCertificates }) {
    const { type = "", password } = spec.authentication ?? {};
    const user = type.startsWith("tls") ? `CN=${metadata.name}` : metadata.name;
    const resources = [
      ...quotaOf({ user }, spec.quotas ?? {}, at("spec", "quotas")),
      ...aclsOf(`User:${user}`, spec.authorization?.acls ?? [], at.bind(null, "spec", "authorization", "acls")),
    ];
    const place = at("spec", "authentication", "password");
    if (type === "tls" && !issuesCertificates)
      warn(`${placeText(place)}: no certificate is issued; the client needs one with the subject ${user}`);
    if (!type.startsWith("scram")) {
      if (password) throw errorAt(place, `a user of the type ${type} has no password`);
      return resources;
    }
    const credential = secrets.passwordOf(metadata, password?.valueFrom, place);
    return [
      { type: "user", name: `${user} (${type.toUpperCase()})`, fields: {}, at: at(), ...credential },
      ...resources,
    ];
  },

  KafkaQuota({ value: { spec }, at }) {
    if (entityName(spec) === "") throw errorAt(at("spec"), "spec needs user, clientId or ip");
    return quotaOf(spec, spec.quotas, at("spec", "quotas"));
  },

  KafkaAcl: ({ value: { spec }, at }) => aclsOf(spec.principal, spec.acls, at.bind(null, "spec", "acls")),

  KafkaSchema({ value, at }) {
    const { subject = value.metadata.name, file, type, compatibility, references = [], metadata, ruleSet } = value.spec;
    if ((file === undefined) === (value.spec.schema === undefined))
      throw errorAt(at("spec"), "spec needs either schema or file");
    const schemaType = type ?? (/\.proto$/i.test(file ?? "") ? "PROTOBUF" : "AVRO");
    const text = value.spec.schema ?? readBeside(at("spec", "file"), file!);
    const schema = JSON.stringify({ schemaType, schema: text, references, metadata, ruleSet });
    const needs = references.map((reference) => reference.subject);
    return [
      {
        type: "schema",
        name: subject,
        fields: fieldsFrom({ compatibility, schema }),
        needs,
        at: at("spec", file ? "file" : "schema"),
      },
    ];
  },

  KafkaSql({ value: { spec }, at }) {
    const { file, line } = at("spec", "sql");
    // A block of text begins on the line after its key.
    return [{ text: spec.sql, at: { file, line: line + Number(spec.sql.includes("\n")) } }];
  },

  KafkaConnector({ value: { metadata, spec }, at }, { warn }) {
    for (const field of ["autoRestart", "listOffsets", "alterOffsets"] as const) {
      const reason =
        field === "autoRestart" ? "Moldau's workers restart failed tasks themselves" : "use moldau connect offsets";
      if (spec[field] !== undefined) warn(`${placeText(at("spec", field))}: ${field} has no effect; ${reason}`);
    }
    const { name, ...given } = textValues(spec.config);
    if ((name ?? metadata.name) !== metadata.name)
      warn(`${placeText(at("spec", "config", "name"))}: metadata.name replaces this name`);
    const config = {
      ...given,
      ...fieldsFrom({
        "connector.class": spec.class,
        "tasks.max": spec.tasksMax,
        "connector.plugin.version": spec.version,
      }),
    };
    const stateByPause = spec.pause ? "paused" : "running";
    const state = spec.state ?? (spec.pause === undefined ? undefined : stateByPause);
    return [{ ...connectorOf(metadata.name, config, state), at: at(), lines: linesOf(given, at) }];
  },

  KafkaCapture({ value: { metadata, spec }, at }) {
    const { name } = metadata;
    if (!isCaptureName(name))
      throw errorAt(at("metadata", "name"), "the name must have 1 to 50 letters, digits, hyphens and underscores");
    let keys: Fields;
    try {
      const source = parseDatabaseUrl(spec.source, "source", { MOLDAU_SOURCE_PASSWORD: spec.password });
      keys = asCapture(sourceKeys(source, { name, tables: spec.tables ?? [] }));
    } catch (error) {
      throw errorAt(at("spec", "source"), (error as Error).message);
    }
    const given = textValues(spec.config);
    const config = { ...keys, ...(spec.format && convertersOf(spec.format)), ...given };
    return [{ ...connectorOf(name, config, spec.state), at: at(), lines: linesOf(given, at) }];
  },
};

/** A worker may hide any value, so the whole configuration counts as the `secret`, whose hash shows whether it has changed. */
function connectorOf(name: string, config: Fields, state: string | undefined): Omit<Resource, "at"> {
  const secret = JSON.stringify(
    Object.keys(config)
      .sort()
      .map((key) => [key, config[key]]),
  );
  return { type: "connector", name, fields: fieldsFrom({ ...config, [STATE]: state }), secret };
}

export function expand<K extends Kind>(
  kind: K,
  document: Document<Manifest<K>>,
  context: Context,
): (Resource | Script)[] {
  return expanders[kind](document, context);
}

/** Kafka and the services create and configure these topics themselves. */
export const isInternalTopic = (name: string): boolean =>
  /^__(consumer_offsets|transaction_state|share_group_state|cluster_metadata|remote_log_metadata|moldau.*)$/.test(
    name,
  ) || isServiceTopic(name);

function topicOf(name: string, { value: { spec }, at }: Document<Manifest<"KafkaTopic" | "KafkaQueue">>): Resource {
  const problem = topicNameProblem(name);
  if (problem) throw errorAt("topicName" in spec ? at("spec", "topicName") : at("metadata", "name"), problem);
  const config = brokerValues(spec.config);
  const lines = linesOf(config, at);
  for (const key of ["partitions", "replicas"]) {
    if (key in config) throw errorAt(at("spec", "config", key), `${key} belongs in spec, not in spec.config`);
    lines[key] = at("spec", key).line;
  }
  const fields = fieldsFrom({ partitions: spec.partitions, replicas: spec.replicas, ...config });
  return { type: "topic", name, fields, at: at(), lines };
}

function quotaOf(entity: QuotaEntity, rates: Partial<Record<keyof typeof QUOTA_KEYS, number>>, at: Place): Resource[] {
  const entries = Object.entries(rates).map(
    ([name, rate]) => [QUOTA_KEYS[name as keyof typeof rates], String(rate)] as const,
  );
  return entries.length === 0
    ? []
    : [{ type: "quota", name: entityName(entity), fields: Object.fromEntries(entries), at }];
}

function aclsOf(principal: string, rules: readonly AclRule[], placeOf: Document["at"]): Resource[] {
  const kebab = (word: string) => word.replace(/(?<=.)[A-Z]/g, "-$&").toLowerCase();
  return rules.flatMap(({ resource, operation, operations, host = "*", type: permission = "allow" }, index) => {
    const at = placeOf(index);
    const isCluster = resource.type === "cluster";
    const hasExactlyOneForm = Boolean(operation) !== Boolean(operations);
    if (!hasExactlyOneForm) throw errorAt(at, "an ACL needs either operations or operation");
    if (!isCluster && !resource.name) throw errorAt(at, `the ${resource.type} needs a name; "*" matches all`);
    const common = {
      ...{ principal, host, permission },
      resourceType: kebab(resource.type),
      resourceName: isCluster ? "kafka-cluster" : resource.name,
      patternType: resource.patternType === "prefix" ? "prefixed" : "literal",
    };
    return (operations ?? [operation!]).map((each) => ({
      type: "acl",
      name: aclName({ ...common, operation: kebab(each) } as Acl),
      fields: {},
      at,
    }));
  });
}

function textValues(config: Config = {}, convert = (text: string) => text): Fields {
  return Object.fromEntries(Object.entries(config).map(([key, value]) => [key, convert(String(value))]));
}

/** Helm prints large numbers as 6.048e+08, and Kubernetes reads 604_800_000. Brokers accept neither. */
function brokerValues(config: Config | undefined): Fields {
  return textValues(config, (text) => {
    if (/^\d+(_\d{3})+$/.test(text)) return text.replaceAll("_", "");
    return /^-?[\d.]+(e\+?\d+|\.0)$/i.test(text) && Number.isSafeInteger(Number(text)) ? String(Number(text)) : text;
  });
}

function linesOf(config: Fields, at: Document["at"]): Record<string, number> {
  return Object.fromEntries(Object.keys(config).map((key) => [key, at("spec", "config", key).line]));
}
