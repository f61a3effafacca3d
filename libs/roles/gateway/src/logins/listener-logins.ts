/** What a listener needs to authenticate clients. Its configuration is read again for each authentication. */
import { randomBytes } from "node:crypto";
import { type Accounts, LoginSettings, type LoginSources } from "@moldau/host";
import {
  type Account,
  accountOfToken,
  type Mechanism,
  oauthServer,
  plainServer,
  readToken,
  refused,
  type SaslServer,
  scramServer,
} from "@moldau/sasl";
import type { TokenKeys } from "./token-keys";

export interface ListenerLoginsOptions extends LoginSources {
  readonly accounts: Accounts;
  /** Returns the token signing keys at a URL, always as the same object for the same URL. @throws ConfigError */
  keysAt(url: string): TokenKeys;
  nowMs(): number;
}

export class ListenerLogins extends LoginSettings {
  /** The enabled mechanisms that could not be served when the listener opened, with the reasons. */
  readonly unserved: ReadonlyMap<string, string>;

  /** @throws ConfigError if no client could authenticate */
  constructor(private readonly options: ListenerLoginsOptions) {
    super(options);
    this.unserved = this.check(options.keysAt);
  }

  /** Returns what a client of this mechanism is told, if it is enabled but cannot be served. */
  rejectionOf(mechanism: string): string | undefined {
    const reason = this.whyUnserved(mechanism, this.options.keysAt);
    // The error of a JAAS configuration may quote a password.
    return reason && mechanism === "PLAIN" ? "the listener's PLAIN accounts are invalid; see the server's log" : reason;
  }

  /** Begins a SASL exchange. `host` is the client's host. */
  begin(mechanism: Mechanism, host: string): SaslServer {
    const { accounts } = this.options;
    switch (mechanism) {
      case "PLAIN":
        return plainServer((user, password) =>
          this.hasOnlyPlainAccounts
            ? accounts.checkConfigured(user, password, this.plainAccounts())
            : accounts.checkPassword(user, password, this.plainAccounts(), host),
        );
      case "OAUTHBEARER":
        return oauthServer((token) => this.checkToken(token));
      default:
        return scramServer({
          mechanism,
          nonce: randomBytes(24).toString("base64url"),
          find: (name, byDelegationToken) => accounts.forScram(mechanism, name, byDelegationToken, host),
          isLatest: (name) => accounts.latestMechanism(name, this.mechanisms) === mechanism,
        });
    }
  }

  /** Whether a session's account has been removed. An OAuth token cannot be revoked; its session ends when it expires. */
  isRevoked(account: Account, mechanism: string): boolean {
    if (mechanism === "OAUTHBEARER" || this.options.accounts.exists(account)) return false;
    try {
      return mechanism !== "PLAIN" || !this.plainAccounts().has(account.user);
    } catch {
      // An unreadable list of accounts revokes nothing, and is reported at each authentication.
      return false;
    }
  }

  private async checkToken(text: string) {
    const token = readToken(text);
    if (typeof token === "string") return refused(token);
    if (!(await this.options.keysAt(this.keysUrl()).hasSigned(token)))
      return refused("the token is not signed by any known key");
    return accountOfToken(token, this.tokenRules(), this.options.nowMs());
  }
}
