// A cluster whose clients log in over TLS: `moldau up --secure`, with a user for each mechanism.
import { execFile } from "node:child_process";
import { createSign, generateKeyPairSync } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { connect } from "node:tls";
import { promisify } from "node:util";
import { until } from "@moldau/e2e-support";
import { Cluster, moldau } from "./cluster.mjs";

const user = "conformance";
const password = "of-the=conformance/run";
const audience = "moldau";
const issuer = "conformance";
const keyId = "key-1";
const run = (...args) => promisify(execFile)(process.execPath, [moldau, ...args]);
/** What `--secure` allows at the first start. */
const atFirst = ["SCRAM-SHA-512", "SCRAM-SHA-256"];

export class SecuredCluster extends Cluster {
  #certificates;
  #mechanisms = atFirst;

  /** With `everyMechanism`, the cluster starts again, and then also takes PLAIN and signed tokens. */
  constructor(shape, { everyMechanism = true, ...place }) {
    super({ ...shape, title: `${shape.title}; clients log in over TLS` }, place);
    this.#certificates = join(place.dir, "security");
    this.everyMechanism = everyMechanism;
  }

  get #administrator() {
    return join(this.#certificates, "admin/client.properties");
  }

  async start() {
    const own = this.options;
    this.options = [...own, "--secure"];
    let ms = await super.start();
    this.options = own;
    await this.#createUser();
    if (!this.everyMechanism) return ms;
    this.#offerTokens();
    await this.stop();
    this.#mechanisms = [...atFirst, "PLAIN", "OAUTHBEARER"];
    const more = {
      "sasl.enabled.mechanisms": this.#mechanisms.join(","),
      "sasl.oauthbearer.jwks.endpoint.url": `file://${join(this.#certificates, "keys.json")}`,
      "sasl.oauthbearer.expected.audience": audience,
      "sasl.oauthbearer.expected.issuer": issuer,
    };
    this.options = [...own, ...Object.entries(more).flatMap(([key, value]) => ["-o", `${key}=${value}`])];
    ms += await super.start();
    return ms;
  }

  offers(mechanism) {
    return this.#mechanisms.includes(mechanism);
  }

  /** How a client logs in; the `login` of its task. */
  login(mechanism) {
    const shared = { mechanism, trusted: join(this.#certificates, "ca.crt") };
    return mechanism === "OAUTHBEARER"
      ? {
          ...shared,
          token: this.token,
          tokenFile: join(this.#certificates, "token.jwt"),
        }
      : { ...shared, username: user, password };
  }

  /** `moldau …` as the administrator. */
  async administer(...args) {
    await run("--bootstrap", this.bootstrap, "--command-config", this.#administrator, ...args);
  }

  /** Replaces the certificate of the clients' listeners, and waits until new connections get the new one. */
  async renewCertificate() {
    const before = await this.#fingerprint();
    const server = join(this.#certificates, "server");
    await run("cert", "renew", "--dir", this.#certificates, server);
    const isRenewed = async () => (await this.#fingerprint()) !== before;
    await until("new connections get the new certificate", isRenewed, { timeoutMs: 30_000, intervalMs: 100 });
  }

  async #createUser() {
    const users = ["--command-config", this.#administrator, "--entity-type", "users", "--entity-name", user];
    for (const mechanism of atFirst) {
      const secret = `${mechanism}=[password=${password}]`;
      await run("kafka-configs", "--bootstrap-server", this.bootstrap, ...users, "--alter", "--add-config", secret);
    }
    const rights = ["--producer", "--consumer", "--topic", "*", "--group", "*", "--transactional-id", "*"];
    await this.administer("acl", "add", "--user", user, ...rights);
  }

  /** Makes a key, and a token that it has signed. */
  #offerTokens() {
    const { publicKey, privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
    const jwk = { ...publicKey.export({ format: "jwk" }), kid: keyId, alg: "RS256", use: "sig" };
    writeFileSync(join(this.#certificates, "keys.json"), JSON.stringify({ keys: [jwk] }));
    const part = (value) => Buffer.from(JSON.stringify(value)).toString("base64url");
    const now = Math.floor(Date.now() / 1000);
    const claims = { iss: issuer, sub: user, aud: audience, iat: now, exp: now + 3 * 3600, scope: "kafka" };
    const signed = `${part({ alg: "RS256", typ: "JWT", kid: keyId })}.${part(claims)}`;
    this.token = `${signed}.${createSign("RSA-SHA256").update(signed).sign(privateKey, "base64url")}`;
    writeFileSync(join(this.#certificates, "token.jwt"), this.token, { mode: 0o600 });
  }

  #fingerprint() {
    const [host, port] = this.bootstrap.split(",")[0].split(":");
    const ca = readFileSync(join(this.#certificates, "ca.crt"));
    return new Promise((resolve, reject) => {
      const socket = connect({ host, port: Number(port), ca }, () => {
        resolve(socket.getPeerCertificate().fingerprint256);
        socket.destroy();
      });
      socket.on("error", reject);
    });
  }
}
