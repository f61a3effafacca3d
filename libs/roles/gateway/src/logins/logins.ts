import { setTimeout as sleep } from "node:timers/promises";
import { atLeastMs, KafkaError, type NodeId, timerMs } from "@moldau/base";
import { type Config, listenerSecurity, type NumberKey } from "@moldau/config";
import {
  Accounts,
  AuthenticationPostponed,
  javaProperty,
  LoginSettings,
  PasswordHashing,
  readLoginFile,
  type RoleContext,
  serviceCredentialsOf,
} from "@moldau/host";
import type { Connection } from "@moldau/net";
import { type Mechanism, type Refused, refused } from "@moldau/sasl";
import { rateLimited } from "@moldau/telemetry";
import { connectionLimitHint } from "@moldau/tenants";
import type { VersionsCall } from "../apis/18-api-versions";
import { type Identity, identityOf } from "../connections/identity";
import type { Gateway } from "../gateway";
import type { ResponseFrame, ClientInformation } from "../requests/call";
import { CloseConnection } from "../requests/channel";
import { ListenerLogins } from "./listener-logins";
import { Login, type LoginRules, SessionEnded, UnexpectedRequest } from "./login";
import { LoginRecords } from "./login-records";
import { Revocations } from "./revocations";
import { keyUrl, TokenKeys } from "./token-keys";
import { recordRejected } from "../requests/rejected-requests";

export interface LoginsOptions {
  readonly context: RoleContext<"gateway">;
  /** Returns the gateway. It is not called before the first connection. */
  gateway(): Gateway;
  answerVersions(call: VersionsCall, gateway: Gateway): ResponseFrame;
}

/** The part of a connection's data that an authentication uses and changes. */
interface Session {
  identity: Identity;
  readonly client: ClientInformation;
  readonly targetNode?: NodeId | undefined;
}

const ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";

/**
 * Does what `Logins.prepare` does with a configuration, without fetching keys or changing anything. Returns the reason for each
 * enabled mechanism that cannot be served.
 * @throws ConfigError
 */
export function checkLogins(config: Config, listener: string): ReadonlyMap<string, string> {
  const settings = new LoginSettings({ config, listener, loginFile: () => readLoginFile(process.env) });
  return settings.check(allowedKeyUrl);
}

function allowedKeyUrl(text: string): URL {
  return keyUrl(text, javaProperty(process.env, ALLOWED_URLS)?.split(","));
}

/** Handles SASL authentication at all listeners of a gateway. */
export class Logins {
  private readonly rules = new Map<string, LoginRules & Pick<ListenerLogins, "isRevoked">>();
  private readonly revocations = new Revocations();
  private readonly keys = new Map<string, TokenKeys>();
  private readonly accounts: Accounts;
  private readonly records: LoginRecords;

  constructor(private readonly options: LoginsOptions) {
    const { config, observer, clock, telemetry } = options.context;
    this.records = new LoginRecords(telemetry, options.context.audit);
    this.accounts = new Accounts({
      image: () => observer.image,
      tokenSecret: () => config.string("delegation.token.secret.key") || undefined,
      serviceCredentials: serviceCredentialsOf(config.string("moldau.login.service.verifier")),
      nowMs: () => clock.nowMs(),
      hashing: new PasswordHashing(),
    });
  }

  /**
   * Prepares SASL at a listener before it opens. Returns the largest request, in bytes, that an unauthenticated client may send;
   * undefined if the listener does not use SASL.
   * @throws ConfigError if no client could authenticate
   */
  prepare(listener: string): number | undefined {
    const { config, clock, telemetry } = this.options.context;
    this.rules.delete(listener);
    if (!listenerSecurity(config, listener).hasLogins) return undefined;
    const { accounts, options } = this;
    const logins = new ListenerLogins({
      config,
      listener,
      accounts,
      loginFile: () => readLoginFile(process.env),
      keysAt: (url) => this.keysAt(url, listener),
      nowMs: () => clock.nowMs(),
    });
    for (const [mechanism, reason] of logins.unserved)
      telemetry.log.warn(`${reason}. Clients of ${mechanism} are rejected`);
    this.rules.set(listener, {
      get mechanisms() {
        return logins.mechanisms;
      },
      begin: (mechanism, host) => logins.begin(mechanism as Mechanism, host),
      rejectionOf: (mechanism) => logins.rejectionOf(mechanism),
      isRevoked: (account, mechanism) => logins.isRevoked(account, mechanism),
      maxSessionMs: (mechanism) => logins.maxSessionMs(mechanism),
      closingHint: (user) => connectionLimitHint(options.context.observer.image, `User:${user}`),
      answerVersions: (call) => options.answerVersions(call, options.gateway()),
      budgetOf: (apiKey) => options.gateway().budgets.of(apiKey),
      nowMs: () => clock.nowMs(),
      monotonicMs: () => clock.monotonicMs(),
    });
    return logins.maxReceiveBytes;
  }

