// The SASL authentication of one connection. Until it has succeeded, all requests come here, and only three APIs are
// decoded.
//
//   new → versions sent              ApiVersions
//   new, versions sent → exchanging  SaslHandshake
//   exchanging → authenticated       the mechanism accepts a token, from SaslAuthenticate or without a header
//   authenticated → exchanging       SaslHandshake, if the session expires (re-authentication, KIP-368)
//   any → closed                     a rejected token, or a request that the state does not allow
//
// Only the state `authenticated` admits a request, and only until its session expires. Only the mechanism's verdict leads there,
// and one token is examined at a time, so a second request cannot change the state during the wait. A re-authentication
// must keep the mechanism and the user, so a connection never changes its principal. KIP-43, KIP-152; source:
// SaslServerAuthenticator.
import { assert, KafkaError, type NodeId } from "@moldau/base";
import {
  apis,
  ApiKey,
  HEADER_BUDGET,
  Reader,
  readRequestHeader,
  readSaslAuthenticateRequest,
  readSaslHandshakeRequest,
  type ReadBudget,
  writeSaslAuthenticateResponse,
  writeSaslHandshakeResponse,
} from "@moldau/protocol";
import { type Account, type Refused, refused, type SaslServer, type ServerStep } from "@moldau/sasl";
import { unsupportedApiVersions, type VersionsCall } from "../apis/18-api-versions";
import { type ResponseFrame, encodeResponse, type ClientInformation, decode, type Request } from "../requests/call";
import { CloseConnection } from "../requests/channel";
import { shortened } from "../clients/shortened";

/** The settings and services of a connection's listener. */
export interface LoginRules {
  /** The enabled mechanisms, by name. */
  readonly mechanisms: readonly string[];
  /** Begins a SASL exchange with one of those mechanisms. `host` is the client's address. */
  begin(mechanism: string, host: string): SaslServer;
  /** Returns the reason if the mechanism is enabled, but cannot be served. */
  rejectionOf?(mechanism: string): string | undefined;
  /** How long a session is valid (connections.max.reauth.ms); 0 means no limit. */
  maxSessionMs(mechanism: string): number;
  /** Why the gateway may close a connection of this user right after the authentication; undefined if it has no reason. */
  closingHint?(user: string): string | undefined;
  answerVersions(call: VersionsCall): ResponseFrame;
  budgetOf(apiKey: number): ReadBudget;
  nowMs(): number;
  monotonicMs(): number;
}

export interface Reply {
  readonly answer: ResponseFrame;
  /** The connection ends with this response. */
  readonly ends?: true;
  /** The reason of a rejection, for the operator. */
  readonly refused?: Refused;
  /** Set if this response completes an authentication. */
  readonly entered?: Authenticated;
}

export interface Authenticated {
  readonly account: Account;
  readonly mechanism: string;
  /** The duration of a re-authentication; undefined for the first authentication. */
  readonly again: { readonly tookMs: number } | undefined;
  /** Whether the client can re-authenticate before its session ends. */
  readonly knowsSessions: boolean;
}

interface Session {
  readonly mechanism: string;
  readonly account: Account;
  /** Monotonic ms; Infinity for a session without an end. */
  readonly endsMs: number;
  /** When the last re-authentication began; -Infinity if there was none. */
  readonly renewedMs: number;
}

/** The state in which the client and the mechanism exchange SASL tokens. */
interface Tokens {
  readonly at: "exchanging";
  readonly mechanism: string;
  readonly server: SaslServer;
  /** Tokens come without a header, as after SaslHandshake 0. */
  readonly isRaw: boolean;
  readonly startedMs: number;
  /** The session that is to be renewed. */
  readonly before: Session | undefined;
  /** Why the mechanism cannot be served. */
  readonly rejection: string | undefined;
}

type State =
  | { readonly at: "new" | "versions sent" | "closed" }
  | Tokens
  | { readonly at: "authenticated"; readonly session: Session };

