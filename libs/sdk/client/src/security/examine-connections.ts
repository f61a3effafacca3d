import type { ClientOptions, KafkaClientErrorShape } from "../api";
import { calls } from "../calls";
import { isClientError } from "../client-error";
import { Connection } from "../connection";
import { readOptions } from "../options";
import { parseAddress } from "../parse-address";
import { settingsThatDoNotFit } from "./closed-early";
import type { NodeCertificate } from "./node-certificate";
import { TlsConnector } from "./tls-connector";

/** What happened when a client with these options connected to an address. */
export interface ConnectionReport {
  address: string;
  /** Why the address cannot be used; the message gives the cause and the remedy. */
  error: KafkaClientErrorShape | null;
  /** Absent without TLS, or if no certificate was accepted. */
  tls?: NodeCertificate;
}

const ANSWER_MS = 10_000;

/** Tests each bootstrap address once: the TLS handshake, authentication, and a request that needs no permission. */
export function examineConnections(options: ClientOptions): Promise<ConnectionReport[]> {
  const { bootstrap, tls: given, sasl, clientId = "moldau-client" } = readOptions("examineConnections", options);
  const tls = given ? new TlsConnector(given === true ? {} : given) : undefined;
  return Promise.all(
    bootstrap.map(async (address): Promise<ConnectionReport> => {
      const node = parseAddress(address, { tls: given, sasl });
      const { connection, ready } = Connection.open({
        ...node,
        clientId,
        tls,
        sasl,
        whyClosed: (stage) => settingsThatDoNotFit(node, stage),
      });
      try {
        await ready;
        await connection.request(calls.metadata, { topics: [], allowAutoTopicCreation: false }, ANSWER_MS);
        return { address, error: null, ...shownBy(connection) };
      } catch (error) {
        if (!isClientError(error)) throw error;
        return { address, error, ...shownBy(connection) };
      } finally {
        connection.close();
      }
    }),
  );
}

function shownBy({ certificate }: Connection): Pick<ConnectionReport, "tls"> {
  return certificate === undefined ? {} : { tls: certificate };
}
