import type { X509Certificate } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { backoffMs, timerMs } from "@moldau/base";
import { type ListenerSecurity, listenerSecurity, type ProposedConfig } from "@moldau/config";
import { dynamicTlsKeys, isForControllers, parseListeners, type RoleContext } from "@moldau/host";
import type { TlsPort } from "@moldau/net";
import { Credentials, TlsError, type TlsSettings, tlsSettingsOf } from "@moldau/tls";

type Context = Pick<RoleContext, "config" | "telemetry">;

const DAY_MS = 86_400_000;
/** Stored settings that cannot be used are tried again, because a missing file may return. */
const BACKOFF = { firstMs: 250, maxMs: 30_000 };

/** @throws TlsError */
export function tlsSettingsOfListener(listener: string, security: ListenerSecurity): TlsSettings {
  const found = tlsSettingsOf((key) => security.read(key));
  if (found.keystore === undefined) throw new TlsError(`listener ${listener} needs ssl.keystore.location`);
  return found;
}

/**
 * A listener's key and certificates as its files and the configuration have them now. New connections use the newest; settings
 * that cannot be used are logged, and the previous ones stay in use.
 */
export class ListenerCertificates implements TlsPort {
  /** The numbers of changes of the settings that have been noticed, and that have been processed. */
  private changesNoticed = 0;
  private changesApplied = 0;
  /** Why the configured settings are not in use. */
  private problem: string | undefined;
  private retry: NodeJS.Timeout | undefined;
  private isClosed = false;
  private readonly unfollow: readonly (() => void)[];

  private constructor(
    private readonly owner: Context,
    private readonly listener: string,
    private readonly credentials: Credentials,
  ) {
    const keys = dynamicTlsKeys(listener);
    this.unfollow = [
      owner.config.onChange(keys, () => void this.change()),
      owner.config.onProposal(async (next) => {
        if (keys.some((key) => next.changed.has(key))) await this.check(next);
      }),
    ];
  }

  /** @throws TlsError */
  static async open(context: Context, listener: string, security: ListenerSecurity): Promise<ListenerCertificates> {
    const { log } = context.telemetry;
    const settings = tlsSettingsOfListener(listener, security);
    const credentials = await Credentials.load(settings, {
      onChange: ({ certificate }) =>
        log.info({ listener, certificate }, "new connections use the updated TLS settings"),
      onProblem: ({ message }) => log.warn({ listener }, message),
    });
    const opened = new ListenerCertificates(context, listener, credentials);
    // The stored settings may have arrived while the files were read.
    if (!isDeepStrictEqual(settings, tlsSettingsOfListener(listener, security))) await opened.change();
    return opened;
  }

  /**
   * A port opens before the node knows its stored settings, which may be stricter. For a handshake that has just ended,
   * returns a function that tells whether its settings were outdated; undefined if they are certainly current.
   */
  watchHandshake(knowsMetadata: boolean): (() => boolean) | undefined {
    const applied = this.changesApplied;
    return knowsMetadata && applied === this.changesNoticed ? undefined : () => this.changesNoticed !== applied;
  }

  get context(): TlsPort["context"] {
    return this.credentials.context;
  }

  get connections(): Credentials["connections"] {
    return this.credentials.connections;
  }

  get settings(): TlsSettings {
    return this.credentials.settings;
  }

  get clientAuth(): TlsPort["clientAuth"] {
    return this.credentials.clientAuth;
  }

  /** Checks a client certificate that has the same name as its CA, and that OpenSSL therefore takes for self-signed. */
  trustsNamesake(certificate: X509Certificate): boolean {
    return this.credentials.trustsNamesake(certificate, "client");
  }

  /** Days until the certificate expires; negative afterwards. */
  expiresInDays(nowMs: number): number {
    return (this.credentials.certificate!.expiresAtMs - nowMs) / DAY_MS;
  }

  close(): void {
    this.isClosed = true;
    clearTimeout(this.retry);
    for (const unfollow of this.unfollow) unfollow();
    this.credentials.close();
  }

  private async change(): Promise<void> {
    this.changesNoticed++;
    this.problem = undefined;
    await this.apply();
    this.changesApplied++;
  }

  private async apply(retries = 0): Promise<void> {
    const { owner, listener } = this;
    clearTimeout(this.retry);
    try {
      await this.credentials.update(tlsSettingsOfListener(listener, listenerSecurity(owner.config, listener)));
    } catch (error) {
      const { message } = error as Error;
      if (message !== this.problem) {
        owner.telemetry.log.error({ listener }, `the previous TLS settings stay in use: ${message}`);
      }
      this.problem = message;
      // Each attempt may decrypt a key store, so the pauses grow.
      clearTimeout(this.retry);
      const pauseMs = backoffMs(BACKOFF, retries, Math.random());
      if (!this.isClosed) this.retry = setTimeout(() => void this.apply(retries + 1), timerMs(pauseMs)).unref();
    }
  }

  private async check({ config }: ProposedConfig): Promise<void> {
    const { listener } = this;
    const security = listenerSecurity(config, listener);
    const stays =
      isForControllers(config, listener) ||
      parseListeners("listeners", config.list("listeners")).some(({ name }) => name === listener);
    if (stays && security.isEncrypted) await this.credentials.validate(tlsSettingsOfListener(listener, security));
  }
}
