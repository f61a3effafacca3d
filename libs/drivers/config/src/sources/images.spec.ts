import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { listenerSecurity, loadConfig, mountedJaasFile } from "../index";
import { applyImageSecrets } from "./image-secrets";
import { ImageSetup } from "./image-setup";

const folder = mkdtempSync(join(tmpdir(), "moldau-images-"));
const certs = join(folder, "certs");
mkdirSync(certs);
const stores = ["keystore.jks", "truststore.jks", "keystore.pem", "keystore.key", "truststore.pem"];
for (const name of stores) writeFileSync(join(certs, `kafka.${name}`), `${name}\n`);
writeFileSync(join(folder, "password"), "tea\r\n");
afterAll(() => rmSync(folder, { recursive: true }));

const given = (env: Record<string, string>) => Object.fromEntries(loadConfig({ env }).given());

describe("apache/kafka and cp-kafka", () => {
  function apply(env: Record<string, string>, settings: Record<string, string>) {
    const values = new Map(Object.entries(settings).map(([key, value]) => [key, { value, where: "" }]));
    const findings = { problems: [], notes: [] };
    applyImageSecrets(new ImageSetup(env, values, findings), folder);
    return { ...findings, values: Object.fromEntries([...values].map(([key, { value }]) => [key, value])) };
  }
  const listeners = "SSL://:9093";

  it("stores and passwords are files in the secrets directory", () => {
    const env = {
      KAFKA_SSL_KEYSTORE_FILENAME: "certs/kafka.keystore.jks",
      KAFKA_SSL_KEYSTORE_CREDENTIALS: "password",
      KAFKA_LISTENER_NAME_SSL_SSL_KEY_CREDENTIALS: "password",
    };
    expect(apply(env, { listeners }).values).toEqual({
      listeners,
      "ssl.keystore.location": join(certs, "kafka.keystore.jks"),
      "ssl.keystore.password": "tea",
      "listener.name.ssl.ssl.key.password": "tea",
    });
  });

  it("a missing file prevents the start only if it is needed", () => {
    const [keys, trust] = [{ KAFKA_SSL_KEYSTORE_FILENAME: "none" }, { KAFKA_SSL_TRUSTSTORE_FILENAME: "none" }];
    expect(apply(keys, { listeners }).problems).toEqual([expect.stringContaining(join(folder, "none"))]);
    expect(apply(trust, { listeners, "ssl.client.auth": "required" }).problems).toHaveLength(1);
    const unneeded = [
      apply(keys, {}),
      apply(keys, { listeners, "ssl.keystore.location": "/a" }),
      apply(trust, { listeners }),
    ];
    for (const result of unneeded)
      expect(result).toMatchObject({ problems: [], notes: [expect.stringContaining("no effect")] });
  });

  it("a broker listens at the ports that it advertises", () => {
    const env = { KAFKA_PROCESS_ROLES: "broker", KAFKA_ADVERTISED_LISTENERS: "PLAINTEXT://[::1]:19092" };
    expect(given(env)["listeners"]).toBe("PLAINTEXT://0.0.0.0:19092");
  });

  it("a separate controller without a protocol map uses PLAINTEXT", () => {
    const env = {
      KAFKA_PROCESS_ROLES: "controller",
      KAFKA_LISTENERS: "CONTROLLER://:9093",
      KAFKA_CONTROLLER_LISTENER_NAMES: "CONTROLLER",
    };
    expect(listenerSecurity(loadConfig({ env }), "CONTROLLER").protocol).toBe("PLAINTEXT");
  });

  it("a new cluster takes any id, which a new broker does not insist on", () => {
    const idOf = (KAFKA_PROCESS_ROLES: string, CLUSTER_ID: string) =>
      given({ KAFKA_PROCESS_ROLES, CLUSTER_ID, KAFKA_LOG_DIRS: certs })["moldau.cluster.id"];
    expect([idOf("controller", "shop"), idOf("broker", "shop"), idOf("controller", "")]).toEqual([
      "shop",
      undefined,
      undefined,
    ]);
  });

  it("only the unused options in KAFKA_OPTS are reported, without their values", () => {
    const warnings = (KAFKA_OPTS: string) => loadConfig({ env: { KAFKA_OPTS } }).warnings();
    expect(warnings("-Djava.security.auth.login.config=/a")).toEqual([]);
    expect(warnings("-Djava.security.auth.login.config=/a -Dpassword=tea")).toEqual([
      expect.stringMatching(/^-Dpassword in KAFKA_OPTS: no effect/),
    ]);
  });
});

