import { KafkaError } from "@moldau/base";
import { isClientError } from "../client-error";
import { Connection } from "../connection";
import { saslHandshake } from "./authenticate";
import { TlsConnector } from "./tls-connector";
import { isResponseNotTls } from "./tls-failure";

/** What a port expects of its clients, as far as that can be found out without authentication. */
export interface ListenerFacts {
  /** Undefined if nothing answered as a Kafka node does. */
  encrypted: boolean | undefined;
  /** The SASL mechanisms; undefined if the listener has no SASL, or did not report them. */
  mechanisms: readonly string[] | undefined;
  /** The port responds, but neither with Kafka's protocol nor with TLS. */
  isOtherProtocol?: true;
}

const EXAMINE_MS = 3_000;

/** Connects in plaintext first, then with TLS, trusting any certificate. Sends nothing that belongs to the client. */
export async function examineListener(address: { host: string; port: number }): Promise<ListenerFacts> {
  for (const tls of [undefined, new TlsConnector({ rejectUnauthorized: false })]) {
    const encrypted = tls !== undefined;
    const options = { ...address, clientId: "moldau-client", connectMs: EXAMINE_MS, tls };
    const { connection, ready } = Connection.open(options);
    try {
      await ready;
      return { encrypted, mechanisms: await mechanismsOf(connection) };
    } catch (error) {
      if (isClientError(error) && isResponseNotTls(error)) {
        return { encrypted: undefined, mechanisms: undefined, isOtherProtocol: true };
      }
      // The listener uses TLS, and rejects clients without a certificate.
      if (encrypted && isClientError(error) && !error.retriable) return { encrypted, mechanisms: undefined };
    } finally {
      connection.close();
    }
  }
  return { encrypted: undefined, mechanisms: undefined };
}

/** A mechanism that does not exist is rejected with a list of those that do. */
async function mechanismsOf(connection: Connection): Promise<readonly string[] | undefined> {
  const answer = await connection.request(saslHandshake, { mechanism: "" }, EXAMINE_MS).catch(() => undefined);
  return answer?.errorCode === KafkaError.UNSUPPORTED_SASL_MECHANISM ? answer.mechanisms : undefined;
}
