import type { AuditEvent, AuditLog, RoleContext } from "@moldau/host";
import type { Connection } from "@moldau/net";
import type { Login } from "../logins/login";
import { Logins, type LoginsOptions } from "../logins/logins";
import type { ResponseFrame, ClientInformation } from "../requests/call";
import { CloseConnection } from "../requests/channel";
import { anonymousAt, type Identity } from "./identity";
import { type ListenerTransport, SecuredListeners } from "./secured-listeners";

/** What is known of a connection's client. */
export interface ClientSession {
  identity: Identity;
  readonly client: ClientInformation;
  /** Undefined on a listener without SASL. */
  readonly login: Login | undefined;
  /** Why the connection's requests are not served; undefined if they are. */
  readonly refusal: string | undefined;
  /** Set if the listener may have had outdated TLS settings at the handshake. It returns whether they were outdated. */
  readonly isOutdated: (() => boolean) | undefined;
}

/** Authenticates clients by certificate or by SASL, or accepts them as anonymous, as configured for their listener. */
export class Authenticator {
  private readonly logins: Logins;
  private readonly securedListeners: SecuredListeners;
  private readonly audit: AuditLog | undefined;
  private readonly observer: RoleContext["observer"];

  /** @throws ConfigError if a file with accounts cannot be used */
  constructor(options: LoginsOptions) {
    this.logins = new Logins(options);
    this.securedListeners = new SecuredListeners(options.context, this.logins);
    this.audit = options.context.audit;
    this.observer = options.context.observer;
  }

  /**
   * Prepares a listener before one of its ports opens.
   * @throws ConfigError, TlsError if the listener could not serve any client
   */
  open(listener: string): Promise<ListenerTransport> {
    return this.securedListeners.open(listener);
  }

  openSession(connection: Connection): ClientSession {
    const client = { port: connection.remotePort, address: connection.remoteAddress };
    const found = this.securedListeners.identify(connection);
    const isKnown = typeof found !== "string";
    const { label: listener, remoteAddress: host } = connection;
    const login = this.logins.begin(connection, client);
    if (!isKnown) this.auditCertificate({ outcome: "refused", principal: undefined, host, listener, reason: found });
    else if (login === undefined && connection.peerCertificate !== undefined) {
      this.auditCertificate({ outcome: "accepted", principal: found.requester.principal, host, listener });
    }
    return {
      identity: isKnown ? found : anonymousAt(connection.remoteAddress),
      client,
      login,
      refusal: isKnown ? undefined : found,
      isOutdated: this.securedListeners.certificatesOf(listener)?.watchHandshake(this.observer.caughtUp),
    };
  }

  /**
   * Audits a handshake that has failed because of a certificate as a failed authentication, if the listener requests client
   * certificates.
   */
  handshakeFailed(listener: string, host: string, reason: string): void {
    if (this.securedListeners.certificatesOf(listener)?.clientAuth === "none" || !reason.includes("certificate"))
      return;
    this.auditCertificate({ outcome: "refused", principal: undefined, host, listener, reason });
  }

  /** Whether a request may be served. All others go to `receive`. */
  admits({ login, refusal, isOutdated }: ClientSession, frame: Uint8Array): boolean {
    const isAuthenticated = login === undefined || login.admits(frame);
    return isAuthenticated && refusal === undefined && isOutdated?.() !== true;
  }

  /**
   * Handles a request that `admits` has not accepted: it continues the SASL exchange, or closes the connection.
   * @throws CloseConnection
   */
  receive(frame: Uint8Array, connection: Connection<ClientSession>): Promise<ResponseFrame> {
    const { login, refusal, isOutdated } = connection.data;
    if (isOutdated?.())
      throw new CloseConnection("the TLS handshake took place before the listener's stored TLS settings were loaded");
    if (login === undefined || refusal !== undefined)
      throw new CloseConnection(refusal ?? "the client is not authenticated");
    return this.logins.receive(login, frame, connection);
  }

  stop(): void {
    this.securedListeners.stop();
    this.logins.stop();
  }

  private auditCertificate(fields: Omit<Extract<AuditEvent, { event: "login" }>, "event">): void {
    this.audit?.write({ event: "login", ...fields, mechanism: "SSL" });
  }
}
