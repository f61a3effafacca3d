import {
  type Config,
  ConfigError,
  listenerSecurity,
  type ListenerSecurity,
  type NodeKey,
  splitList,
} from "@moldau/config";
import {
  type JaasModule,
  type Mechanism,
  mechanisms as knownMechanisms,
  plainAccounts,
  readJaas,
  type TokenRules,
} from "@moldau/sasl";
import { interBrokerListenerOf, isForControllers, parseListeners } from "../parse-listeners";
import { modulesOf } from "./java-options";

export interface LoginSources {
  readonly config: Pick<Config, "string" | "text" | "isSet" | "list">;
  readonly listener: string;
  /** The sections of the file that KAFKA_OPTS names. Only PLAIN reads it: the variable may be meant for a client. */
  readonly loginFile: () => ReadonlyMap<string, readonly JaasModule[]>;
}

const PLAIN_MODULE = "org.apache.kafka.common.security.plain.PlainLoginModule";
/** This value of `sasl.oauthbearer.expected.audience` accepts tokens for any audience. */
const ANY_AUDIENCE = "*";

/** The SASL settings of a listener, read from the configuration at each use. */
export class LoginSettings {
  private readonly security: ListenerSecurity;
  private configured: { text: string | undefined; accounts: ReadonlyMap<string, string> } | undefined;

  constructor(private readonly sources: LoginSources) {
    this.security = listenerSecurity(sources.config, sources.listener);
  }

  /** The mechanisms that are enabled and exist. */
  get mechanisms(): readonly Mechanism[] {
    const { enabled } = this;
    return knownMechanisms.filter((mechanism) => enabled.includes(mechanism));
  }

  private get enabled(): readonly string[] {
    return splitList((this.security.read("sasl.enabled.mechanisms") ?? "").toUpperCase());
  }

  maxSessionMs(mechanism: string): number {
    return Math.max(0, Number(this.security.read("connections.max.reauth.ms", mechanism)));
  }

  get maxReceiveBytes(): number {
    return Number(this.security.read("sasl.server.max.receive.size"));
  }

  protected keysUrl(): string {
    const url = this.security.read("sasl.oauthbearer.jwks.endpoint.url", "OAUTHBEARER");
    if (!url) {
      throw this.problem(
        "OAUTHBEARER needs sasl.oauthbearer.jwks.endpoint.url, the location of the keys that sign tokens",
      );
    }
    return url;
  }

  protected tokenRules(): TokenRules {
    const read = (key: NodeKey) => this.security.read(key, "OAUTHBEARER") ?? "";
    const isTrue = (key: NodeKey<"boolean">) => read(key).trim().toLowerCase() === "true";
    const audiences = splitList(read("sasl.oauthbearer.expected.audience"));
    const issuer = read("sasl.oauthbearer.expected.issuer") || undefined;
    if (audiences.length === 0 && !isTrue("sasl.oauthbearer.allow.unverified.audience")) {
      const remedy = `sasl.oauthbearer.expected.audience must name this cluster's audience (or be ${ANY_AUDIENCE})`;
      throw this.problem(`a token issued for another service would be accepted: ${remedy}`);
    }
    // Large providers sign the tokens of all their customers with the same keys.
    if (issuer === undefined && !isTrue("sasl.oauthbearer.allow.unverified.issuer")) {
      const remedy = "set sasl.oauthbearer.expected.issuer (or sasl.oauthbearer.allow.unverified.issuer=true)";
      throw this.problem(`a token from another issuer that uses these keys would be accepted: ${remedy}`);
    }
    return {
      audiences: audiences.length === 0 || audiences.includes(ANY_AUDIENCE) ? "any" : audiences,
      issuer,
      skewMs: Number(read("sasl.oauthbearer.clock.skew.seconds")) * 1000,
      subjectClaim: read("sasl.oauthbearer.sub.claim.name"),
    };
  }

  /** The accounts of the listener's configuration, or else of the file that KAFKA_OPTS names. */
  protected plainAccounts(): ReadonlyMap<string, string> {
    const text = this.security.read("sasl.jaas.config", "PLAIN");
    if (this.configured === undefined || this.configured.text !== text) {
      this.configured = { text, accounts: this.readAccounts(text) };
    }
    return this.configured.accounts;
  }

  /**
   * Whether PLAIN ignores the SCRAM accounts, as it always does in Kafka. That matters at a listener that is meant for nodes, and whose
   * JAAS accounts are the only way in: every user of the clients' listeners could otherwise enter there.
   */
  protected get hasOnlyPlainAccounts(): boolean {
    const { config, listener } = this.sources;
    if (this.mechanisms.some((each) => each.startsWith("SCRAM")) || this.plainAccounts().size === 0) return false;
    if (isForControllers(config, listener)) return true;
    const names = parseListeners("listeners", config.list("listeners")).map(({ name }) => name);
    const hasOthers = names.some((name) => name !== listener && name !== "RPC" && !isForControllers(config, name));
    return hasOthers && listener === interBrokerListenerOf(config);
  }

  private readAccounts(text: string | undefined): ReadonlyMap<string, string> {
    const { loginFile, listener } = this.sources;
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

  /**
   * Returns the reason for each enabled mechanism that cannot be served. `useKeys` gets the address of the keys that sign tokens.
   * @throws ConfigError if no client could authenticate
   */
  check(useKeys: (url: string) => unknown): ReadonlyMap<string, string> {
    const { mechanisms } = this;
    if (mechanisms.length === 0) {
      const given = this.security.read("sasl.enabled.mechanisms") ?? "";
      throw this.problem(
        `sasl.enabled.mechanisms is ${given}; it must contain at least one of ${knownMechanisms.join(", ")}`,
      );
    }
    const reasons = new Map<string, string>();
    for (const name of this.enabled) {
      const reason = this.whyUnserved(name, useKeys);
      if (reason !== undefined) reasons.set(name, reason);
    }
    if (mechanisms.every((name) => reasons.has(name))) throw new ConfigError([...reasons.values()].join("\n"));
    return reasons;
  }

  /** Returns the reason if the mechanism is enabled, but cannot be served. */
  protected whyUnserved(name: string, useKeys: (url: string) => unknown): string | undefined {
    if (!this.enabled.includes(name)) return undefined;
    try {
      if (name === "PLAIN") this.plainAccounts();
      else if (name === "OAUTHBEARER") {
        this.tokenRules();
        useKeys(this.keysUrl());
      } else if (!knownMechanisms.some((known) => known === name)) {
        throw this.problem(`${name} is not supported; use ${knownMechanisms.join(", ")}`);
      }
      return undefined;
    } catch (error) {
      if (error instanceof ConfigError) return error.message;
      throw error;
    }
  }

  private problem(text: string): ConfigError {
    return new ConfigError(`listener ${this.sources.listener}: ${text}`);
  }
}
