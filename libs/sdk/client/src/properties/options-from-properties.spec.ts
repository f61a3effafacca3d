import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { optionsFromProperties } from "./options-from-properties";

const java = "org.apache.kafka.common.security";

it("reads the file of a Java client", async () => {
  const text = `
    bootstrap.servers = a:9093, b:9093
    security.protocol=SASL_SSL
    sasl.mechanism=SCRAM-SHA-512
    sasl.jaas.config=${java}.scram.ScramLoginModule required \\
      username="alice" \\
      password="a;b=c";
    ssl.truststore.location=/etc/ca.jks
    ssl.truststore.password=changeit
    ssl.keystore.location=/etc/me.p12
    ssl.keystore.password=secret
    ssl.endpoint.identification.algorithm=
    ssl.enabled.protocols=TLSv1.3`;
  expect(await optionsFromProperties(text)).toEqual({
    bootstrap: ["a:9093", "b:9093"],
    tls: {
      ca: "/etc/ca.jks",
      caPassphrase: "changeit",
      cert: "/etc/me.p12",
      passphrase: "secret",
      checkServerName: false,
      protocols: ["TLSv1.3"],
    },
    sasl: { mechanism: "SCRAM-SHA-512", username: "alice", password: "a;b=c" },
  });
});

it("reads librdkafka's names", async () => {
  const text = `
    metadata.broker.list=a:1
    security.protocol=sasl_ssl
    sasl.mechanisms=PLAIN
    sasl.username=alice
    sasl.password=secret
    ssl.ca.location=/etc/ca.pem
    ssl.certificate.location=/etc/me.pem
    ssl.key.location=/etc/me.key
    ssl.key.password=pass
    enable.ssl.certificate.verification=false`;
  expect(await optionsFromProperties(text)).toEqual({
    bootstrap: ["a:1"],
    tls: {
      ca: "/etc/ca.pem",
      cert: "/etc/me.pem",
      key: "/etc/me.key",
      passphrase: "pass",
      keyPassphrase: "pass",
      rejectUnauthorized: false,
    },
    sasl: { mechanism: "PLAIN", username: "alice", password: "secret" },
  });
});

it("reads a delegation token, and logins from Java's own file", async () => {
  const settings = new Map([
    ["security.protocol", "SASL_PLAINTEXT"],
    ["sasl.mechanism", "SCRAM-SHA-256"],
  ]);
  const module = `${java}.scram.ScramLoginModule required username="id" password="hmac" tokenauth="true";`;
  const sasl = { mechanism: "SCRAM-SHA-256", username: "id", password: "hmac", delegationToken: true };
  expect(await optionsFromProperties(settings, { loginFile: `KafkaClient { ${module} };` })).toEqual({ sasl });
  expect(await optionsFromProperties(new Map([...settings, ["sasl.jaas.config", module]]))).toEqual({ sasl });
});

it.each([
  ["security.protocol=TLS", /use PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL/],
  ["security.protocol=SASL_SSL", /its default is GSSAPI \(Kerberos\), which is not supported; use PLAIN/],
  ["security.protocol=SASL_SSL\nsasl.mechanism=PLAIN", /username and password are missing/],
  [
    `security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\nsasl.jaas.config=${java}.scram.ScramLoginModule required;`,
    /names .*ScramLoginModule, but sasl.mechanism needs PlainLoginModule/,
  ],
  [
    'security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\nsasl.jaas.config=x.PlainLoginModule required password="secret"',
    /^sasl.jaas.config: line 1: expected a semicolon(?!.*secret)/,
  ],
  ["security.protocol=SASL_SSL\nsasl.login.callback.handler.class=com.Iam", /com.Iam: Java classes are not supported/],
])("%j says what to do instead", async (text, message) => {
  await expect(optionsFromProperties(text)).rejects.toThrow(message);
});

it("gets a token from its issuer, and uses it until it is about to expire", async () => {
  const asked: (string | undefined)[] = [];
  const issuer = createServer((request, response) => {
    asked.push(request.headers.authorization);
    const isKnown = request.headers.authorization === `Basic ${Buffer.from("me:s%2F1").toString("base64")}`;
    response.writeHead(isKnown ? 200 : 401, { "content-type": "application/json" });
    response.end(isKnown ? '{"access_token":"abc","expires_in":300}' : '{"error":"s/2 is wrong"}');
  });
  await new Promise<void>((resolve) => issuer.listen(0, "127.0.0.1", resolve));
  const login = async (secret: string) => {
    const { sasl } = await optionsFromProperties(
      new Map([
        ["security.protocol", "SASL_PLAINTEXT"],
        ["sasl.mechanism", "OAUTHBEARER"],
        ["sasl.oauthbearer.token.endpoint.url", `http://127.0.0.1:${(issuer.address() as AddressInfo).port}/token`],
        [
          "sasl.jaas.config",
          `${java}.oauthbearer.OAuthBearerLoginModule required clientId="me" clientSecret="${secret}" extension_team="x";`,
        ],
      ]),
    );
    if (sasl?.mechanism !== "OAUTHBEARER") throw new Error("another mechanism");
    return sasl;
  };
  const known = await login("s/1");
  expect([await known.token(), await known.token(), known.extensions]).toEqual(["abc", "abc", { team: "x" }]);
  expect(asked).toHaveLength(1);
  const unknown = await login("s/2");
  await expect(unknown.token()).rejects.toThrow(
    /did not issue a token \(HTTP 401\); check client id, secret and scope$/,
  );
  await new Promise((resolve) => issuer.close(resolve));
});
