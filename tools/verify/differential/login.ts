// Logs in by SASL, as clients do: SaslHandshake, then SaslAuthenticate until both sides are content.
import { ApiKey, apis, Reader, readResponseHeader } from "@moldau/protocol";
import { type ClientLogin, LoginError, saslClient } from "@moldau/sasl";
import type { ConnectionOptions, Send } from "./connection";
import { requestBytes } from "./request";

/** How a login went, without what is random in it. */
export interface LoginResult {
  /** The API that refused it, or "client" if the client did not accept the server's message. */
  readonly refusedBy?: string;
  readonly errorCode?: number;
  readonly isClosed?: boolean;
  /** Whether the client has to log in again after some time. */
  readonly expires?: boolean;
}

let logins = 0;

export async function logIn(send: Send, login: ClientLogin): Promise<LoginResult> {
  const refused = (api: string, errorCode: number | undefined): LoginResult =>
    errorCode === undefined ? { refusedBy: api, isClosed: true } : { refusedBy: api, errorCode };
  const handshake = await ask(send, ApiKey.SaslHandshake, 1, { mechanism: login.mechanism });
  if (handshake?.errorCode !== 0) return refused("SaslHandshake", handshake?.errorCode);
  const client = saslClient(login, `differential${++logins}`);
  for (let message: Uint8Array | undefined = client.first(); ;) {
    const answer = await ask(send, ApiKey.SaslAuthenticate, 2, { authBytes: message });
    if (answer?.errorCode !== 0) return refused("SaslAuthenticate", answer?.errorCode);
    try {
      message = client.next(answer.authBytes!);
    } catch (error) {
      if (error instanceof LoginError) return { refusedBy: "client" };
      throw error;
    }
    if (message === undefined) return { expires: answer.sessionLifetimeMs! > 0 };
  }
}

/** For a connection that logs in with PLAIN. */
export const plainLogin = (username: string, password: string): ConnectionOptions =>
  loginWith({ mechanism: "PLAIN", username, password });

/** For a connection that logs in before its first request. */
export const loginWith = (login: ClientLogin): ConnectionOptions => ({
  login: async (send) => {
    const result = await logIn(send, login);
    if (result.refusedBy !== undefined) throw new Error(`refused login: ${JSON.stringify(result)}`);
  },
});

interface LoginAnswer {
  readonly errorCode: number;
  readonly authBytes?: Uint8Array;
  readonly sessionLifetimeMs?: number;
}

async function ask(send: Send, key: number, version: number, body: object): Promise<LoginAnswer | undefined> {
  const outcome = await send(requestBytes(key, version, body, 1)!);
  if (!("frame" in outcome)) return undefined;
  const reader = new Reader(outcome.frame);
  readResponseHeader(reader, key, version);
  return apis.get(key)!.readResponse(reader, version) as LoginAnswer;
}
