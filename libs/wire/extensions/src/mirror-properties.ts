// The settings of a Kafka client that a mirror's source may have.

/** Their values are paths, whose contents travel in `MirrorSource.files`. */
export const MIRROR_FILE_KEYS: readonly string[] = [
  "ssl.truststore.location",
  "ssl.keystore.location",
  "ssl.ca.location",
  "ssl.certificate.location",
  "ssl.key.location",
];

/** Whether a mirror uses this key of Java's clients or of librdkafka: those for TLS and SASL. */
export function isMirrorConnectionKey(key: string): boolean {
  return /^(security\.protocol$|enable\.ssl\.certificate\.verification$|ssl\.|sasl\.)/.test(key);
}
