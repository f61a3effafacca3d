// The form of each kind. The published JSON Schema is generated from these definitions.
import {
  type Static,
  strictObject,
  stringEnum,
  stringMap,
  type TProperties,
  type TSchema,
  Type,
} from "@moldau/validation";

export const STRIMZI_API = "kafka.strimzi.io/v1";
export const MOLDAU_API = "moldau/v1";
const STRIMZI_APIS = ["", "beta2", "beta1", "alpha1"].map((suffix) => STRIMZI_API + suffix);

export const QUOTA_KEYS = {
  producerByteRate: "producer_byte_rate",
  consumerByteRate: "consumer_byte_rate",
  requestPercentage: "request_percentage",
  controllerMutationRate: "controller_mutation_rate",
  connectionCreationRate: "connection_creation_rate",
} as const;

const optional = <T extends TSchema>(schema: T, description?: string) => Type.Optional<T>({ ...schema, description });
const text = Type.String({ minLength: 1, expected: "text; put a number in quotes" });
const plainName = Type.String({ pattern: "^[\\w.-]+$", expected: "a name of letters, digits, '.', '_' and '-'" });
const flag = Type.Boolean({ expected: "true or false" });
const integer = (minimum: number, maximum = 2 ** 31 - 1) =>
  Type.Integer({ minimum, maximum, expected: "a whole number" });
const anyObject = stringMap(Type.Unknown());
const ignored = optional(Type.Unknown(), "Only Strimzi's operator uses this field.");

type Scalar = string | number | boolean;
const SCALARS = ["string", "number", "boolean"];
const config = stringMap(
  Type.Unsafe<Scalar | Scalar[]>({
    type: [...SCALARS, "array"],
    items: { type: SCALARS },
    expected: 'text, a number, a boolean or a list; write "" for an empty value',
  }),
);
export type Config = Static<typeof config>;

const operation = stringEnum([
  "All",
  "Read",
  "Write",
  "Create",
  "Delete",
  "Alter",
  "Describe",
  "ClusterAction",
  "AlterConfigs",
  "DescribeConfigs",
  "IdempotentWrite",
  "CreateTokens",
  "DescribeTokens",
  "TwoPhaseCommit",
]);
const acls = Type.Array(
  strictObject({
    resource: strictObject({
      type: stringEnum(["topic", "group", "cluster", "transactionalId", "delegationToken", "user"]),
      name: optional(text),
      patternType: optional(stringEnum(["literal", "prefix"]), "Default: literal."),
    }),
    operations: optional(Type.Array(operation, { minItems: 1 })),
    operation: optional(operation, "The older form of operations."),
    host: optional(text, "Default: *."),
    type: optional(stringEnum(["allow", "deny"]), "Default: allow."),
  }),
);
export type AclRule = Static<typeof acls>[number];

const rate = optional(Type.Number({ minimum: 0 }));
const rates = { producerByteRate: rate, consumerByteRate: rate, requestPercentage: rate, controllerMutationRate: rate };
const entityPart = optional(Type.String(), "A name, or <default>.");

const valueFrom = strictObject(
  {
    secretKeyRef: optional(
      strictObject({ name: text, key: text, optional: ignored }),
      "A Secret among the files, or NAME/KEY in the folder of --secrets.",
    ),
    env: optional(text, "An environment variable."),
    file: optional(text, "A file, relative to this one."),
  },
  { minProperties: 1, maxProperties: 1 },
);
export type SecretReference = Static<typeof valueFrom>;

const topicShape = {
  partitions: optional(integer(1), "Default for a new topic: the cluster's num.partitions."),
  replicas: optional(integer(1, 32767), "Default for a new topic: the cluster's default.replication.factor."),
  config: optional(config, "Topic configuration keys."),
};

const limit = (description: string, minimum = 0) => optional(integer(minimum, Number.MAX_SAFE_INTEGER), description);
const bounds = <T extends TSchema>(bound: T) => ({ min: optional(bound), max: optional(bound) });
const countRange = strictObject(bounds(integer(1)), { minProperties: 1 });
const configRule = strictObject(
  {
    ...bounds(Type.Number()),
    values: optional(Type.Array(Type.Unsafe<Scalar>({ type: SCALARS }), { minItems: 1 }), "The allowed values."),
  },
  { minProperties: 1, expected: "a rule: min and max, or values" },
);

