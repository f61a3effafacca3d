import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { brokerConfigDefinitions, ConfigError, loadConfig, nearestName, topicConfigDefinitions } from "./index";
import { parseYaml } from "./sources/parse-yaml";

const options = (...pairs: [string, string][]): ReadonlyMap<string, string> => new Map(pairs);

function refusal(sources: Parameters<typeof loadConfig>[0]): string {
  try {
    loadConfig(sources);
  } catch (error) {
    expect(error).toBeInstanceOf(ConfigError);
    return (error as Error).message;
  }
  throw new Error("the configuration was accepted");
}

describe("files", () => {
  let directory: string;
  beforeAll(() => (directory = mkdtempSync(join(tmpdir(), "moldau-config-"))));
  afterAll(() => rmSync(directory, { recursive: true }));
  const file = (name: string, text: string | Buffer): string => {
    const path = join(directory, name);
    writeFileSync(path, text);
    return path;
  };

  it("names the file and line of an error, and suggests a correction", () => {
    const path = file("x.properties", "node.id=1\n# comment\nnum.partition = 3\nlog.segment.bytes=1kb\n");
    const message = refusal({ file: path });
    expect(message).toContain(`unknown key num.partition: did you mean num.partitions? (file ${path} line 3)`);
    expect(message).toContain(`log.segment.bytes: "1kb" is not a whole number (of bytes) (file ${path} line 4)`);
  });

  it("stops the start for a key whose listener is misspelled, but not for that of another node", () => {
    const load = (listener: string) => () =>
      loadConfig({
        overrides: options(
          ["listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,EXTERNAL:SSL,CLIENT1:SSL,SSL:SSL"],
          [`listener.name.${listener}.ssl.client.auth`, "required"],
        ),
      });
    expect(load("extrenal")).toThrow("there is no listener extrenal; did you mean external?");
    for (const listener of ["external", "internal", "client2", "sasl"]) expect(load(listener)).not.toThrow();
  });

  it.each([
    ["authoriser.class.name", "did you mean authorizer.class.name?"],
    ["authorizer.class", "did you mean authorizer.class.name?"],
    ["kafka.authorizer.class.name", "did you mean authorizer.class.name?"],
    ["kafka.authoriser.class", "did you mean authorizer.class.name?"],
    ["broker.authorizer.class.name", "did you mean authorizer.class.name?"],
    ["kafka.create.topic.policy.class.name", "did you mean create.topic.policy.class.name?"],
    ["kafka.listener.name.client.ssl.client.auth", "did you mean listener.name.client.ssl.client.auth?"],
    ["kafka.ssl.client.authentication", "did you mean ssl.client.authentication?"],
    ["ssl.client.authentication", "with ssl.client.auth"],
    ["listener.name.client.ssl.client.authentication", "with ssl.client.auth"],
    ["ssl.need.client.auth", "with ssl.client.auth"],
    ["ssl.client.auth.required", "with ssl.client.auth"],
    ["remote.log.storage.system.enabled", "did you mean remote.log.storage.system.enable?"],
    ["create.topics.policy.class.name", "did you mean create.topic.policy.class.name?"],
    ["listener.name.client.ssl.client.auht", "did you mean listener.name.client.ssl.client.auth?"],
    ["listeners.name.client.plain.sasl.jaas.config", "did you mean listener.name.client.plain.sasl.jaas.config?"],
    ["moldau.cluster.certificate", "did you mean moldau.cluster.certificates?"],
    ["moldau.remote.storage.bucket.name", "CHANGELOG.md"],
  ])("%s stops the start in a file, as an option and as a variable", (key, hint) => {
    const variable = key.toUpperCase().replaceAll(".", "_");
    const variables = key.startsWith("moldau.") ? [""] : ["MOLDAU_", "KAFKA_", "KAFKA_CFG_"];
    for (const sources of [
      { file: file("typo.properties", `${key}=x\n`) },
      { overrides: options([key, "x"]) },
      ...variables.map((prefix) => ({ env: { [prefix + variable]: "x" } })),
    ])
      expect(refusal(sources)).toContain(hint);
  });

  it("starts with another program's key for client certificates if that key requests none", () => {
    const config = loadConfig({ file: file("shared.properties", "ssl.client.authentication=NONE\n") });
    expect(config.warnings()).toEqual([expect.stringContaining("ssl.client.authentication has no effect")]);
  });

  it("lets a config provider read a variable that resembles a key", () => {
    const provider = "org.apache.kafka.common.config.provider.EnvVarConfigProvider";
    const text = `config.providers=env\nconfig.providers.env.class=${provider}\nbroker.rack=\${env:MOLDAU_BROKER_RACKS}\n`;
    const config = loadConfig({ file: file("rack.properties", text), env: { MOLDAU_BROKER_RACKS: "a" } });
    expect([config.string("broker.rack"), config.mistakes()]).toEqual(["a", []]);
  });

  it("reads a node's folder, and resolves ${config.dir} in its paths", () => {
    const folder = mkdtempSync(join(directory, "a,b"));
    const text = "log.dirs=${config.dir}/one,two\nmoldau.cluster.certificates=${config.dir}\n";
    writeFileSync(join(folder, "node.properties"), text);
    for (const path of [folder, join(folder, "node.properties")]) {
      const config = loadConfig({ file: path, strict: true });
      expect(config.list("log.dirs")).toEqual([join(folder, "one"), "two"]);
      expect(config.string("moldau.cluster.certificates")).toBe(folder);
    }
  });

  it("an empty option withdraws an unknown key of the file, and no other", () => {
    const path = file("zookeeper.properties", "zookeeper.connect=zoo:2181\n");
    const overrides = options(["zookeeper.connect", ""]);
    expect(loadConfig({ file: path }).mistakes()).toHaveLength(1);
    expect(loadConfig({ file: path, overrides }).mistakes()).toEqual([]);
    expect(refusal({ overrides })).toContain("zookeeper.connect");
  });

  it("option beats environment beats file beats default", () => {
    const path = file("order.properties", "num.partitions=2\nbroker.rack=file\ndefault.replication.factor=2\n");
    const env = { MOLDAU_NUM_PARTITIONS: "3", MOLDAU_BROKER_RACK: "env", OTHER: "x" };
    const config = loadConfig({ file: path, env, overrides: options(["num.partitions", "4"]) });
    expect([config.number("num.partitions"), config.string("broker.rack")]).toEqual([4, "env"]);
    expect([config.number("default.replication.factor"), config.number("replica.fetch.wait.max.ms")]).toEqual([2, 500]);
    expect([...config.given().keys()].sort()).toEqual(["broker.rack", "default.replication.factor", "num.partitions"]);
  });

  it("reads YAML, nested or flat, with line numbers", () => {
    const path = file(
      "x.yaml",
      "num.partitions: 3\nlog:\n  dirs:\n    - /a\n    - /b\n  segment.bytes: 1048576\nnode.id: 7\n",
    );
    const config = loadConfig({ file: path });
    expect(config.list("log.dirs")).toEqual(["/a", "/b"]);
    expect([config.number("num.partitions"), config.number("log.segment.bytes"), config.number("node.id")]).toEqual([
      3, 1048576, 7,
    ]);
    const wrong = file("y.yaml", "node:\n  id: 1\n  ids: 2\n");
    const mistake = `unknown key node.ids: did you mean node.id? (file ${wrong} line 3)`;
    expect(refusal({ file: wrong })).toBe(mistake);
  });

  it("reports a missing or malformed file", () => {
    expect(refusal({ file: join(directory, "none.properties") })).toContain("there is no such file");
    expect(refusal({ file: directory })).toContain("node.properties: there is no such file");
    expect(refusal({ file: file("bad.yaml", "a: [1,\nb: 2") })).toContain("bad.yaml is not valid YAML");
    expect(refusal({ file: file("list.yaml", "- 1") })).toContain("expected keys and values");
  });

  it.each([
    ["UTF-8", Buffer.from("log.dirs=/Zürich\n")],
    ["UTF-8 of Windows", Buffer.from("\uFEFF# x\r\nlog.dirs=/Zürich\r\n")],
    ["UTF-16", Buffer.from("\uFEFFlog.dirs=/Zürich\r\n", "utf16le")],
    ["Latin-1", Buffer.from("log.dirs=/Zürich\n", "latin1")],
    ["Java's escapes", Buffer.from("log.dirs=/Z\\u00fcrich\n")],
  ])("reads %s", (_name, bytes) => {
    expect(loadConfig({ file: file("text.properties", bytes) }).text("log.dirs")).toBe("/Zürich");
  });

  it("says what is wrong with backslashes, comments behind values, and files that are no text", () => {
    const hints = (text: string) => loadConfig({ file: file("x.properties", text) }).mistakes();
    expect(hints("log.dirs=C:\\kafka\\logs\n")[0]).toContain("write C:/kafka/logs (file");
    expect(hints("log.dirs=C:\\\\kafka\\\\logs\n")).toEqual([]);
    expect(hints("log.dirs=/a,\\ \n/b\n")[0]).toContain("a space follows the backslash");
    expect(refusal({ file: file("x.properties", "num.partitions=3 # three\n") })).toContain(
      '"3 # three" is not a whole number; a comment must be on a separate line',
    );
    expect(refusal({ file: file("x.properties", Buffer.from([1, 0, 2, 0])) })).toContain("save it as UTF-8");
  });

  it("warns about quotation marks, which belong to the value in such files", () => {
    expect(refusal({ file: file("x.properties", 'node.id="1"\n') })).toContain("remove the quotation marks");
    expect(loadConfig({ file: file("x.properties", 'log.dirs="/a"\n') }).mistakes()[0]).toContain("quotation marks");
  });

  it("asks Kafka's configuration providers", () => {
    const secrets = file("secrets.properties", "rack=r1\n");
    const path = file(
      "x.properties",
      `config.providers=env,file,dir
config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider
config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider
config.providers.dir.class=org.apache.kafka.common.config.provider.DirectoryConfigProvider
config.providers.dir.param.allowed.paths=${directory}
node.id=\${env:ORDINAL}
broker.rack=\${file:${secrets}:rack}
log.dirs=/data/\${dir:${directory}:folder}
`,
    );
    file("folder", "a\n");
    const config = loadConfig({ file: path, env: { ORDINAL: "7" } });
    expect(["node.id", "broker.rack", "log.dirs"].map((key) => config.text(key))).toEqual(["7", "r1", "/data/a"]);
    expect(config.warnings()).toEqual([]);
    expect(refusal({ file: path })).toContain("node.id: cannot resolve ${env:ORDINAL}");
    const custom = "config.providers=vault\nconfig.providers.vault.class=com.example.Vault\n";
    expect(refusal({ file: file("y.properties", custom) })).toContain(
      "config.providers.vault.class: expected one of Env",
    );
    expect(loadConfig({ file: file("y.properties", "log.dirs=${DATA}\n") }).mistakes()[0]).toContain(
      "see config.providers",
    );
  });

  it("takes the last value of a key that is given twice, and says so", () => {
    const path = file("twice.properties", "node.id=1\nnode.id=2");
    const config = loadConfig({ file: path });
    expect([config.number("node.id"), config.mistakes()]).toEqual([
      2,
      [`node.id is set twice: line 2 overrides line 1 (file ${path})`],
    ]);
    expect(refusal({ file: path, strict: true })).toContain("set twice");
    expect(loadConfig({ file: file("twice.yaml", "node.id: 1\nnode.id: 2") }).number("node.id")).toBe(2);
  });
});

