import { type ConfigDefinition, define } from "./definition";
import { javaClass } from "./java-classes";

const low = { importance: "low" } as const;
const perBroker = { mode: "per-broker" } as const;
const noJava = "there is no Java here";

const protocols = ["TLSv1.3", "TLSv1.2", "TLSv1.1", "TLSv1"];

/**
 * Keys about TLS. Each may be given for one listener, as `listener.name.NAME.KEY`. Source: SslConfigs, BrokerSecurityConfigs.
 */
export const tlsRows: readonly ConfigDefinition[] = [
  define(
    "string",
    "ssl.keystore.location",
    null,
    "File with the private key and its certificates: PEM, PKCS12 or JKS.",
    {
      ...perBroker,
    },
  ),
  define("string", "ssl.keystore.type", "JKS", "Format of the key store.", {
    ...perBroker,
    inert: "the file's content tells its format",
  }),
  define("password", "ssl.keystore.password", null, "Password of the key store; PEM has none.", perBroker),
  define("password", "ssl.keystore.key", null, "The private key itself, as PEM, in place of a file.", perBroker),
  define(
    "password",
    "ssl.keystore.certificate.chain",
    null,
    "The certificates of ssl.keystore.key, as PEM.",
    perBroker,
  ),
  define(
    "password",
    "ssl.key.password",
    null,
    "Password of the private key. Default: that of the key store.",
    perBroker,
  ),
  define(
    "string",
    "ssl.truststore.location",
    null,
    "Truststore with the certificate authorities (CAs) that issue client certificates.",
    perBroker,
  ),
  define("string", "ssl.truststore.type", "JKS", "Format of the trust store.", {
    ...perBroker,
    inert: "the file's content tells its format",
  }),
  define("password", "ssl.truststore.password", null, "Password of the trust store.", perBroker),
  define("password", "ssl.truststore.certificates", null, "Trusted certificates themselves, as PEM.", perBroker),
  define(
    "string",
    "ssl.client.auth",
    "none",
    "Whether clients authenticate with a certificate (mutual TLS): required, requested (an invalid certificate is rejected), or none. With SASL_SSL only the listener's own key counts.",
    { ...perBroker, allowed: ["required", "requested", "none"] },
  ),
  define("list", "ssl.enabled.protocols", "TLSv1.2,TLSv1.3", "Accepted versions of TLS; older ones are not safe.", {
    ...perBroker,
    allowed: protocols,
  }),
  define(
    "list",
    "ssl.cipher.suites",
    "",
    "Accepted cipher suites, by the names of IANA or OpenSSL; empty for the usual.",
    {
      ...perBroker,
    },
  ),
  define(
    "string",
    "ssl.principal.mapping.rules",
    "DEFAULT",
    "How a certificate's name becomes a user (KIP-371): RULE:pattern/replacement/[L|U], separated by commas, or DEFAULT for the whole name.",
    low,
  ),
  define("boolean", "ssl.allow.dn.changes", false, "Whether a renewed certificate may have another name.", low),
  define(
    "boolean",
    "ssl.allow.san.changes",
    false,
    "Whether a renewed certificate may lack a host of the old one.",
    low,
  ),
  define(
    "string",
    "ssl.endpoint.identification.algorithm",
    "https",
    "How clients check the server's name. Kafka's brokers are each other's clients.",
    { ...low, ...perBroker, inert: "nodes know each other by certificates of their own" },
  ),
  define("string", "ssl.protocol", "TLSv1.3", "The version of TLS that Java prepares.", {
    ...perBroker,
    inert: "ssl.enabled.protocols decides",
  }),
  define("string", "ssl.provider", null, "Java's security provider.", { ...perBroker, inert: noJava }),
  define("string", "ssl.secure.random.implementation", null, "Java's source of random numbers.", {
    ...low,
    ...perBroker,
    inert: noJava,
  }),
  define("string", "ssl.keymanager.algorithm", "SunX509", "Java's way to choose a key.", {
    ...perBroker,
    inert: noJava,
  }),
  define("string", "ssl.trustmanager.algorithm", "PKIX", "Java's way to check certificates.", {
    ...perBroker,
    inert: noJava,
  }),
  define("class", "ssl.engine.factory.class", null, "Java class that provides TLS.", {
    ...low,
    ...perBroker,
    check: javaClass(["org.apache.kafka.common.security.ssl.DefaultSslEngineFactory"], "give the ssl.keystore keys"),
    inert: noJava,
  }),
  define("string", "security.providers", null, "Java classes that create security providers.", {
    ...low,
    check: javaClass([], "leave it out; TLS is OpenSSL's"),
    inert: noJava,
  }),
];
