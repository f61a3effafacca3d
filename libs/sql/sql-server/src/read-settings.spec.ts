import { readSettings } from "./read-settings";

const read = (text: string, env = {}) => readSettings({ text, env });

it("reads ksqlDB's keys, prefers variables, and reports keys without effect", async () => {
  const text = [
    "bootstrap.servers=kafka:9092",
    "listeners=http://127.0.0.1:8089",
    "ksql.service.id=file",
    "processing.guarantee=exactly_once",
    "ksql.streams.auto.offset.reset=earliest",
    "ksql.streams.cache.max.bytes.buffering=5",
    "ksql.streams.num.stream.threads=4",
  ].join("\r\n");
  const { options, warnings } = await read(text, { KSQL_KSQL_SERVICE_ID: "variable" });
  expect(options).toMatchObject({
    client: { bootstrap: ["kafka:9092"] },
    port: 8089,
    serviceId: "variable",
    requiresAuthentication: false,
    runtime: { processingGuarantee: "exactly_once_v2", cacheBytesMax: 5 },
  });
  expect(options.properties).toEqual({ "auto.offset.reset": "earliest" });
  expect(warnings).toEqual(["ksql.streams.num.stream.threads has no effect here"]);
});

it("accepts the other spellings and the switch of the processing log that real files have", async () => {
  const { options, warnings } = await read(
    "advertised.listener=http://sql-1:8088\nstate.dir=state\nksql.logging.processing.topic.auto.create=false",
  );
  expect(options).toMatchObject({ url: "http://sql-1:8088", stateDir: "state" });
  expect(warnings).toEqual([expect.stringContaining("the topic is always created")]);
});

it.each([
  "ksql.query.pull.max.qps",
  "ksql.query.push.v2.enabled",
  "ksql.persistence.default.format.vaule",
  "ksql.functions.topk.limit",
])("reports %s, which only resembles a key with an effect", async (key) => {
  expect((await read(`${key}=1`)).warnings).toEqual([`${key} has no effect here`]);
});

it.each([
  ["moldau.sql.transient.max.bytes", "did you mean moldau.sql.transient.query.max.bytes?"],
  ["ksql.connect.request.timout.ms", "did you mean ksql.connect.request.timeout.ms?"],
])("rejects %s, and suggests a key", async (key, hint) => {
  await expect(read(`${key}=1`)).rejects.toThrow(hint);
});

it("reads the address of Connect, also without a scheme", async () => {
  expect((await read("ksql.connect.url=connect:8083")).options.connect?.url).toBe("http://connect:8083");
});

it("keeps limits apart from the properties that a request can override", async () => {
  const { options } = await read("ksql.query.pull.max.concurrent.requests=7", { KSQL_KSQL_MAX_PUSH_QUERIES: "8" });
  expect([options.limits, options.properties]).toEqual([
    { "ksql.query.pull.max.concurrent.requests": "7", "ksql.max.push.queries": "8" },
    {},
  ]);
});

it.each([
  "ksql.fail.on.deserialization.error=yes",
  "authentication.roles=admin",
  "ksql.queries.file=queries.sql",
  "ksql.service.id=a/b",
  "ksql.advertised.listener=host:8088",
  "ksql.extension.dir=/no/such/folder",
  "ksql.streams.processing.guarantee=sometimes",
  "ksql.streams.auto.offset.reset=none",
])("rejects %s, and names the key", async (line) => {
  await expect(read(line)).rejects.toThrow(line.split("=")[0]);
});

it("gives the registry the server's own credentials with SASL_INHERIT", async () => {
  const keys = [
    "security.protocol=SASL_PLAINTEXT",
    "sasl.mechanism=PLAIN",
    "sasl.username=sql",
    "sasl.password=tea",
    "ksql.schema.registry.url=http://127.0.0.1:8081",
  ].join("\n");
  const authOf = async (text: string) => (await read(text)).options.registry!.auth;
  expect(await authOf(keys)).toBeUndefined();
  expect(await authOf(`${keys}\nksql.schema.registry.basic.auth.credentials.source=SASL_INHERIT`)).toMatchObject({
    username: "sql",
    password: "tea",
  });
});

it("reads the listener for PostgreSQL's clients", async () => {
  expect((await read("")).options.postgres).toBeUndefined();
  expect((await read("moldau.postgres.listener=[::1]:5432")).options.postgres).toEqual({ host: "::1", port: 5432 });
  await expect(read("moldau.postgres.listener=5432")).rejects.toThrow("expected host:port");
});
