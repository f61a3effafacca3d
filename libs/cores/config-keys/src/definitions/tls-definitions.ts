import type { KeyDeclarations } from "./definition";
import { javaClass } from "./java-classes";

const low = { importance: "low" } as const;
const perBroker = { mode: "per-broker" } as const;
const noJava = "Moldau does not run on Java";

const protocols = ["TLSv1.3", "TLSv1.2", "TLSv1.1", "TLSv1"];

/**
 * Keys about TLS. Each may be given for one listener, as `listener.name.NAME.KEY`. Source: SslConfigs, BrokerSecurityConfigs.
 */
export const tlsRows = {
  "ssl.keystore.location": {
    type: "string",
    documentation: "Keystore file with the private key and its certificate chain: PEM, PKCS12 or JKS.",
    ...perBroker,
  },
  "ssl.keystore.type": {
    type: "string",
    default: "JKS",
    documentation: "Format of the keystore.",
    ...perBroker,
    inert: "the format is detected from the file's content",
  },
  "ssl.keystore.password": {
    type: "password",
    documentation: "Password of the keystore; not used for PEM.",
    ...perBroker,
  },
  "ssl.keystore.key": {
    type: "password",
    documentation: "The private key in PEM format, instead of a keystore file.",
    ...perBroker,
  },
  "ssl.keystore.certificate.chain": {
    type: "password",
    documentation: "The certificate chain for ssl.keystore.key, in PEM format.",
    ...perBroker,
  },
  "ssl.key.password": {
    type: "password",
    documentation: "Password of the private key. Default: the keystore password.",
    ...perBroker,
  },
  "ssl.truststore.location": {
    type: "string",
    documentation: "Truststore with the certificate authorities (CAs) that issue client certificates.",
    ...perBroker,
  },
  "ssl.truststore.type": {
    type: "string",
    default: "JKS",
    documentation: "Format of the truststore.",
    ...perBroker,
    inert: "the format is detected from the file's content",
  },
  "ssl.truststore.password": { type: "password", documentation: "Password of the truststore.", ...perBroker },
  "ssl.truststore.certificates": {
    type: "password",
    documentation: "The trusted certificates in PEM format, instead of a truststore file.",
    ...perBroker,
  },
  "ssl.client.auth": {
    type: "string",
    default: "none",
    documentation:
      "Whether clients authenticate with a certificate (mutual TLS): " +
      "required, requested (an invalid certificate is rejected), or none. " +
      "A SASL_SSL listener uses only the key with its listener prefix.",
    ...perBroker,
    values: ["required", "requested", "none"],
  },
  "ssl.enabled.protocols": {
    type: "list",
    default: ["TLSv1.2", "TLSv1.3"],
    documentation: "The enabled TLS versions; older versions are insecure and not supported.",
    ...perBroker,
    values: protocols,
  },
  "ssl.cipher.suites": {
    type: "list",
    default: [],
    documentation: "The enabled cipher suites, by IANA or OpenSSL name; empty for the defaults.",
    ...perBroker,
  },
  "ssl.principal.mapping.rules": {
    type: "string",
    default: "DEFAULT",
    documentation:
      "Rules that map a certificate's distinguished name to a principal (KIP-371): " +
      "RULE:pattern/replacement/[L|U], separated by commas, or DEFAULT for the whole name.",
    ...low,
  },
  "ssl.allow.dn.changes": {
    type: "boolean",
    default: false,
    documentation: "Whether a renewed certificate may have a different distinguished name.",
    ...low,
  },
  "ssl.allow.san.changes": {
    type: "boolean",
    default: false,
    documentation: "Whether a renewed certificate may lack subject alternative names of the previous certificate.",
    ...low,
  },
  "ssl.endpoint.identification.algorithm": {
    type: "string",
    default: "https",
    documentation:
      "With https, a node verifies the host name in the certificate of another node's listener. An empty value disables that.",
    ...low,
    ...perBroker,
  },
  "ssl.protocol": {
    type: "string",
    default: "TLSv1.3",
    documentation: "The protocol of Java's SSLContext.",
    ...perBroker,
    inert: "ssl.enabled.protocols decides",
  },
  "ssl.provider": { type: "string", documentation: "Java's security provider.", ...perBroker, inert: noJava },
  "ssl.secure.random.implementation": {
    type: "string",
    documentation: "Java's SecureRandom implementation.",
    ...low,
    ...perBroker,
    inert: noJava,
  },
  "ssl.keymanager.algorithm": {
    type: "string",
    default: "SunX509",
    documentation: "Algorithm of Java's key manager factory.",
    ...perBroker,
    inert: noJava,
  },
  "ssl.trustmanager.algorithm": {
    type: "string",
    default: "PKIX",
    documentation: "Algorithm of Java's trust manager factory.",
    ...perBroker,
    inert: noJava,
  },
  "ssl.engine.factory.class": {
    type: "class",
    documentation: "Java class that provides TLS.",
    ...low,
    ...perBroker,
    check: javaClass(
      ["org.apache.kafka.common.security.ssl.DefaultSslEngineFactory"],
      "set the ssl.keystore keys instead",
    ),
    inert: noJava,
  },
  "security.providers": {
    type: "string",
    documentation: "Java classes that create security providers.",
    ...low,
    check: javaClass([], "remove it; Moldau uses OpenSSL for TLS"),
    inert: noJava,
  },
} as const satisfies KeyDeclarations;