  /** Begins the authentication of a new connection; undefined if its listener does not use SASL. */
  begin(connection: Pick<Connection, "label" | "remoteAddress">, client: ClientInformation): Login | undefined {
    const rules = this.rules.get(connection.label);
    return rules && new Login(rules, client, connection.remoteAddress);
  }

  /**
   * Handles a request that is part of an authentication. The response to a failure is delayed, to slow down password guessing.
   * @throws CloseConnection
   */
  async receive(login: Login, frame: Uint8Array, connection: Connection<Session>): Promise<ResponseFrame> {
    const {
      answer,
      ends,
      refused: refusal,
      entered,
    } = await login.receive(frame, connection.data.targetNode).catch((error: unknown) => {
      throw this.recorded(error, connection);
    });
    if (refusal !== undefined) this.noteRefused(connection, refusal);
    if (entered !== undefined) {
      connection.loggedIn();
      const { user, byDelegationToken } = entered.account;
      connection.data.identity = identityOf(user, connection.remoteAddress, byDelegationToken);
      this.records.entered(connection, entered);
      const isRevoked = () => this.rules.get(connection.label)?.isRevoked(entered.account, entered.mechanism) === true;
      this.revocations.watch(connection, { user, isRevoked });
    }
    if (!ends) return answer;
    const delayMs = this.options.context.config.number("connection.failed.authentication.delay.ms");
    await sleep(timerMs(atLeastMs(delayMs)));
    if (answer === null) throw new CloseConnection("the client failed to authenticate", "login");
    connection.leave("the client failed to authenticate", "refused_login");
    return answer;
  }

  private noteRefused(connection: Connection<Session>, refusal: Refused): void {
    this.records.refused(connection, refusal);
    // The reason says whether the account exists, so only the log has it.
    const rejection = { errorCode: KafkaError.SASL_AUTHENTICATION_FAILED, message: "SASL_AUTHENTICATION_FAILED" };
    recordRejected(this.options.gateway(), connection.data, { ...rejection, login: { user: refusal.user } });
  }

  private recorded(error: unknown, connection: Connection<Session>): unknown {
    if (error instanceof SessionEnded) this.records.expired(connection);
    if (error instanceof UnexpectedRequest) this.noteRefused(connection, refused(error.message));
    return error instanceof AuthenticationPostponed
      ? new CloseConnection(`authentication is postponed: ${error.message}`)
      : error;
  }

  stop(): void {
    for (const keys of this.keys.values()) keys.stop();
    this.records.stop();
    this.revocations.stop();
  }

  private keysAt(text: string, listener: string): TokenKeys {
    const id = `${listener} ${text}`;
    let keys = this.keys.get(id);
    if (keys === undefined) {
      const { config, clock, telemetry } = this.options.context;
      const { read } = listenerSecurity(config, listener);
      const number = (key: NumberKey) => Number(read(key, "OAUTHBEARER"));
      keys = new TokenKeys({
        url: allowedKeyUrl(text),
        refreshMs: number("sasl.oauthbearer.jwks.endpoint.refresh.ms"),
        retryMs: number("sasl.oauthbearer.jwks.endpoint.retry.backoff.ms"),
        retryMsMax: number("sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms"),
        clock,
        log: rateLimited(telemetry.log),
      });
      this.keys.set(id, keys);
    }
    return keys;
  }
}