it("keeps YAML scalars as written", () => {
  expect(parseYaml("a: 0x10\nb: null\nc: ' x '\nd: true\n", "f").map((entry) => entry.value)).toEqual([
    "0x10",
    "",
    "x",
    "true",
  ]);
});

describe("environment", () => {
  it("leaves the command's own variables to the command", () => {
    const env = { MOLDAU_BOOTSTRAP: "127.0.0.1:9092", MOLDAU_DEBUG: "1", MOLDAU_NUM_PARTITIONS: "3" };
    expect([...loadConfig({ env }).given()]).toEqual([["num.partitions", "3"]]);
  });

  it("accepts keys without their prefix, and warns about unknown ones", () => {
    const config = loadConfig({
      env: { MOLDAU_LOG_LEVEL: "debug", MOLDAU_MOLDAU_ADVERTISE: "ports", MOLDAU_LOG_DIR: "d" },
    });
    expect([config.string("moldau.log.level"), config.string("moldau.advertise"), config.text("log.dir")]).toEqual([
      "debug",
      "ports",
      "d",
    ]);
    expect(loadConfig({ env: { MOLDAU_VERSION: "1" } }).mistakes()).toEqual([
      expect.stringContaining("MOLDAU_VERSION"),
    ]);
  });

  it("gives a container's cluster id to new clusters only", () => {
    const directory = mkdtempSync(join(tmpdir(), "moldau-id-"));
    const env = { CLUSTER_ID: "MkU3OEVBNTcwNTJENDM2Qk", KAFKA_LOG_DIRS: directory };
    const id = () => loadConfig({ env }).string("moldau.cluster.id");
    expect(id()).toBe("MkU3OEVBNTcwNTJENDM2Qk");
    writeFileSync(join(directory, "meta.properties"), "");
    expect(id()).toBe("");
    rmSync(directory, { recursive: true });
    expect(loadConfig({ env: { CLUSTER_ID: "production" } }).warnings()).toEqual([]);
  });

  it("uses OpenTelemetry's own variable as a fallback", () => {
    const env = { OTEL_EXPORTER_OTLP_ENDPOINT: "http://collector:4318" };
    expect(loadConfig({ env }).string("moldau.otlp.endpoint")).toBe("http://collector:4318");
    const overrides = options(["moldau.otlp.endpoint", ""]);
    expect(loadConfig({ env, overrides }).string("moldau.otlp.endpoint")).toBe("");
  });
});

