import { formatAddress, KafkaError } from "@moldau/base";
import { KafkaClientError } from "../client-error";
import type { EarlyStage } from "./early-stage";
import { examineListener } from "./examine-listener";

/**
 * Examines a listener that has closed a new connection, because Kafka's protocol has no error for wrong TLS or SASL settings.
 * Returns an error if the client's settings do not fit the listener. Otherwise it returns undefined, and another attempt may
 * help.
 */
export async function settingsThatDoNotFit(
  node: { host: string; port: number },
  stage: EarlyStage,
): Promise<KafkaClientError | undefined> {
  const { encrypted, mechanisms, isOtherProtocol } = await examineListener(node);
  const address = formatAddress(node.host, node.port);
  const permanentError = (text: string): KafkaClientError =>
    new KafkaClientError(`${address} ${text}`, KafkaError.SASL_AUTHENTICATION_FAILED);
  if (isOtherProtocol) {
    return permanentError(
      "is not a Kafka listener, and may be an HTTP port; use the port of a Kafka listener (usually 9092)",
    );
  }
  if (stage === "TLS handshake" && encrypted === false) {
    const protocol = mechanisms === undefined ? "PLAINTEXT" : "SASL_PLAINTEXT";
    return permanentError(`does not use TLS; omit \`tls\` (security.protocol=${protocol}), or connect to another port`);
  }
  if (stage === "first answer" && encrypted === true) {
    return permanentError("expects TLS; set `tls` (security.protocol=SSL, or SASL_SSL with SASL authentication)");
  }
  if (stage === "first request" && mechanisms !== undefined) {
    const protocol = encrypted === true ? "SASL_SSL" : "SASL_PLAINTEXT";
    return permanentError(
      `expects SASL authentication with ${mechanisms.join(" or ")}; ` +
        `set \`sasl\` (security.protocol=${protocol}, sasl.mechanism, sasl.jaas.config)`,
    );
  }
  return undefined;
}
