/** A private key with its certificates: a file, whose content tells its format, or PEM text (KIP-651). */
export interface KeyStoreSettings {
  location?: string | undefined;
  /** The bytes of the file at `location`, which is then not read. */
  content?: Buffer | undefined;
  password?: string | undefined;
  key?: string | undefined;
  certificateChain?: string | undefined;
  keyPassword?: string | undefined;
  /** Of several keys in the store, a client prefers one that a CA has issued. */
  isOfClient?: boolean | undefined;
}

/** The certificates that are trusted: a file, or PEM text. */
export interface TrustStoreSettings {
  location?: string | undefined;
  /** The bytes of the file at `location`, which is then not read. */
  content?: Buffer | undefined;
  password?: string | undefined;
  certificates?: string | undefined;
}

export type ClientAuth = "none" | "requested" | "required";

/** What Kafka's `ssl.*` keys say, in a broker's configuration or a client's. */
export interface TlsSettings {
  keystore?: KeyStoreSettings | undefined;
  truststore?: TrustStoreSettings | undefined;
  /** `TLSv1.2`, `TLSv1.3`. */
  protocols: readonly string[];
  /** IANA's or OpenSSL's names; empty for the default. */
  cipherSuites: readonly string[];
  clientAuth: ClientAuth;
  /** `https`: the server's certificate must name its host. Empty: any name will do. */
  endpointIdentification: string;
  /** Whether a renewed certificate may have another subject, or lack a name of the old one. Default: it may. */
  allowsDnChanges?: boolean | undefined;
  allowsSanChanges?: boolean | undefined;
}

/** Reads the settings; `read` returns the value of a key such as `ssl.keystore.location`, undefined if it has none. */
export function tlsSettingsOf(read: (key: string) => string | undefined): TlsSettings {
  const text = (key: string): string | undefined => read(key)?.trim() || undefined;
  const list = (key: string): string[] => (text(key) ?? "").split(",").flatMap((item) => item.trim() || []);
  const keystore = {
    location: text("ssl.keystore.location"),
    password: read("ssl.keystore.password"),
    key: text("ssl.keystore.key"),
    certificateChain: text("ssl.keystore.certificate.chain"),
    keyPassword: read("ssl.key.password"),
  };
  const truststore = {
    location: text("ssl.truststore.location"),
    password: read("ssl.truststore.password"),
    certificates: text("ssl.truststore.certificates"),
  };
  const protocols = list("ssl.enabled.protocols");
  return {
    keystore: (keystore.location ?? keystore.key ?? keystore.certificateChain) ? keystore : undefined,
    truststore: (truststore.location ?? truststore.certificates) ? truststore : undefined,
    protocols: protocols.length === 0 ? ["TLSv1.2", "TLSv1.3"] : protocols,
    cipherSuites: list("ssl.cipher.suites"),
    clientAuth: (text("ssl.client.auth")?.toLowerCase() ?? "none") as ClientAuth,
    endpointIdentification: read("ssl.endpoint.identification.algorithm")?.trim().toLowerCase() ?? "https",
    allowsDnChanges: isAllowed(text("ssl.allow.dn.changes")),
    allowsSanChanges: isAllowed(text("ssl.allow.san.changes")),
  };
}

/** An unset key allows the change, because only brokers have the `ssl.allow.*.changes` keys. */
function isAllowed(value: string | undefined): boolean {
  return value?.toLowerCase() !== "false";
}