describe("refuses", () => {
  it.each([
    ["num.partitions", "0", "0 is below the minimum, 1"],
    ["num.partitions", "2147483648", "is out of range"],
    ["log.retention.bytes", "9223372036854775808", "is out of range"],
    ["auto.create.topics.enable", "yes", "neither true nor false"],
    ["log.cleanup.policy", "delete,squeeze", '"squeeze" is not one of compact, delete'],
    ["compression.type", "brotli", "is not one of"],
    ["log.cleaner.min.cleanable.ratio", "1.5", "above the maximum, 1"],
    ["listeners", "PLAINTEXT:9092", "is not NAME://host:port"],
    ["listeners", "PLAINTEXT://:9092,PLAINTEXT://:9093", "listed twice"],
    ["listeners", "INSIDE://:9092", "add INSIDE:PLAINTEXT to listener.security.protocol.map"],
    ["listeners", "SSL://:9092", "SSL needs ssl.keystore.location"],
    ["controller.quorum.voters", "1:9093", "is not id@host:port"],
    ["process.roles", "broker,zookeeper", "is not one of controller, broker"],
    ["ssl.client.auth", "maybe", "is not one of required, requested, none"],
    ["listener.name.client.ssl.client.auth", "maybe", "is not one of required, requested, none"],
    ["ssl.engine.factory.class", "a.B", "the Java class a.B cannot be loaded; set the ssl.keystore keys instead"],
    ["listener.name.a.plain.sasl.server.callback.handler.class", "a.B", "for passwords, create SCRAM users"],
    ["authorizer.class.name", "a.B", "the Java class a.B cannot be loaded"],
    ["super.users", "User:a;b", '"b" is not TYPE:NAME'],
    ["remote.log.storage.system.enable", "true", "needs moldau.remote.storage.url"],
    ["zookeeper.connect", "x:2181", "ZooKeeper is not supported"],
    ["retention.ms", "1", "topic configuration; the default for all topics is log.retention.ms"],
    ["moldau.admin.listener", "9644", "is not host:port"],
    ["completely.different", "1", "unknown key completely.different (-o"],
  ])("%s=%s: %s", (key, value, reason) => {
    expect(refusal({ overrides: options([key, value]) })).toContain(reason);
  });

  it("two ids that differ", () => {
    expect(refusal({ overrides: options(["node.id", "1"], ["broker.id", "2"]) })).toContain("differ");
  });
});

