// The requests that the sweep times for each HTTP service, in their order.
import { SeededRandom } from "@moldau/base";
import { EVENT_SCHEMA, eventOf } from "../http/events";
import type { Served } from "../http/services";
import { type Amounts, connectorConfig, evolvedSchema, times } from "./fill-cluster";

/** A method and a path, with the body and its content type. */
export type Step = string | readonly [request: string, body: unknown, type?: string];

interface Service {
  readonly url: keyof Served["urls"];
  /** A route that no other service has. The admin port has no router. */
  readonly telling?: string;
  steps(facts: { amounts: Amounts; clusterId: string }): Step[];
}

/** A GET request for each word. */
const gets = (prefix: string, paths: string) =>
  paths
    .trim()
    .split(/\s+/)
    .map((path) => `GET ${prefix}${path}`);

function eventsOf({ records }: Amounts) {
  const random = new SeededRandom(4);
  return times(records / 10, () => eventOf(random));
}

function consoleSteps({ amounts }: { amounts: Amounts }): Step[] {
  const post = (name: string, body: object): Step => [`POST /console/api/${name}`, body];
  const draft = (text: string) => ({ format: "text", text });
  const newSchema = { subject: "evolved", type: "AVRO", text: evolvedSchema(amounts.versions + 1), references: [] };
  const acl = {
    resourceType: "topic",
    patternType: "literal",
    resourceName: "wide",
    principal: "eve",
    host: "*",
    operation: "read",
    permission: "allow",
  };
  return [
    ...gets(
      "/console/api/",
      `session health pipeline load object-store nodes clients services balancer balancer-moves mirrors topics
      topics?sort=sizeBytes topic?topic=wide partitions?topic=wide skew?topic=wide hot-keys?topic=events&partition=0
      consumers?topic=events dependents?topic=events record?topic=events&partition=0&offset=9
      record-draft?topic=avro&partition=0&offset=9 replay-preview?topic=topic-1.dead-letters groups groups?q=topic-7
      group?group=wide offsets?group=wide members?group=wide jobs?group=reminders
      all-jobs-preview?group=reminders&state=delayed reset-preview?group=wide&to=latest configs?type=topic&name=wide
      config-keys?type=broker schedules quotas tenants offers users acls subjects subjects?q=avro schema?subject=evolved
      schema-example?subject=evolved schema-comparison?subject=evolved&before=1&after=${amounts.versions} compatibility traces
      sql-catalog queries connectors connector?name=connector-0 connector-plugins connector-keys?className=DatagenConnector`,
    ),
    post("search", { topic: "events", order: "newest", limit: 50, text: "no-such-order" }),
    post("tail", { topic: "wide", positions: [] }),
    post("download", { topic: "events" }),
    post("check-schema", newSchema),
    post("register-schema", { ...newSchema, subject: "from-console" }),
    post("set-compatibility", { subject: "from-console", level: "FULL" }),
    post("create-topic", { topic: "from-console", partitions: 1, configs: [] }),
    post("produce", { topic: "from-console", key: draft("a"), value: draft("b"), headers: [] }),
    post("add-partitions", { topic: "from-console", count: amounts.partitions }),
    post("empty-topic", { topic: "from-console" }),
    post("config", { type: "topic", name: "from-console", key: "retention.ms", value: "86400000" }),
    post("delete-topic", { topic: "from-console" }),
    post("replay", { topic: "topic-1.dead-letters" }),
    post("job", { group: "reminders", action: "run", topic: "reminders", partition: 0, offset: 7 }),
    post("all-jobs", { group: "reminders", action: "cancel", state: "delayed" }),
    post("queue", { group: "reminders", action: "pause" }),
    post("schedule", { topic: "topic-2", name: "schedule-1", action: "pause" }),
    post("quota", { entity: { user: "eve" }, key: "producer_byte_rate", value: "1000000" }),
    post("user", { user: "eve", mechanism: "SCRAM-SHA-256", password: "an example password", isNew: true }),
    post("add-acl", acl),
    post("remove-acl", { ...acl, principal: "User:eve" }),
    post("validate-connector", { config: { name: "from-console", ...connectorConfig } }),
    post("dry-run-connector", { config: { name: "from-console", ...connectorConfig } }),
    post("save-connector", { config: { name: "from-console", ...connectorConfig }, before: null }),
    post("control-connector", { name: "from-console", action: "delete" }),
    post("sql", { script: "SHOW STREAMS;", offsetReset: "earliest" }),
  ];
}

