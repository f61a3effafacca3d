import { LoginError, type SaslClient } from "./mechanism";
import { readRefusal, writeOauthLogin } from "./oauth-messages";

/** The client's side of OAUTHBEARER. A rejection takes another round: the server explains it, and the client acknowledges that. */
export function oauthClient(token: string, extensions: Readonly<Record<string, string>> = {}): SaslClient {
  const first = writeOauthLogin({ authorizationId: "", token, extensions: new Map(Object.entries(extensions)) });
  let refusal: string | undefined;
  return {
    mechanism: "OAUTHBEARER",
    first: () => first,
    next(challenge) {
      if (refusal !== undefined) throw new LoginError(refusal);
      if (challenge.length === 0) return undefined;
      refusal = `the server rejected the token: ${readRefusal(challenge)}`;
      return Uint8Array.of(1);
    },
  };
}
