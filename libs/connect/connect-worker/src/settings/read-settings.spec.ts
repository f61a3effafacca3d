import { readSettings } from "./read-settings";

const required = "group.id=g\nconfig.storage.topic=c\noffset.storage.topic=o\nstatus.storage.topic=s\n";
const read = (more: string, env = {}) => readSettings({ text: required + more, env });

it("reads a worker's file, with variables on top", async () => {
  const lines = [
    "bootstrap.servers=kafka:9092",
    "value.converter.schemas.enable=false",
    "offset.storage.segment.bytes=1048576",
  ];
  const { config, warnings } = await read(lines.join("\r\n"), { CONNECT_GROUP_ID: "other" });
  expect(config).toMatchObject({
    groupId: "other",
    client: { bootstrap: ["kafka:9092"] },
    topics: { offsets: { name: "o", partitions: 25, configs: { "segment.bytes": "1048576" } } },
    runtimeProperties: { "value.converter.schemas.enable": "false" },
    listeners: [{ host: "127.0.0.1", port: 8083 }],
    requiresAuthentication: false,
  });
  expect(warnings).toEqual([]);
});

it("reads the variables of Debezium's image", async () => {
  const env = { GROUP_ID: "1", CONFIG_STORAGE_TOPIC: "c", OFFSET_STORAGE_TOPIC: "o", STATUS_STORAGE_TOPIC: "s" };
  expect((await readSettings({ env })).config).toMatchObject({ groupId: "1", topics: { status: { name: "s" } } });
});

it.each([
  ["session.timeout=45000", "did you mean session.timeout.ms?"],
  ["listeners=http://0.0.0.0:8083", "anyone who can reach the REST API"],
  [
    "config.providers=e\nconfig.providers.e.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider",
    "until config.providers.e.param.allowlist.pattern is set",
  ],
])("warns of %s", async (line, warning) => {
  expect((await read(line)).warnings).toEqual([expect.stringContaining(warning)]);
});

it.each([
  ["group.id=", "group.id"],
  ["sesion.timeout.ms=45000", "did you mean session.timeout.ms?"],
  ["listeners.https.ssl.client.auht=required", "did you mean listeners.https.ssl.client.auth?"],
  ["status.storage.topic=c", "must be different topics"],
  ["heartbeat.interval.ms=10000", "less than session.timeout.ms"],
  [
    "rest.extension.classes=org.apache.kafka.connect.rest.basic.auth.extension.BasicAuthSecurityRestExtension",
    "is a Java class",
  ],
])("rejects %s", (line, message) => expect(read(line)).rejects.toThrow(message));
