/** SASL's PLAIN mechanism: one message with name and password. Source: RFC 4616, PlainSaslServer. */
import { MESSAGE_BYTES_MAX, IMPERSONATION_REJECTED, refused, type SaslServer } from "./server";

export interface PlainLogin {
  /** Who the client wants to act as; empty for itself. */
  readonly authorizationId: string;
  readonly user: string;
  readonly password: string;
}

const utf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

export function writePlain({ authorizationId, user, password }: PlainLogin): Uint8Array {
  return new TextEncoder().encode(`${authorizationId}\0${user}\0${password}`);
}

/** Returns undefined if the message does not have three parts, or lacks name or password. */
export function readPlain(message: Uint8Array): PlainLogin | undefined {
  if (message.length > MESSAGE_BYTES_MAX) return undefined;
  let parts: string[];
  try {
    parts = utf8.decode(message).split("\0");
  } catch {
    return undefined;
  }
  const [authorizationId, user, password] = parts;
  if (authorizationId === undefined || !user || !password || parts.length > 3) return undefined;
  return { authorizationId, user, password };
}

/** `check` returns why the password is not that of the user, undefined if it is. */
export function plainServer(
  check: (user: string, password: string) => string | undefined | Promise<string | undefined>,
): SaslServer {
  return {
    mechanism: "PLAIN",
    async next(response) {
      const login = readPlain(response);
      if (login === undefined) return refused("the PLAIN message is malformed");
      const { authorizationId, user, password } = login;
      if (authorizationId !== "" && authorizationId !== user) return refused(IMPERSONATION_REJECTED, user);
      const reason = await check(user, password);
      if (reason !== undefined) return refused(reason, user);
      return { state: "accepted", challenge: new Uint8Array(0), account: { user } };
    },
  };
}