/** The rest of Kubernetes' ObjectMeta. Allowing any field would hide a `spec` that is indented too far. */
const objectMeta = Object.fromEntries(
  [
    "uid",
    "resourceVersion",
    "generation",
    "generateName",
    "selfLink",
    "clusterName",
    "creationTimestamp",
    "deletionTimestamp",
    "deletionGracePeriodSeconds",
    "finalizers",
    "ownerReferences",
    "managedFields",
  ].map((name) => [name, optional(Type.Unknown())]),
);

function kind<Spec extends TProperties>(versions: readonly string[], spec: Spec) {
  return strictObject({
    $schema: optional(text),
    apiVersion: stringEnum(versions),
    kind: text,
    metadata: strictObject({
      name: text,
      namespace: optional(text),
      labels: optional(anyObject),
      annotations: optional(anyObject),
      ...objectMeta,
    }),
    spec: strictObject(spec),
    status: ignored,
  });
}

export const KINDS = {
  KafkaTenant: kind([MOLDAU_API], {
    prefix: optional(text, "Default: the name and a dot. It cannot change."),
    limits: optional(
      strictObject({
        partitions: limit("The partitions of all of its topics."),
        connections: limit("The connections of all of its users."),
        produceRate: limit("Bytes per second.", 1),
        consumeRate: limit("Bytes per second.", 1),
        storedBytes: limit("The bytes of all replicas on the brokers' disks."),
        groups: limit("Groups of all types."),
        transactionalIds: limit("Transactional ids that have not expired."),
        users: limit("Its administrators cannot create more."),
        acls: limit("Its administrators cannot create more."),
        requestPercentage: limit("The gateways' processing time, in percent of one thread.", 1),
        mutationRate: limit("Created and deleted partitions per second.", 1),
      }),
    ),
    users: optional(
      Type.Array(strictObject({ name: text, admin: optional(flag, "Whether it administers the tenant.") })),
      "Users whose names begin with the prefix belong to the tenant without being listed.",
    ),
    adoptUsers: optional(
      flag,
      "Confirms that existing users whose names begin with the prefix become the tenant's, and that listed users lose their permissions outside it.",
    ),
  }),
  KafkaPolicy: kind([MOLDAU_API], {
    prefix: optional(text, "Without prefix and tenant, the policy applies to all topics."),
    tenant: optional(text),
    except: optional(Type.Array(text), "Topics that it does not apply to, with * for any text."),
    warnOnly: optional(flag),
    namePattern: optional(text, "A regular expression (RE2) that the whole name must match."),
    partitions: optional(countRange),
    replicas: optional(countRange),
    config: optional(stringMap(configRule), "Rules by topic key."),
  }),
  KafkaTopic: kind([...STRIMZI_APIS, MOLDAU_API], {
    topicName: optional(text, "Default: metadata.name."),
    ...topicShape,
  }),
  KafkaTopicOffer: kind([MOLDAU_API], {
    owner: optional(plainName, "The topic's tenant. Default: that of the user who applies it, if any."),
    topic: optional(plainName, "Its name in that tenant. Default: metadata.name."),
    readers: Type.Array(plainName, { minItems: 1, description: "The tenants that may read it." }),
  }),
  KafkaTopicAlias: kind([MOLDAU_API], {
    tenant: optional(plainName, "The tenant that reads the topic. Default: that of the user who applies it."),
    owner: optional(plainName, "The topic's tenant. Without it, the topic belongs to no tenant."),
    topic: plainName,
    withoutOffer: optional(flag, "Lets the cluster's administrators create it while the topic is not offered."),
  }),
  KafkaQueue: kind([MOLDAU_API], {
    ...topicShape,
    attempts: optional(integer(1), "Attempts of a job. Default: 5."),
    backoffMs: optional(integer(0), "The pause before the second attempt. Default: 1000."),
    orderByKey: optional(flag, "Runs a job only when the earlier jobs with its key are finished."),
  }),
  KafkaGroup: kind([MOLDAU_API], { config }),
  KafkaUser: kind([...STRIMZI_APIS, MOLDAU_API], {
    authentication: optional(
      strictObject({
        type: stringEnum(["scram-sha-512", "scram-sha-256", "tls", "tls-external"]),
        password: optional(
          strictObject({ valueFrom }, { expected: "a reference: valueFrom with secretKeyRef, env or file" }),
          "Without it, a new user gets a generated password.",
        ),
        validityDays: ignored,
        renewalDays: ignored,
      }),
    ),
    authorization: optional(strictObject({ type: stringEnum(["simple"]), acls: optional(acls) })),
    quotas: optional(strictObject(rates)),
    template: ignored,
  }),
  KafkaQuota: kind([MOLDAU_API], {
    user: entityPart,
    clientId: entityPart,
    ip: entityPart,
    quotas: strictObject({ ...rates, connectionCreationRate: rate }),
  }),
  KafkaAcl: kind([MOLDAU_API], {
    principal: Type.String({ pattern: "^[^:]+:", description: "Such as User:alice." }),
    acls,
  }),
  KafkaSchema: kind([MOLDAU_API], {
    subject: optional(text, "Default: metadata.name."),
    type: optional(stringEnum(["AVRO", "JSON", "PROTOBUF"]), "Default: PROTOBUF for a .proto file, else AVRO."),
    schema: optional(Type.String({ expected: "text; begin it with schema: |" }), "The schema's text."),
    file: optional(text, "A file with the schema, relative to this one."),
    compatibility: optional(
      stringEnum(["NONE", ...["BACKWARD", "FORWARD", "FULL"].flatMap((level) => [level, `${level}_TRANSITIVE`])]),
    ),
    references: optional(
      Type.Array(
        strictObject({
          name: text,
          subject: text,
          version: optional(integer(1), "Default: the declared version, else the latest."),
        }),
      ),
    ),
    metadata: optional(anyObject),
    ruleSet: optional(anyObject),
  }),
  KafkaSql: kind([MOLDAU_API], { sql: Type.String({ description: "Statements, as in a .sql file." }) }),
  KafkaConnector: kind([...STRIMZI_APIS, MOLDAU_API], {
    class: text,
    tasksMax: optional(integer(1)),
    version: optional(text, "The version of the plug-in."),
    config: optional(config),
    state: optional(stringEnum(["running", "paused", "stopped"]), "Without it, a connector keeps its state."),
    pause: optional(flag, "The older form of state."),
    autoRestart: ignored,
    listOffsets: ignored,
    alterOffsets: ignored,
  }),
  KafkaCapture: kind([MOLDAU_API], {
    source: Type.String({ description: "postgresql://USER@HOST:PORT/DATABASE, or the same with mysql or mariadb." }),
    password: optional(text, "A reference such as ${env:NAME}, which the worker resolves."),
    tables: optional(Type.Array(text), "The default is all tables."),
    format: optional(stringEnum(["avro", "json"]), "The default is avro if the worker has a schema registry."),
    config: optional(config, "Further keys of the connector."),
    state: optional(stringEnum(["running", "paused", "stopped"]), "Without it, a capture keeps its state."),
  }),
};

