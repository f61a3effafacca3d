import { LoginError, type Mechanism, type SaslClient } from "./mechanism";
import { oauthClient } from "./oauth-client";
import { writePlain } from "./plain";
import { scramClient } from "./scram/scram-client";

export interface ClientLogin {
  readonly mechanism: Mechanism;
  /** With a delegation token, its id. */
  readonly username?: string | undefined;
  /** With a delegation token, its HMAC in base64. */
  readonly password?: string | undefined;
  /** The token for OAUTHBEARER. */
  readonly token?: string | undefined;
  /** Name and password are those of a delegation token; only with SCRAM. */
  readonly byDelegationToken?: boolean | undefined;
  /** Whether SCRAM requests that the server reject the password if that of another mechanism was set later. */
  readonly latestPasswordOnly?: boolean | undefined;
  /** The extensions that OAUTHBEARER sends beside the token (KIP-342). */
  readonly extensions?: Readonly<Record<string, string>> | undefined;
}

/**
 * Begins a login. `nonce`: random text without commas, new for each login; SCRAM needs it.
 * @throws LoginError if the login lacks what its mechanism needs
 */
export function saslClient(login: ClientLogin, nonce: string): SaslClient {
  const { mechanism, username = "", password = "" } = login;
  if (mechanism === "OAUTHBEARER") {
    if (!login.token) throw new LoginError("OAUTHBEARER needs a token");
    return oauthClient(login.token, login.extensions);
  }
  if (username === "" || password === "") throw new LoginError(`${mechanism} needs a username and a password`);
  if (mechanism !== "PLAIN") return scramClient({ ...login, mechanism, username, password }, nonce);
  if (login.byDelegationToken) throw new LoginError("a delegation token requires SCRAM-SHA-256 or SCRAM-SHA-512");
  if (`${username}${password}`.includes("\0")) {
    throw new LoginError("with PLAIN, the username and password must not contain a NUL character");
  }
  return {
    mechanism,
    first: () => writePlain({ authorizationId: "", user: username, password }),
    next: () => undefined,
  };
}