/** Sessions are at least this long: a token that is only valid because clocks differ would otherwise end with its first request. */
const SESSION_MS_MIN = 10_000;
/** The shortest time between two re-authentications. Source: KafkaChannel.MIN_REAUTH_INTERVAL_ONE_SECOND_NANOS. */
const REAUTHENTICATION_INTERVAL_MS_MIN = 1_000;

export class Login {
  private state: State = { at: "new" };
  private isBusy = false;
  /** The failure is logged already, but the client still has to acknowledge it (RFC 7628). */
  private isRefused = false;

  constructor(
    private readonly rules: LoginRules,
    private readonly client: ClientInformation,
    private readonly host: string,
  ) {}

  /** Whether the client has chosen a mechanism, and does not have the result yet. */
  get isInProgress(): boolean {
    return this.state.at === "exchanging";
  }

  /** Whether a request is to be served. All others go to `receive`. */
  admits(frame: Uint8Array): boolean {
    const { state } = this;
    if (state.at !== "authenticated") return false;
    const apiKey = apiKeyOf(frame);
    if (apiKey === ApiKey.SaslHandshake || apiKey === ApiKey.SaslAuthenticate) return false;
    return state.session.endsMs === Infinity || this.rules.monotonicMs() < state.session.endsMs;
  }

  /**
   * Handles a request that is part of an authentication. `targetNode` is the node that the connection's port or host name stands for.
   * @throws CloseConnection if the request can get no response
   */
  async receive(frame: Uint8Array, targetNode?: NodeId): Promise<Reply> {
    if (this.isBusy) throw this.unexpected(apiKeyOf(frame), "before the authentication response");
    this.isBusy = true;
    const { state } = this;
    try {
      const reply = await this.take(frame, state, targetNode);
      if (reply.ends) this.state = { at: "closed" };
      return reply;
    } catch (error) {
      this.state = { at: "closed" };
      throw error;
    } finally {
      this.isBusy = false;
    }
  }

  private take(frame: Uint8Array, state: State, targetNode: NodeId | undefined): Reply | Promise<Reply> {
    if (state.at === "closed")
      throw new CloseConnection("the client sent a request after failing to authenticate", "login");
    if (state.at === "exchanging" && state.isRaw) return this.takeRaw(frame, state);
    const apiKey = apiKeyOf(frame);
    switch (state.at) {
      case "new":
        if (apiKey === ApiKey.ApiVersions) return this.handleApiVersions(this.readHeader(frame), targetNode);
        if (apiKey === ApiKey.SaslHandshake) return this.handleHandshake(this.readHeader(frame));
        throw this.unexpected(apiKey, "without authenticating");
      case "versions sent":
        if (apiKey === ApiKey.SaslHandshake) return this.handleHandshake(this.readHeader(frame));
        throw this.unexpected(apiKey, "without authenticating");
      case "exchanging":
        if (apiKey === ApiKey.SaslAuthenticate) return this.takeToken(this.readHeader(frame), state);
        throw this.unexpected(apiKey, "during authentication");
      case "authenticated":
        if (apiKey === ApiKey.SaslHandshake) return this.handleHandshake(this.readHeader(frame), state.session);
        if (apiKey === ApiKey.SaslAuthenticate) return illegalState(this.readHeader(frame));
        throw new SessionEnded(state.session.account.user);
    }
  }

  private readHeader(frame: Uint8Array): Request {
    const { clientId, ...request } = readHeader(frame, this.rules);
    this.client.loginClientId = clientId && shortened(clientId);
    return request;
  }

  private handleApiVersions(request: Request, targetNode: NodeId | undefined): Reply {
    const { min, max } = apis.get(ApiKey.ApiVersions)!.versions;
    if (request.version > max) return { answer: unsupportedApiVersions(request.correlationId, { min, max }) };
    const answer = this.rules.answerVersions({ ...request, client: this.client, targetNode });
    // After a malformed software name the client may try again.
    if (request.version < 3 || this.client.softwareName !== undefined) this.state = { at: "versions sent" };
    return { answer };
  }

