import { readOauthLogin, writeRefusal } from "./oauth-messages";
import { type Account, IMPERSONATION_REJECTED, type Refused, refused, type SaslServer } from "./server";

/**
 * The server's side of OAUTHBEARER. A rejected token takes another round: the client gets the reason as JSON, and acknowledges it.
 * Source: RFC 7628 section 3.2.3, OAuthBearerSaslServer.
 */
export function oauthServer(check: (token: string) => Promise<Account | Refused>): SaslServer {
  let refusal: Refused | undefined;
  return {
    mechanism: "OAUTHBEARER",
    async next(response) {
      if (refusal !== undefined) return refusal;
      const login = readOauthLogin(response);
      if (login === undefined) return refused("the OAUTHBEARER message is malformed");
      const found = await check(login.token);
      if ("state" in found) {
        refusal = found;
        return { state: "continues", challenge: writeRefusal(), refusal };
      }
      const { authorizationId } = login;
      if (authorizationId !== "" && authorizationId !== found.user) return refused(IMPERSONATION_REJECTED, found.user);
      return { state: "accepted", challenge: new Uint8Array(0), account: found };
    },
  };
}