it("accepts listeners with any names, and the RPC listener without a protocol", () => {
  const overrides = options(
    ["listeners", "INSIDE://:9092,RPC://10.0.0.1:9192,PLAINTEXT://[::1]:0"],
    ["listener.security.protocol.map", "INSIDE:PLAINTEXT,PLAINTEXT:PLAINTEXT"],
  );
  expect(loadConfig({ overrides }).list("listeners")).toHaveLength(3);
  expect(loadConfig({ overrides: options(["listeners", ""]) }).list("listeners")).toEqual([]);
});

it("puts ~ into the home directory", () => {
  const config = loadConfig({ overrides: options(["log.dirs", "~/a, /b"], ["moldau.log.file", "~/x.log"]) });
  expect([...config.list("log.dirs"), config.string("moldau.log.file")]).toEqual([
    join(homedir(), "a"),
    "/b",
    join(homedir(), "x.log"),
  ]);
});

describe("values", () => {
  it("uses a synonym's value in the key's unit", () => {
    const overrides = options(["log.retention.minutes", "30"], ["log.dir", "/d"], ["broker.id", "4"]);
    const config = loadConfig({ overrides });
    expect(config.number("log.retention.ms")).toBe(1_800_000);
    expect(loadConfig().number("log.retention.ms")).toBe(604_800_000);
    expect([config.list("log.dirs"), config.string("metadata.log.dir")]).toEqual([["/d"], "/d"]);
    expect([config.number("node.id"), config.isSet("node.id"), loadConfig().isSet("node.id")]).toEqual([
      4,
      true,
      false,
    ]);
  });

  it("a key without a value is empty text, and no number", () => {
    const config = loadConfig();
    expect(config.string("broker.rack")).toBe("");
    expect(() => config.number("node.id")).toThrow("node.id has no numeric value");
    expect(() => config.text<string>("no.such.key")).toThrow("no configuration key no.such.key");
  });

  it("topic defaults follow the broker's keys", () => {
    const defaults = loadConfig({
      overrides: options(["log.retention.hours", "1"], ["log.retention.minutes", "-1"], ["message.max.bytes", "99"]),
    }).topicDefaults();
    expect(defaults.get("retention.ms")).toBe("-1");
    expect(defaults.get("max.message.bytes")).toBe("99");
    expect(defaults.get("cleanup.policy")).toBe("delete");
    expect([...topicConfigDefinitions.keys()].filter((key) => !defaults.has(key))).toEqual(["min.insync.replicas"]);
  });

  it("warns about keys without effect", () => {
    const config = loadConfig({ overrides: options(["num.network.threads", "9"], ["num.partitions", "2"]) });
    expect(config.warnings()).toEqual(["num.network.threads has no effect: one event loop does this work"]);
    expect(loadConfig({ overrides: new Map([["num.network.threads", " 3"]]) }).warnings()).toEqual([]);
  });
});

