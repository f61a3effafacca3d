import { readSettings } from "./read-settings";

it("reads a file, then variables, then flags, and names what it ignores", async () => {
  const { options, warnings } = await readSettings({
    text: "bootstrap.servers=PLAINTEXT://a:1, b:2\r\nhost.name=file\r\nid=x\r\nconsumer.instance.timeout.ms=5\r\n",
    env: {
      KAFKA_REST_MOLDAU_TLS_PROXIES: "10.0.0.0/8",
      KAFKA_REST_HOST_NAME: "variable",
      KAFKA_REST_LISTENERS: "http://:1",
      KAFKA_REST_PORT: "tcp://service:8082",
      KAFKA_REST_SERVICE_HOST: "service",
    },
    flags: { listeners: "http://[::1]:2", "host.name": undefined },
  });
  expect(options).toMatchObject({
    client: { bootstrap: ["a:1", "b:2"] },
    listeners: [{ host: "::1", port: 2 }],
    peers: { host: "variable" },
    limits: { instanceIdleMs: 5 },
    authentication: { required: false, tlsProxies: ["10.0.0.0/8"] },
  });
  expect(warnings).toEqual(["id has no effect here"]);
});

it("sends credentials neither to another cluster nor to a registry that was not named", async () => {
  const client = { bootstrap: ["a:1"], sasl: { mechanism: "PLAIN", username: "u", password: "p" } } as const;
  const read = async (text: string) => (await readSettings({ text, env: {}, client })).options;
  expect(await read("")).toMatchObject({ client, authentication: { required: true }, registry: undefined });
  expect((await read("bootstrap.servers=b:2")).client.sasl).toBeUndefined();
});

it.each([
  ["listeners=8082", /expected host:port/],
  ["consumer.request.timeout.ms=1s", /whole number/],
  ["schema.registry.url=registry", /expected http/],
  ["api.endpoints.blocklist=api.v3.acls.*", /not supported/],
  ["api.v3.enable=false", /not supported/],
  ["ssl.client.authentication=yes", /expected none or requested or required/],
  ["client.security.protocol=SSL\nclient.ssl.keystore.location=own.p12", /permissions of the service's certificate/],
])("refuses %s", async (text, message) => {
  await expect(readSettings({ text, env: {} })).rejects.toThrow(message);
});