  private handleHandshake(request: Request, before?: Session): Reply {
    const { rules } = this;
    const { mechanism } = decode(request, readSaslHandshakeRequest);
    const { mechanisms } = rules;
    const nowMs = rules.monotonicMs();
    const reply = (errorCode: number): ResponseFrame =>
      encodeResponse(request, writeSaslHandshakeResponse, { errorCode, mechanisms: [...mechanisms] });
    if (before !== undefined && !mayRenew(before, nowMs)) {
      return { answer: reply(KafkaError.ILLEGAL_SASL_STATE) };
    }
    // Only the response to a token can carry the reason, so the handshake for such a mechanism succeeds.
    const rejection = rules.rejectionOf?.(mechanism);
    if (rejection === undefined && !mechanisms.includes(mechanism)) {
      const refusal = refused(notEnabled(mechanism, mechanisms), before?.account.user);
      return { answer: reply(KafkaError.UNSUPPORTED_SASL_MECHANISM), ends: true, refused: refusal };
    }
    const hasChanged = before !== undefined && before.mechanism !== mechanism;
    const reason = hasChanged
      ? `the client authenticated with ${before.mechanism}, and tried to reauthenticate with ${mechanism}`
      : rejection;
    const server = reason === undefined ? rules.begin(mechanism, this.host) : refusing(before?.account.user, reason);
    const isRaw = request.version === 0;
    this.state = { at: "exchanging", mechanism, server, isRaw, startedMs: nowMs, before, rejection };
    return { answer: reply(KafkaError.NONE) };
  }

  private async takeRaw(frame: Uint8Array, state: Tokens): Promise<Reply> {
    const step = await this.step(frame, state);
    if (step.state === "refused") return { answer: null, ...this.refuse(step) };
    const entered = step.state === "accepted" && this.enter(step.account, state, false);
    return { answer: [step.challenge], ...this.notice(step), ...entered };
  }

  private async takeToken(request: Request, state: Tokens): Promise<Reply> {
    const { authBytes } = decode(request, readSaslAuthenticateRequest);
    const step = await this.step(authBytes, state);
    if (step.state === "refused") {
      const errorMessage = `authentication failed: ${state.rejection ?? failureForClient(state.mechanism)} (${state.mechanism})`;
      const message = { errorCode: KafkaError.SASL_AUTHENTICATION_FAILED, errorMessage };
      return { answer: encodeResponse(request, writeSaslAuthenticateResponse, message), ...this.refuse(step) };
    }
    const entered = step.state === "accepted" ? this.enter(step.account, state, request.version > 0) : undefined;
    // No later response can carry a reason. Other clients than Moldau's ignore the message of a successful response.
    const hint =
      entered && state.before === undefined ? this.rules.closingHint?.(entered.entered.account.user) : undefined;
    const message = {
      errorMessage: hint ?? null,
      authBytes: step.challenge,
      sessionLifetimeMs: entered?.sessionMs ?? 0,
    };
    return {
      answer: encodeResponse(request, writeSaslAuthenticateResponse, message),
      ...this.notice(step),
      ...entered,
    };
  }

  private refuse(step: Refused): Omit<Reply, "answer"> {
    return this.isRefused ? { ends: true } : { ends: true, refused: step };
  }

  /** Reports a rejection as soon as it is decided, because not every client acknowledges it. */
  private notice(step: ServerStep): Omit<Reply, "answer"> {
    if (step.state !== "continues" || step.refusal === undefined) return {};
    this.isRefused = true;
    return { refused: step.refusal };
  }

  private async step(token: Uint8Array, { server, before }: Tokens): Promise<ServerStep> {
    const step = await server.next(token);
    if (step.state !== "accepted" || before === undefined || before.account.user === step.account.user) return step;
    const reason = `the client authenticated as ${before.account.user}, and tried to reauthenticate as ${step.account.user}`;
    return refused(reason, step.account.user);
  }