it("suggests only similar names", () => {
  const names = [...brokerConfigDefinitions.keys()];
  expect(nearestName("log.retention.hour", names)).toBe("log.retention.hours");
  expect(nearestName("nmu.partitions", names)).toBe("num.partitions");
  expect(nearestName("xyz", names)).toBeUndefined();
});

describe("in a pod", () => {
  const idAt = (hostName: string, env: Record<string, string> = {}) =>
    loadConfig({ hostName, env: { MOLDAU_NODE_ID_BASE: "401", ...env }, strict: true }).number("node.id");

  it("derives the node's id from the ordinal, unless it has one", () => {
    expect([idAt("shop-2-broker-0"), idAt("broker-12.pods.team-7")]).toEqual([401, 413]);
    expect(idAt("laptop", { MOLDAU_NODE_ID: "7" })).toBe(7);
    expect(() => idAt("gateway-7d4b9-x2k47")).toThrow("does not end like broker-0");
    expect(() => idAt("broker-99999999999")).toThrow("(host name broker-99999999999)");
  });

  it("takes neither the variables of a Service named moldau nor those of the command for settings", () => {
    const env = {
      MOLDAU_PORT: "tcp://10.96.0.12:9092",
      MOLDAU_PORT_9092_TCP_ADDR: "10.96.0.12",
      MOLDAU_SERVICE_HOST: "10.96.0.12",
      MOLDAU_SERVICE_PORT_NODE_1: "9093",
      MOLDAU_CONTROLLER_0_PORT: "tcp://10.96.0.13:19092",
      MOLDAU_PROFILE: "admin",
      MOLDAU_CONNECT: "http://connect:8083",
      MOLDAU_SQL_SERVER: "http://sql:8088",
    };
    expect(loadConfig({ env }).warnings()).toEqual([]);
  });
});
