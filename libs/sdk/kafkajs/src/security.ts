// Turns `ssl`, `socketFactory` and `sasl` into options of the client.
import { isIP } from "node:net";
import type { ConnectionOptions } from "node:tls";
import { type ConnectionHooks, type CustomSasl, KafkaClientError, KafkaError, type SaslOptions } from "@moldau/client";
import { type KafkaConfig, KafkaJSSASLAuthenticationError, type Logger, type Mechanism, type SASLOptions } from "./api";

const LENGTH_BYTES = 4;

/** `ssl` goes to Node unchanged, so that every option of `tls.connect` takes effect. */
export async function socketOpenerOf({ ssl, socketFactory }: KafkaConfig): Promise<ConnectionHooks["openSocket"]> {
  if (socketFactory) {
    return ({ host, port }, onConnect) =>
      socketFactory({ host, port, ssl: (ssl ?? null) as ConnectionOptions, onConnect });
  }
  if (!ssl) return undefined;
  const { connect } = await import("node:tls");
  return (to, onConnect) =>
    connect({ servername: isIP(to.host) ? undefined : to.host, ...to, ...(ssl === true ? {} : ssl) }, onConnect);
}

export function saslOf({ sasl: given }: KafkaConfig, logger: Logger): { builtIn?: SaslOptions; custom?: CustomSasl } {
  if (!given) return {};
  if ("authenticationProvider" in given) return { custom: customSaslOf(given, logger) };
  const sasl = { ...given, mechanism: String(given.mechanism).toLowerCase() } as SASLOptions;
  const mechanism = sasl.mechanism.toUpperCase();
  const invalid = (problem: string) => new KafkaJSSASLAuthenticationError(`SASL ${mechanism}: ${problem}`);
  switch (sasl.mechanism) {
    case "plain":
    case "scram-sha-256":
    case "scram-sha-512": {
      const { username, password } = sasl;
      if (typeof username !== "string" || typeof password !== "string") throw invalid("set username and password");
      if ("authorizationIdentity" in sasl && sasl.authorizationIdentity && sasl.mechanism === "plain") {
        return { custom: singleMessage(mechanism, [String(sasl.authorizationIdentity), username, password]) };
      }
      return { builtIn: { mechanism, username, password } as SaslOptions };
    }
    case "oauthbearer":
      if (typeof sasl.oauthBearerProvider !== "function") throw invalid("set oauthBearerProvider to a function");
      return { custom: bearerSaslOf(sasl.oauthBearerProvider) };
    case "aws": {
      const required = [sasl.authorizationIdentity, sasl.accessKeyId, sasl.secretAccessKey];
      if (!required.every(Boolean)) throw invalid("set authorizationIdentity, accessKeyId and secretAccessKey");
      return { custom: singleMessage(mechanism, [...required, sasl.sessionToken ?? ""]) };
    }
    default:
      throw invalid("this mechanism needs an authenticationProvider");
  }
}

function singleMessage(mechanism: string, fields: readonly string[]): CustomSasl {
  return { mechanism, authenticate: async (_node, exchange) => void (await exchange(Buffer.from(fields.join("\0")))) };
}

/** The provider returns extensions with each token, whereas the client's own option has fixed ones. */
function bearerSaslOf(provider: () => Promise<{ value: string; extensions?: Record<string, string> }>): CustomSasl {
  const mechanism = "OAUTHBEARER";
  return {
    mechanism,
    async authenticate(_node, exchange) {
      const { saslClient } = await import("@moldau/sasl");
      const { value: token, extensions } = await (async () => provider())().catch((cause: unknown) => {
        // The error is retriable, because the issuer may be back in a moment.
        throw new KafkaClientError(`oauthBearerProvider failed: ${String(cause)}`, KafkaError.NETWORK_EXCEPTION, {
          cause,
        });
      });
      const client = saslClient({ mechanism, token, extensions }, "");
      let message: Uint8Array | undefined = client.first();
      while (message !== undefined) message = client.next(await exchange(message));
    },
  };
}

function customSaslOf(sasl: Mechanism, logger: Logger): CustomSasl {
  const mechanism = sasl.mechanism.toUpperCase();
  return {
    mechanism,
    authenticate: ({ host, port }, exchange) =>
      sasl
        .authenticationProvider({
          host,
          port,
          logger: logger.namespace(`SaslAuthenticator-${mechanism}`),
          async saslAuthenticate({ request, response }) {
            const received = await exchange((await request.encode()).subarray(LENGTH_BYTES));
            const withLength = Buffer.concat([Buffer.alloc(LENGTH_BYTES), received]);
            withLength.writeInt32BE(received.length);
            return response?.parse(await response.decode(withLength));
          },
        })
        .authenticate(),
  };
}
