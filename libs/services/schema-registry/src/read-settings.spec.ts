import { readSettings } from "./read-settings";

it("reads Confluent's file, then its variables, then flags, and names what it ignores", async () => {
  const { options, warnings } = await readSettings({
    text: [
      "listeners=http://0.0.0.0:8081,https://0.0.0.0:8443",
      "kafkastore.bootstrap.servers=PLAINTEXT://a:1",
      "kafkastore.topic=file",
      "resource.extension.class=io.confluent.dekregistry.DekRegistryResourceExtension",
      "debug=false",
      "moldau.tls.proxies=10.0.0.0/8",
    ].join("\r\n"),
    env: {
      SCHEMA_REGISTRY_KAFKASTORE_TOPIC: "variable",
      SCHEMA_REGISTRY_HOST_NAME: "variable",
      SCHEMA_REGISTRY_SCHEMA_REGISTRY_GROUP_ID: "group",
      SCHEMA_REGISTRY_SCHEMA_COMPATIBILITY_LEVEL: "full",
      SCHEMA_REGISTRY_LEADER_ELIGIBILITY: "false",
      SCHEMA_REGISTRY_PORT: "tcp://service:8081",
    },
    flags: { "host.name": "flag" },
  });
  expect(options).toMatchObject({
    client: { bootstrap: ["a:1"] },
    port: 8443,
    alsoAt: [{ port: 8081 }],
    advertised: { host: "flag" },
    topic: "variable",
    groupId: "group",
    isEligible: false,
    tlsProxies: ["10.0.0.0/8"],
    defaults: { compatibilityLevel: "FULL" },
  });
  expect(warnings).toEqual(["debug has no effect here"]);
});

it.each([
  ["authentication.roles=admin", /not supported/],
  ["metadata.encoder.secret=s", /not supported/],
  ["kafkastore.connection.url=zookeeper:2181", /bootstrap.servers instead/],
  ["inter.instance.protocol=https", /no such one/],
  ["authentication.method=BASIC\nlisteners=http://0.0.0.0:8081", /passwords to port 8081 without TLS/],
  ["moldau.host.check=all", /unknown key moldau.host.check: remove it.*CHANGELOG.md/],
  ["autentication.method=BASIC", /did you mean authentication.method/],
  ["ssl.client.authenticaton=required", /did you mean ssl.client.authentication/],
  ["kafkastore.security.protocl=SSL", /did you mean kafkastore.security.protocol/],
  ["mode.mutability=no", /expected true or false/],
  ["moldau.advertised.url=node:8081", /expected http/],
])("refuses %s", async (text, message) => {
  await expect(readSettings({ text, env: {} })).rejects.toThrow(message);
});