describe("bitnami/kafka", () => {
  const sasl = { KAFKA_CFG_LISTENERS: "SASL_PLAINTEXT://:9092" };
  const tls = { KAFKA_CFG_LISTENERS: "SSL://:9092", KAFKA_MOUNTED_CONF_DIR: folder };

  it("client users can authenticate with PLAIN and SCRAM", () => {
    expect(given({ ...sasl, KAFKA_CLIENT_USERS: "ada;b@b", KAFKA_CLIENT_PASSWORDS: 'tea,"x' })).toMatchObject({
      "sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512",
      "listener.name.sasl_plaintext.plain.sasl.jaas.config": expect.stringContaining(
        '"user_ada"="tea" "user_b@b"="\\"x";',
      ),
      "moldau.controller.initial.users": JSON.stringify({ ada: "tea", "b@b": '"x' }),
    });
  });

  it("a password may be in a file", () => {
    const settings = given({ ...sasl, KAFKA_CLIENT_PASSWORDS_FILE: join(folder, "password") });
    expect(settings["moldau.controller.initial.users"]).toBe('{"user":"tea"}');
  });

  it("the image's public default password is never accepted", () => {
    expect(JSON.stringify(given(sasl))).not.toContain("bitnami");
    const withoutPassword = loadConfig({ env: { ...sasl, KAFKA_INTER_BROKER_USER: "ada" } });
    expect(JSON.stringify([...withoutPassword.given()])).not.toContain("ada");
    expect(withoutPassword.warnings()).toContainEqual(expect.stringMatching(/^KAFKA_INTER_BROKER_USER: no effect/));
    const tooFew = { KAFKA_CLIENT_USERS: "ada,bob", KAFKA_CLIENT_PASSWORDS: "tea" };
    expect(() => given({ ...sasl, ...tooFew })).toThrow("one password for each name");
  });

  it("the accounts of brokers and controllers are valid only at their listeners", () => {
    const settings = given({
      KAFKA_CFG_LISTENERS: "CLIENT://:9092,INTERNAL://:9093,CONTROLLER://:9094",
      KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP:
        "CLIENT:SASL_PLAINTEXT,INTERNAL:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
      KAFKA_CFG_CONTROLLER_LISTENER_NAMES: "CONTROLLER",
      KAFKA_CLIENT_PASSWORDS: "a",
      KAFKA_INTER_BROKER_USER: "broker",
      KAFKA_INTER_BROKER_PASSWORD: "b",
      KAFKA_CONTROLLER_PASSWORD: "c",
    });
    const usersAt = (name: string) =>
      settings[`listener.name.${name}.plain.sasl.jaas.config`]!.match(/(?<="user_)\w+/g);
    expect(["client", "internal", "controller"].map(usersAt)).toEqual([
      ["user"],
      ["user", "broker"],
      ["controller_user"],
    ]);
  });

  it("a broker gets its own accounts for the inter-broker and controller listeners", () => {
    const settings = given({
      KAFKA_CFG_LISTENERS: "INTERNAL://:9093",
      KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP: "INTERNAL:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
      KAFKA_CFG_CONTROLLER_LISTENER_NAMES: "CONTROLLER",
      KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL: "SCRAM-SHA-512",
      KAFKA_INTER_BROKER_PASSWORD: "b",
      KAFKA_CONTROLLER_PASSWORD: "c",
    });
    expect(settings["listener.name.internal.scram-sha-512.sasl.jaas.config"]).toContain('username="user" password="b"');
    expect(settings["listener.name.controller.plain.sasl.jaas.config"]).toContain(
      'username="controller_user" password="c"',
    );
  });

  it("a listener named SASL_PLAINTEXT keeps its underscore", () => {
    const settings = given({ ...sasl, KAFKA_CFG_LISTENER_NAME_SASL_PLAINTEXT_SASL_ENABLED_MECHANISMS: "PLAIN" });
    expect(settings["listener.name.sasl_plaintext.sasl.enabled.mechanisms"]).toBe("PLAIN");
  });

  it("mounted JKS stores are found, and clients need certificates by default", () => {
    expect(given({ ...tls, KAFKA_CERTIFICATE_PASSWORD: "tea" })).toMatchObject({
      "ssl.keystore.location": join(certs, "kafka.keystore.jks"),
      "ssl.truststore.location": join(certs, "kafka.truststore.jks"),
      "ssl.keystore.password": "tea",
      "ssl.truststore.password": "tea",
      "ssl.client.auth": "required",
    });
  });

  it("mounted PEM files are found", () => {
    expect(given({ ...tls, KAFKA_TLS_TYPE: "PEM", KAFKA_TLS_SSL_CLIENT_AUTH: "none" })).toMatchObject({
      "ssl.keystore.key": "keystore.key",
      "ssl.keystore.certificate.chain": "keystore.pem",
      "ssl.truststore.location": join(certs, "kafka.truststore.pem"),
      "listener.name.ssl.ssl.client.auth": "none",
    });
  });

  describe("controllers", () => {
    const node = {
      KAFKA_CFG_PROCESS_ROLES: "controller,broker",
      KAFKA_CFG_LISTENERS: "PLAINTEXT://:9092,CONTROLLER://:9094",
      KAFKA_CFG_CONTROLLER_LISTENER_NAMES: "CONTROLLER",
    };
    const initial = `1@a:9094:${"A".repeat(22)},2@[::1]:9094:${"-".repeat(22)}`;

    it.each([{ KAFKA_INITIAL_CONTROLLERS: initial }, { STORAGE_FORMAT_ARGS: `--initial-controllers ${initial}` }])(
      "%j begin a cluster",
      (variables) => {
        const config = loadConfig({ env: { ...node, ...variables } });
        expect(config.text("moldau.controller.initial.voters")).toBe("1@a:9094,2@[::1]:9094");
        expect(config.text("controller.quorum.bootstrap.servers")).toBe("a:9094,[::1]:9094");
        expect(config.warnings()).toEqual([]);
      },
    );

    it("one that names no others is alone", () => {
      expect(given(node)["controller.quorum.bootstrap.servers"]).toBe("localhost:9094");
    });
  });

  it("a mounted server.properties is read unless a file is given, and a mounted JAAS file replaces the variables", () => {
    const mounted = join(folder, "mounted");
    mkdirSync(mounted);
    writeFileSync(join(mounted, "server.properties"), `num.partitions=7\nlog.dirs=${certs.replaceAll("\\", "/")}`);
    writeFileSync(join(mounted, "kafka_jaas.conf"), "");
    const env = { KAFKA_MOUNTED_CONF_DIR: mounted, CLUSTER_ID: "shop" };
    const config = loadConfig({ env, readsMountedFile: true });
    expect([config.number("num.partitions"), config.string("moldau.cluster.id")]).toEqual([7, "shop"]);
    const file = join(mounted, "kafka_jaas.conf");
    expect(loadConfig({ env, file, readsMountedFile: true }).isSet("num.partitions")).toBe(false);
    expect(mountedJaasFile(env)).toBe(file);
    expect(Object.keys(given({ ...env, ...sasl, KAFKA_CLIENT_PASSWORDS: "tea" })).join()).not.toContain("jaas");
  });

  it("missing stores are named", () => {
    expect(() => given({ ...tls, KAFKA_MOUNTED_CONF_DIR: certs })).toThrow("mount kafka.keystore.jks in");
  });
});
