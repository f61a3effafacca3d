/** How clients log in at a listener, from its configuration as it is at the time of each login. */
import { randomBytes } from "node:crypto";
import { ConfigError, type DynamicConfig, listenerSecurity, type ListenerSecurity, splitList } from "@moldau/config";
import {
  accountOfToken,
  type JaasModule,
  type Mechanism,
  mechanisms as knownMechanisms,
  oauthServer,
  plainAccounts,
  plainServer,
  readJaas,
  readToken,
  refused,
  type SaslServer,
  scramServer,
  type TokenRules,
} from "@moldau/sasl";
import type { Accounts } from "./accounts";
import { modulesOf } from "./java-options";
import type { TokenKeys } from "./token-keys";

export interface ListenerLoginsOptions {
  readonly config: Pick<DynamicConfig, "string" | "isSet">;
  readonly listener: string;
  readonly accounts: Accounts;
  /** The sections of the file that KAFKA_OPTS names. Only PLAIN reads it: the variable may be meant for a client. */
  readonly loginFile: () => ReadonlyMap<string, readonly JaasModule[]>;
  /** The keys at an address; the same object for the same address. @throws ConfigError */
  keysAt(url: string): TokenKeys;
  nowMs(): number;
}

const PLAIN_MODULE = "org.apache.kafka.common.security.plain.PlainLoginModule";
/** As `sasl.oauthbearer.expected.audience`: tokens for everybody. */
const ANY_AUDIENCE = "*";

export class ListenerLogins {
  private readonly security: ListenerSecurity;
  private configured: { text: string | undefined; accounts: ReadonlyMap<string, string> } | undefined;

  /** @throws ConfigError if nobody could log in */
  constructor(private readonly options: ListenerLoginsOptions) {
    this.security = listenerSecurity(options.config, options.listener);
    this.check();
  }

  /** The mechanisms that are enabled and exist. */
  get mechanisms(): readonly Mechanism[] {
    const enabled = splitList((this.security.read("sasl.enabled.mechanisms") ?? "").toUpperCase());
    return knownMechanisms.filter((mechanism) => enabled.includes(mechanism));
  }

  maxSessionMs(mechanism: string): number {
    return Math.max(0, Number(this.security.read("connections.max.reauth.ms", mechanism)));
  }

  get maxReceiveBytes(): number {
    return Number(this.security.read("sasl.server.max.receive.size"));
  }

  /** `host`: the client's. */
  begin(mechanism: Mechanism, host: string): SaslServer {
    const { accounts } = this.options;
    switch (mechanism) {
      case "PLAIN":
        return plainServer((user, password) => accounts.checkPassword(user, password, this.plainAccounts(), host));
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

  private async checkToken(text: string) {
    const token = readToken(text);
    if (typeof token === "string") return refused(token);
    if (!(await this.tokenKeys().hasSigned(token))) return refused("none of the known keys has signed the token");
    return accountOfToken(token, this.tokenRules(), this.options.nowMs());
  }

  private tokenKeys(): TokenKeys {
    const url = this.security.read("sasl.oauthbearer.jwks.endpoint.url", "OAUTHBEARER");
    if (!url) {
      throw this.problem("OAUTHBEARER needs sasl.oauthbearer.jwks.endpoint.url, where the keys are that sign tokens");
    }
    return this.options.keysAt(url);
  }

  private tokenRules(): TokenRules {
    const read = (key: string) => this.security.read(key, "OAUTHBEARER") ?? "";
    const isTrue = (key: string) => read(key).trim().toLowerCase() === "true";
    const audiences = splitList(read("sasl.oauthbearer.expected.audience"));
    const issuer = read("sasl.oauthbearer.expected.issuer") || undefined;
    if (audiences.length === 0 && !isTrue("sasl.oauthbearer.allow.unverified.audience")) {
      const remedy = `sasl.oauthbearer.expected.audience must name this cluster's (or be ${ANY_AUDIENCE})`;
      throw this.problem(`whoever gets a token for another service could log in here: ${remedy}`);
    }
    // Large providers sign the tokens of all their customers with the same keys.
    if (issuer === undefined && !isTrue("sasl.oauthbearer.allow.unverified.issuer")) {
      const remedy = "set sasl.oauthbearer.expected.issuer (or sasl.oauthbearer.allow.unverified.issuer=true)";
      throw this.problem(`whoever gets a token from another issuer with these keys could log in here: ${remedy}`);
    }
    return {
      audiences: audiences.length === 0 || audiences.includes(ANY_AUDIENCE) ? "any" : audiences,
      issuer,
      skewMs: Number(read("sasl.oauthbearer.clock.skew.seconds")) * 1000,
      subjectClaim: read("sasl.oauthbearer.sub.claim.name"),
    };
  }

  /** The accounts of the listener's configuration, or else of the file that KAFKA_OPTS names. */
  private plainAccounts(): ReadonlyMap<string, string> {
    const text = this.security.read("sasl.jaas.config", "PLAIN");
    if (this.configured === undefined || this.configured.text !== text) {
      this.configured = { text, accounts: this.readAccounts(text) };
    }
    return this.configured.accounts;
  }

  private readAccounts(text: string | undefined): ReadonlyMap<string, string> {
    const { loginFile, listener } = this.options;
    if (!text) {
      const module = modulesOf(loginFile(), listener).find(({ className }) => className === PLAIN_MODULE);
      return module === undefined ? new Map() : plainAccounts(module);
    }
    try {
      return plainAccounts(readJaas(text));
    } catch (error) {
      throw this.problem(`sasl.jaas.config for PLAIN: ${(error as Error).message}`);
    }
  }

  private check(): void {
    const { mechanisms } = this;
    if (mechanisms.length === 0) {
      const given = this.security.read("sasl.enabled.mechanisms") ?? "";
      throw this.problem(
        `sasl.enabled.mechanisms is ${given}; it must contain at least one of ${knownMechanisms.join(", ")}`,
      );
    }
    if (mechanisms.includes("PLAIN")) this.plainAccounts();
    if (!mechanisms.includes("OAUTHBEARER")) return;
    this.tokenRules();
    this.tokenKeys();
  }

  private problem(text: string): ConfigError {
    return new ConfigError(`listener ${this.options.listener}: ${text}`);
  }
}
