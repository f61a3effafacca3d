import { type ListenerSecurity, listenerSecurity } from "@moldau/config";
import { principalRulesOf, type RoleContext } from "@moldau/host";
import type { Connection, ListenOptions } from "@moldau/net";
import { principalOf, type PrincipalRule, PrincipalRulesError } from "@moldau/security";
import { distinguishedName } from "@moldau/tls";
import type { Logins } from "../logins/logins";
import { anonymousAt, type Identity, identityOf } from "./identity";
import { ListenerCertificates } from "./listener-certificates";
import { trustedProxies } from "./trusted-proxies";

/** What the connections of a listener have in common. */
export type ListenerTransport = Pick<ListenOptions, "tls" | "maxLoginBytes" | "proxies">;

type Context = Pick<RoleContext, "config" | "telemetry" | "clock">;
type Peer = Pick<Connection, "label" | "remoteAddress" | "peerCertificate">;

const RULES = "ssl.principal.mapping.rules";
interface Prepared {
  readonly security: ListenerSecurity;
  readonly transport: ListenerTransport;
  readonly certificates: ListenerCertificates | undefined;
  readonly rules: readonly PrincipalRule[];
}

/** The TLS settings of each listener, and the mapping of client certificates to principals. */
export class SecuredListeners {
  private readonly listeners = new Map<string, Prepared>();

  constructor(
    private readonly context: Context,
    private readonly logins: Pick<Logins, "prepare">,
  ) {
    const help = "Days until the certificate of a listener expires.";
    context.telemetry.metrics.gauge(
      "moldau_certificate_expiry_days",
      help,
      ["listener"],
      () => this.expiryDays(),
      Math.min,
    );
  }

  /**
   * Prepares a listener before one of its ports opens.
   * @throws ConfigError, TlsError if the listener could not serve any client
   */
  async open(listener: string): Promise<ListenerTransport> {
    const security = listenerSecurity(this.context.config, listener);
    const known = this.listeners.get(listener);
    if (known?.security.protocol === security.protocol) return known.transport;
    const proxies = trustedProxies(this.context.config, listener);
    const maxLoginBytes = this.logins.prepare(listener);
    const certificates = security.isEncrypted
      ? await ListenerCertificates.open(this.context, listener, security)
      : undefined;
    const rules = security.isEncrypted ? principalRulesOf(security, listener) : [];
    known?.certificates?.close();
    const transport: ListenerTransport = { maxLoginBytes, tls: certificates, proxies };
    this.listeners.set(listener, { security, transport, certificates, rules });
    return transport;
  }

  /** The identity of a new connection's client before SASL authentication, or the reason for rejecting it. */
  identify({ label, remoteAddress, peerCertificate }: Peer): Identity | string {
    const { security, certificates, rules = [] } = this.listeners.get(label) ?? {};
    if (peerCertificate === undefined && certificates !== undefined) {
      if (certificates.clientAuth === "required") {
        return "the client presented no certificate, and ssl.client.auth became required during the handshake";
      }
      // The listener must not stay open while its configuration says otherwise.
      if (security?.read("ssl.client.auth") === "required") {
        const remedy = "correct the listener's stored TLS settings, or list them in moldau.dynamic.config.ignore";
        return `the client presented no certificate, and ssl.client.auth=required could not be applied yet; ${remedy}`;
      }
    }
    if (peerCertificate === undefined || security === undefined || security.hasLogins) {
      return anonymousAt(remoteAddress);
    }
    const name = distinguishedName(peerCertificate);
    let user: string | undefined;
    try {
      user = principalOf(name, rules);
    } catch (error) {
      if (error instanceof PrincipalRulesError) return `${RULES}: ${error.message}, for the name ${name}`;
      throw error;
    }
    return user === undefined
      ? `no rule of ${RULES} matches the certificate's name, ${name}; add DEFAULT as the last rule to accept all names`
      : identityOf(user, remoteAddress);
  }

  certificatesOf(listener: string): ListenerCertificates | undefined {
    return this.listeners.get(listener)?.certificates;
  }

  private *expiryDays(): Iterable<[[string], number]> {
    for (const [listener, { certificates }] of this.listeners) {
      if (certificates !== undefined) yield [[listener], certificates.expiresInDays(this.context.clock.nowMs())];
    }
  }

  stop(): void {
    for (const { certificates } of this.listeners.values()) certificates?.close();
  }
}