/**
 * The kinds that the operator has custom resources for. Tenants, policies and offers reach beyond a namespace, and are not among
 * them. In Kubernetes, a capture is a `KafkaConnector`.
 */
export const RESOURCE_KINDS: readonly string[] = Object.keys(KINDS).filter(
  (name) => !["KafkaTenant", "KafkaPolicy", "KafkaTopicOffer", "KafkaTopicAlias", "KafkaCapture"].includes(name),
);
export type Kind = keyof typeof KINDS;
export type Manifest<K extends Kind> = Static<(typeof KINDS)[K]>;

/** The JSON Schema of a document, for editors. */
export function resourceSchema(): string {
  const allOf = Object.entries(KINDS).map(([name, schema]) => ({
    if: { properties: { kind: { not: { const: name } } } },
    else: {
      ...schema,
      required: schema.required.filter((field) => field !== "spec" || schema.properties.spec.required),
    },
  }));
  const schema = {
    $schema: "http://json-schema.org/draft-07/schema#",
    title: "A resource for moldau apply",
    type: "object",
    required: ["kind"],
    properties: { kind: { enum: Object.keys(KINDS) } },
    allOf,
  };
  return `${JSON.stringify(schema, (key, value: unknown) => (key === "expected" ? undefined : value), 2)}\n`;
}