function registrySteps({ amounts }: { amounts: Amounts }): Step[] {
  const next = { schema: evolvedSchema(amounts.versions + 2) };
  return [
    ...gets(
      "/",
      `subjects schemas schemas?latestOnly=true schemas/types schemas/ids/1 schemas/ids/1/schema schemas/ids/1/subjects
      schemas/ids/1/versions subjects/evolved/versions subjects/evolved/versions/latest subjects/evolved/versions/1/schema
      subjects/evolved/versions/1/referencedby config mode contexts v1/metadata/id v1/metadata/version v1/metadata/deployment
      associations/subjects/evolved dek-registry/v1/keks livez readyz metrics moldau/traces`,
    ),
    ["POST /subjects/evolved", { schema: evolvedSchema(1) }],
    ["POST /compatibility/subjects/evolved/versions/latest", next],
    ["PUT /config", { compatibility: "BACKWARD" }],
    ["PUT /config/evolved", { compatibility: "FULL_TRANSITIVE" }],
    "GET /config/evolved",
    ["POST /compatibility/subjects/evolved/versions", next],
    ["POST /subjects/evolved/versions", next],
    "DELETE /config/evolved",
    ["PUT /mode", { mode: "READWRITE" }],
    ["PUT /mode/evolved", { mode: "READWRITE" }],
    "GET /mode/evolved",
    "DELETE /mode/evolved",
    "DELETE /subjects/evolved/versions/2",
    "DELETE /subjects/evolved",
  ];
}

function restSteps({ amounts, clusterId }: { amounts: Amounts; clusterId: string }): Step[] {
  const events = eventsOf(amounts);
  const records = events.map((value) => ({ value }));
  const [instance, v3] = ["/consumers/from-rest/instances/one", `/v3/clusters/${clusterId}`];
  const partitions = times(amounts.partitions, (partition) => ({ topic: "wide", partition }));
  const timestamps = partitions.map((each) => ({ timestamp: "2020-01-01T00:00:00Z", ...each }));
  const acl = (name: string) => {
    const rule = { pattern_type: "LITERAL", principal: "User:bob", host: "*", operation: "READ", permission: "ALLOW" };
    return { resource_type: "TOPIC", resource_name: name, ...rule };
  };
  const retention = { name: "retention.ms", value: "86400000" };
  const configs = (path: string, name: string): Step[] => [
    [`PUT ${v3}/${path}/${name}`, { value: "86400000" }],
    `GET ${v3}/${path}`,
    `GET ${v3}/${path}/${name}`,
    [`POST ${v3}/${path}:alter`, { data: [{ name, value: "96400000" }] }],
    `DELETE ${v3}/${path}/${name}`,
  ];
  return [
    ...gets(
      "/",
      `brokers topics topics/wide topics/wide/partitions topics/wide/partitions/0 topics/wide/partitions/0/offsets v3/clusters
      ${v3.slice(1)} livez readyz metrics moldau/traces openapi.json`,
    ),
    ...gets(
      `${v3}/`,
      `brokers brokers/1 brokers/1/partition-replicas brokers/-/configs topics topics/wide topics/-/configs topics/wide/partitions
      topics/wide/partitions/0 topics/wide/partitions/0/offset topics/wide/partitions/0/replicas topics/wide/partitions/0/replicas/1
      topics/-/partitions/-/reassignment topics/wide/partitions/-/reassignment acls consumer-groups consumer-groups/wide
      consumer-groups/wide/consumers consumer-groups/wide/lags consumer-groups/wide/lags/wide/partitions/0
      consumer-groups/wide/lag-summary`,
    ),
    [`POST ${v3}/topics`, { topic_name: "from-rest" }],
    [`PATCH ${v3}/topics/from-rest`, { partitions_count: 6 }],
    ["POST /topics/from-rest", { records }, "application/vnd.kafka.json.v2+json"],
    [
      "POST /topics/from-rest/partitions/0",
      { value_schema: EVENT_SCHEMA, records },
      "application/vnd.kafka.avro.v2+json",
    ],
    [`POST ${v3}/topics/from-rest/records`, { value: { type: "JSON", data: events[0] } }],
    [
      `POST ${v3}/topics/from-rest/records:batch`,
      { entries: events.slice(0, 50).map((data, id) => ({ id: String(id), value: { type: "JSON", data } })) },
    ],
    `DELETE ${v3}/topics/from-rest`,
    [
      `POST ${v3}/topics/-/configs:alter`,
      { data: times(amounts.topics, (i) => ({ topic_name: `topic-${i}`, configs: [retention] })) },
    ],
    ...configs("topics/wide/configs", "retention.ms"),
    ...configs("brokers/1/configs", "log.retention.ms"),
    ...configs("broker-configs", "log.retention.ms"),
    [`POST ${v3}/acls`, acl("wide")],
    [`POST ${v3}/acls:batch`, { data: times(amounts.users, (i) => acl(`topic-${i}`)) }],
    `DELETE ${v3}/acls?resource_type=TOPIC&pattern_type=ANY&principal=User:bob&operation=ANY&permission=ANY`,
    ["POST /consumers/from-rest", { name: "one", format: "json" }],
    [`POST ${instance}/assignments`, { partitions }],
    `GET ${instance}/assignments`,
    [`POST ${instance}/positions/end`, { partitions }],
    [`POST ${instance}/positions/beginning`, { partitions }],
    [`POST ${instance}/positions`, { timestamps }],
    [`POST ${instance}/offsets`, {}],
    `GET ${instance}/offsets`,
    `DELETE ${instance}/subscription`,
    [`POST ${instance}/subscription`, { topics: ["events"] }],
    `GET ${instance}/subscription`,
    `GET ${instance}/records?timeout=5000`,
    `DELETE ${instance}`,
  ];
}

