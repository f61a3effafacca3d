import { type ConfigDefinition, define } from "./definition";
import { javaClass } from "./java-classes";

const low = { importance: "low" } as const;
const perBroker = { mode: "per-broker" } as const;
const noJava = "Moldau does not run on Java";

const protocols = ["TLSv1.3", "TLSv1.2", "TLSv1.1", "TLSv1"];

/**
 * Keys about TLS. Each may be given for one listener, as `listener.name.NAME.KEY`. Source: SslConfigs, BrokerSecurityConfigs.
 */
export const tlsRows: readonly ConfigDefinition[] = [
  define(
    "string",
    "ssl.keystore.location",
    null,
    "Keystore file with the private key and its certificate chain: PEM, PKCS12 or JKS.",
    {
      ...perBroker,
    },
  ),
  define("string", "ssl.keystore.type", "JKS", "Format of the keystore.", {
    ...perBroker,
    inert: "the format is detected from the file's content",
  }),
  define("password", "ssl.keystore.password", null, "Password of the keystore; not used for PEM.", perBroker),
  define("password", "ssl.keystore.key", null, "The private key in PEM format, instead of a keystore file.", perBroker),
  define(
    "password",
    "ssl.keystore.certificate.chain",
    null,
    "The certificate chain for ssl.keystore.key, in PEM format.",
    perBroker,
  ),
  define(
    "password",
    "ssl.key.password",
    null,
    "Password of the private key. Default: the keystore password.",
    perBroker,
  ),
  define(
    "string",
    "ssl.truststore.location",
    null,
    "Truststore with the certificate authorities (CAs) that issue client certificates.",
    perBroker,
  ),
  define("string", "ssl.truststore.type", "JKS", "Format of the truststore.", {
    ...perBroker,
    inert: "the format is detected from the file's content",
  }),
  define("password", "ssl.truststore.password", null, "Password of the truststore.", perBroker),
  define(
    "password",
    "ssl.truststore.certificates",
    null,
    "The trusted certificates in PEM format, instead of a truststore file.",
    perBroker,
  ),
  define(
    "string",
    "ssl.client.auth",
    "none",
    "Whether clients authenticate with a certificate (mutual TLS): required, requested (an invalid " +
      "certificate is rejected), or none. A SASL_SSL listener uses only the key with its listener prefix.",
    { ...perBroker, allowed: ["required", "requested", "none"] },
  ),
  define(
    "list",
    "ssl.enabled.protocols",
    "TLSv1.2,TLSv1.3",
    "The enabled TLS versions; older versions are insecure and not supported.",
    {
      ...perBroker,
      allowed: protocols,
    },
  ),
  define(
    "list",
    "ssl.cipher.suites",
    "",
    "The enabled cipher suites, by IANA or OpenSSL name; empty for the defaults.",
    {
      ...perBroker,
    },
  ),
  define(
    "string",
    "ssl.principal.mapping.rules",
    "DEFAULT",
    "Rules that map a certificate's distinguished name to a principal (KIP-371): " +
      "RULE:pattern/replacement/[L|U], separated by commas, or DEFAULT for the whole name.",
    low,
  ),
  define(
    "boolean",
    "ssl.allow.dn.changes",
    false,
    "Whether a renewed certificate may have a different distinguished name.",
    low,
  ),
  define(
    "boolean",
    "ssl.allow.san.changes",
    false,
    "Whether a renewed certificate may lack subject alternative names of the previous certificate.",
    low,
  ),
  define(
    "string",
    "ssl.endpoint.identification.algorithm",
    "https",
    "How a Kafka broker verifies the host name of another broker.",
    { ...low, ...perBroker, inert: "nodes authenticate each other with node certificates" },
  ),
  define("string", "ssl.protocol", "TLSv1.3", "The protocol of Java's SSLContext.", {
    ...perBroker,
    inert: "ssl.enabled.protocols decides",
  }),
  define("string", "ssl.provider", null, "Java's security provider.", { ...perBroker, inert: noJava }),
  define("string", "ssl.secure.random.implementation", null, "Java's SecureRandom implementation.", {
    ...low,
    ...perBroker,
    inert: noJava,
  }),
  define("string", "ssl.keymanager.algorithm", "SunX509", "Algorithm of Java's key manager factory.", {
    ...perBroker,
    inert: noJava,
  }),
  define("string", "ssl.trustmanager.algorithm", "PKIX", "Algorithm of Java's trust manager factory.", {
    ...perBroker,
    inert: noJava,
  }),
  define("class", "ssl.engine.factory.class", null, "Java class that provides TLS.", {
    ...low,
    ...perBroker,
    check: javaClass(
      ["org.apache.kafka.common.security.ssl.DefaultSslEngineFactory"],
      "set the ssl.keystore keys instead",
    ),
    inert: noJava,
  }),
  define("string", "security.providers", null, "Java classes that create security providers.", {
    ...low,
    check: javaClass([], "remove it; Moldau uses OpenSSL for TLS"),
    inert: noJava,
  }),
];