  /** Starts the session after a successful exchange. The returned `sessionMs` is 0 if the session has no limit. */
  private enter(account: Account, tokens: Tokens, knowsSessions: boolean) {
    const { rules } = this;
    const { mechanism, startedMs, before } = tokens;
    assert(this.state === tokens, "a client is admitted by an exchange that has ended");
    assert(!this.isRefused, "a client is admitted after its credentials were rejected");
    assert(before === undefined || before.account.user === account.user, "a re-authentication changes the user");
    const nowMs = rules.monotonicMs();
    const leftMs =
      account.expiresAtMs === undefined ? Infinity : Math.max(SESSION_MS_MIN, account.expiresAtMs - rules.nowMs());
    const sessionMs = Math.min(leftMs, rules.maxSessionMs(mechanism) || Infinity);
    const renewedMs = before === undefined ? -Infinity : startedMs;
    this.state = { at: "authenticated", session: { mechanism, account, endsMs: nowMs + sessionMs, renewedMs } };
    const again = before && { tookMs: nowMs - startedMs };
    return {
      sessionMs: sessionMs === Infinity ? 0 : Math.floor(sessionMs),
      entered: { account, mechanism, again, knowsSessions },
    };
  }

  private unexpected(apiKey: number, when: string): CloseConnection {
    if (this.isRefused) return new CloseConnection("the client sent a request after failing to authenticate", "login");
    const name = apis.get(apiKey)?.name;
    const what = name === undefined ? "data that is not the Kafka protocol" : name;
    const remedy = "set security.protocol, sasl.mechanism and the credentials on the client";
    return new UnexpectedRequest(`the client sent ${what} ${when} to a SASL listener: ${remedy}`, "login");
  }
}

/** A request that is not part of an authentication, from a client that is not authenticated. */
export class UnexpectedRequest extends CloseConnection {}

/** The SASL session has expired, and the client has not re-authenticated. */
export class SessionEnded extends CloseConnection {
  constructor(user: string) {
    super(`the session of ${user} has expired, and the client did not reauthenticate`);
  }
}

/** Only a session that expires may be renewed, and not more than once a second. */
function mayRenew({ endsMs, renewedMs }: Session, nowMs: number): boolean {
  return endsMs !== Infinity && nowMs - renewedMs >= REAUTHENTICATION_INTERVAL_MS_MIN;
}

function apiKeyOf(frame: Uint8Array): number {
  return ((frame[0] ?? 0xff) << 8) | (frame[1] ?? 0xff);
}

function readHeader(frame: Uint8Array, rules: LoginRules): Request & { clientId: string | null } {
  const reader = new Reader(frame, 0, HEADER_BUDGET);
  try {
    const { apiKey, apiVersion: version, correlationId, clientId } = readRequestHeader(reader);
    return {
      apiKey,
      version,
      correlationId,
      clientId,
      body: frame.subarray(reader.offset),
      budget: rules.budgetOf(apiKey),
    };
  } catch (error) {
    throw new CloseConnection(
      `malformed request header before authentication: ${(error as Error).message}`,
      "malformed",
    );
  }
}

function illegalState(request: Request): Reply {
  const errorMessage = "this connection is already authenticated; send SaslHandshake to reauthenticate";
  const message = { errorCode: KafkaError.ILLEGAL_SASL_STATE, errorMessage };
  return { answer: encodeResponse(request, writeSaslAuthenticateResponse, message) };
}

/** Returns an exchange that rejects its first token. Its `mechanism` is a placeholder. */
function refusing(user: string | undefined, reason: string): SaslServer {
  return { mechanism: "PLAIN", next: () => refused(reason, user) };
}

function notEnabled(asked: string, mechanisms: readonly string[]): string {
  const known = mechanisms.join(", ");
  return asked === "GSSAPI"
    ? `the client requested GSSAPI (Kerberos), which Moldau does not support; set sasl.mechanism to one of ${known}`
    : `the client requested ${JSON.stringify(asked.slice(0, 50))}; ` +
        `this listener supports ${known} (sasl.enabled.mechanisms)`;
}

/** The cause that the client is given. It does not reveal whether the account exists. */
function failureForClient(mechanism: string): string {
  return mechanism === "OAUTHBEARER" ? "the token is invalid" : "the username or password is wrong";
}
