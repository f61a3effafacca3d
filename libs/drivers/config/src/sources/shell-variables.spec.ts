import { loadConfig, withoutSettings } from "../index";

function load(env: Record<string, string>, overrides: Record<string, string> = {}) {
  const lines: string[] = [];
  const shell = { report: (line: string) => void lines.push(line) };
  const config = loadConfig({ env, shell, strict: true, overrides: new Map(Object.entries(overrides)) });
  return { keys: [...config.given().keys()], lines };
}

it.each([
  ["KAFKA_COMPRESSION_TYPE", "none"],
  ["KAFKA_COMPRESSION_TYPE", "gzip"],
  ["KAFKA_REQUEST_TIMEOUT_MS", "100"],
  ["KAFKA_SSL_KEYSTORE_LOCATION", "client.jks"],
  ["KAFKA_SASL_JAAS_CONFIG", "x"],
  ["KAFKA_PORT", "9092"],
  ["KAFKA_NUM_PARTITION", "3"],
  ["KAFKA_CONFIG_PROVIDERS", "file"],
  ["KAFKA_CONFIG_PROVIDERS_FILE_CLASS", "com.example.VaultProvider"],
  ["KAFKA_NUM_PARTITIONS", "auto"],
])("%s=%s is ignored and reported", (variable, value) => {
  expect(load({ [variable]: value, CLUSTER_ID: "4L6g3nShT-eMCtK--X86sw" })).toEqual({
    keys: [],
    lines: [expect.stringMatching(`^ignored .*${variable}`)],
  });
});

it.each([
  ["KAFKA_AUTHORIZER_CLASS_NAME", "com.example.Authorizer"],
  ["KAFKA_AUTHORISER_CLASS_NAME", "kafka.security.authorizer.AclAuthorizer"],
  ["KAFKA_SSL_CLIENT_AUTH", "true"],
  ["KAFKA_LISTENER_NAME_SSL_SSL_CLIENT_AUTH", "require"],
  ["KAFKA_LISTENER_SECURITY_PROTOCOL_MAP", "PLAINTEXT:TLS"],
  ["KAFKA_CREATE_TOPIC_POLICY_CLASS_NAME", "com.example.Policy"],
])("%s=%s prevents the start, because the cluster would run without that protection", (variable, value) => {
  expect(() => load({ [variable]: value })).toThrow(variable);
});

it("config providers supply the passwords of listeners that the user has configured", () => {
  const env = {
    KAFKA_LISTENERS: "SSL://:9093",
    KAFKA_CONFIG_PROVIDERS: "env",
    KAFKA_CONFIG_PROVIDERS_ENV_CLASS: "org.apache.kafka.common.config.provider.EnvVarConfigProvider",
    KAFKA_SSL_KEYSTORE_LOCATION: "a.jks",
    KAFKA_SSL_KEYSTORE_PASSWORD: "${env:SECRET}",
    SECRET: "tea",
  };
  for (const shell of [undefined, { report: () => undefined }]) {
    expect(loadConfig({ env, shell }).string("ssl.keystore.password")).toBe("tea");
  }
});

it("a broker's variables apply and are reported", () => {
  expect(load({ KAFKA_NUM_PARTITIONS: "3", KAFKA_CFG_COMPRESSION_TYPE: "gzip" })).toEqual({
    keys: ["num.partitions", "compression.type"],
    lines: ["settings from the environment: KAFKA_NUM_PARTITIONS, KAFKA_CFG_COMPRESSION_TYPE"],
  });
});

it("TLS variables belong to listeners that the user has configured", () => {
  const { keys } = load({ KAFKA_SSL_KEYSTORE_LOCATION: "a.jks" }, { listeners: "SSL://:9093" });
  expect(keys).toContain("ssl.keystore.location");
});

it("a child process inherits no settings", () => {
  const kept = { PATH: "/bin", KAFKA_OPTS: "-Da=b", MOLDAU_DEBUG: "1" };
  expect(withoutSettings({ ...kept, KAFKA_NODE_ID: "1", MOLDAU_LOG_LEVEL: "debug" })).toEqual(kept);
});
