// The names that the check for misspelled keys needs besides a service's declared keys.

/** The keys of TLS and SASL, which a service reads by their prefix. The names are those of Kafka's clients and of librdkafka. */
export const SECURITY_KEYS: readonly string[] = [
  "security.protocol",
  ...[
    "ca.location",
    "ca.pem",
    "certificate.location",
    "certificate.pem",
    "cipher.suites",
    "client.auth",
    "client.authentication",
    "enabled.protocols",
    "endpoint.identification.algorithm",
    "key.location",
    "key.password",
    "key.pem",
    "keystore.certificate.chain",
    "keystore.key",
    "keystore.location",
    "keystore.password",
    "keystore.type",
    "truststore.certificates",
    "truststore.location",
    "truststore.password",
    "truststore.type",
  ].map((key) => `ssl.${key}`),
  ...["jaas.config", "mechanism", "mechanisms", "oauthbearer.token.endpoint.url", "password", "username"].map(
    (key) => `sasl.${key}`,
  ),
];

/** Real keys of Confluent's services that resemble a key of a service here. Source: RestConfig of rest-utils. */
export const FOREIGN_KEYS: ReadonlySet<string> = new Set(["advertised.listeners"]);
