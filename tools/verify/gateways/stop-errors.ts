const INTERRUPTED_AUTHENTICATION =
  /^kafkajs: KafkaJS(NonRetriable|SASLAuthentication)Error: SASL SCRAM SHA512 authentication failed: (Connection error: read ECONNRESET|Closed connection|Not connected)(,|$)/;

/**
 * Whether no server could have prevented an error that an application got after a gateway received the signal. A call
 * of kafkajs fails if its server is killed during the authentication, also with Apache Kafka, because every error of
 * that exchange counts as final. Source: kafkajs's broker/saslAuthenticator/scram.js.
 */
export function isUnavoidable(error: string, signal: NodeJS.Signals): boolean {
  return signal === "SIGKILL" && INTERRUPTED_AUTHENTICATION.test(error);
}