function connectSteps(): Step[] {
  const connector = "/connectors/from-http";
  const config = { name: "from-http", ...connectorConfig };
  return [
    ...gets(
      "/",
      `connectors connectors?expand=status&expand=info captures connector-plugins connector-plugins/DatagenConnector/config
      admin/loggers worker/statistics health livez readyz metrics moldau/traces`,
    ),
    ["PUT /connector-plugins/DatagenConnector/config/validate", config],
    ["POST /connectors", { name: "from-http", config }],
    [`PUT ${connector}/config`, { ...config, "max.interval": "900" }],
    [`PATCH ${connector}/config`, { "max.interval": "800" }],
    `GET ${connector}`,
    ...gets(`${connector}/`, "config tasks status topics statistics offsets"),
    [`POST ${connector}/dry-run`, config],
    `POST ${connector}/restart`,
    ...["pause", "resume", "topics/reset", "stop"].map((action) => `PUT ${connector}/${action}`),
    "DELETE /connectors/connector-1/offsets",
    `DELETE ${connector}`,
  ];
}

function sqlSteps({ amounts }: { amounts: Amounts }): Step[] {
  const script = times(amounts.streams, (i) => `CREATE STREAM copy${i} AS SELECT * FROM s${i} WHERE amount > 1;`).join(
    "\n",
  );
  const statements = [
    "SHOW STREAMS EXTENDED",
    "SHOW TOPICS EXTENDED",
    "SHOW QUERIES",
    "SHOW FUNCTIONS",
    "DESCRIBE events EXTENDED",
  ];
  return [
    ...gets(
      "/",
      `info healthcheck v1/metadata v1/metadata/id status clusterStatus graph definitions is_valid_property/auto.offset.reset
      livez readyz metrics moldau/traces`,
    ),
    ...statements.map((ksql): Step => ["POST /ksql", { ksql: `${ksql};` }]),
    ["POST /statements/parse", { script }],
    ["POST /definitions/parse", { scripts: [script] }],
    ["POST /query", { ksql: "SELECT * FROM events WHERE amount > 199;" }],
    ["POST /query-stream", { sql: "SELECT * FROM events;" }],
  ];
}

export const services: Readonly<Record<string, Service>> = {
  admin: { url: "admin", steps: () => gets("/", "livez readyz metrics traces") },
  console: { url: "admin", telling: "GET /console/api/session", steps: consoleSteps },
  rest: { url: "rest", telling: "GET /openapi.json", steps: restSteps },
  connect: { url: "connect", telling: "GET /connectors", steps: connectSteps },
  sql: { url: "sql", telling: "POST /ksql", steps: sqlSteps },
  registry: { url: "registry", telling: "GET /subjects", steps: registrySteps },
};
