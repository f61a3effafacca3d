import { readFile } from "node:fs/promises";
import { backoffMs, type Clock, timerMs } from "@moldau/base";
import { ConfigError } from "@moldau/config";
import { within } from "@moldau/host";
import { checkSignature, readKeySet, type SignedToken, type VerificationKey } from "@moldau/sasl";
import type { RateLimitedLog } from "@moldau/telemetry";
import { AuthenticationPostponed } from "@moldau/host";

export interface TokenKeysOptions {
  readonly url: URL;
  /** How often the keys are fetched, and the pauses after a failure. Unit: ms. */
  readonly refreshMs: number;
  readonly retryMs: number;
  readonly retryMsMax: number;
  /** How long an authentication waits for keys before it is postponed. Default: 2 s. */
  readonly loginWaitMs?: number;
  readonly clock: Clock;
  readonly log: Pick<RateLimitedLog, "warn">;
}

const FETCH_MS_MAX = 10_000;
const BYTES_MAX = 1024 * 1024;
/** Any client can invent key ids, so an unknown id causes a fetch only if the last one began at least this long ago. */
const UNKNOWN_KEY_PAUSE_MS = 10_000;

/**
 * The keys with which an identity provider signs tokens. They are fetched at the start, regularly, and when a token names a new one;
 * if that fails, the known ones stay in use.
 *
 * Java clients never retry a failed authentication. If a token's key is unknown while a fetch is pending or has failed,
 * the authentication is therefore postponed: the gateway closes the connection, and the client connects again. If a
 * fetch has succeeded within `UNKNOWN_KEY_PAUSE_MS`, such a token is rejected.
 * Source: RefreshingHttpsJwks.
 */
export class TokenKeys {
  private keys: readonly VerificationKey[] | undefined;
  private fetching: Promise<void> | undefined;
  private readonly firstKeys = Promise.withResolvers<void>();
  private timer: NodeJS.Timeout | undefined;
  private failures = 0;
  private fetchStartedMs = -Infinity;
  private readonly stopping = new AbortController();

  constructor(private readonly options: TokenKeysOptions) {
    void this.refresh();
  }

  /**
   * Whether one of the keys has signed the token.
   * @throws AuthenticationPostponed if no keys could be fetched yet, or the token names a key that a pending or failed
   * fetch may have
   */
  async hasSigned(token: SignedToken): Promise<boolean> {
    if (this.keys === undefined) await this.waitFor(this.firstKeys.promise);
    let found = await this.check(token);
    const { clock } = this.options;
    if (found === "unknown key" && clock.monotonicMs() - this.fetchStartedMs >= UNKNOWN_KEY_PAUSE_MS)
      void this.refresh();
    if (found === "unknown key" && this.fetching !== undefined) {
      await this.waitFor(this.fetching);
      found = await this.check(token);
    }
    if (found === "unknown key" && (this.fetching !== undefined || this.failures > 0)) {
      throw new AuthenticationPostponed(
        "the token names a new key, and the provider's current keys could not be fetched yet",
      );
    }
    return found === "valid";
  }

  /** Also ends a pending fetch, whose failure would otherwise be logged after the gateway has stopped. */
  stop(): void {
    this.stopping.abort();
    clearTimeout(this.timer);
  }

  private check(token: SignedToken): ReturnType<typeof checkSignature> {
    if (this.keys === undefined)
      throw new AuthenticationPostponed("the keys that sign tokens could not be fetched yet");
    return checkSignature(token, this.keys);
  }

  private refresh(): Promise<void> {
    return (this.fetching ??= this.fetch().finally(() => (this.fetching = undefined)));
  }

  private async fetch(): Promise<void> {
    const { url, refreshMs, retryMs, retryMsMax, clock, log } = this.options;
    clearTimeout(this.timer);
    this.fetchStartedMs = clock.monotonicMs();
    const { signal } = this.stopping;
    let nextMs = refreshMs;
    try {
      this.keys = readKeySet(await textAt(url, signal));
      if (this.keys.length === 0)
        log.warn({ url: url.href }, "the key set has no signing key: all tokens are rejected");
      this.failures = 0;
      this.firstKeys.resolve();
    } catch (error) {
      if (signal.aborted) return;
      nextMs = backoffMs({ firstMs: retryMs, maxMs: retryMsMax }, this.failures++, Math.random());
      const reason = (error as Error).message;
      log.warn({ url: url.href, reason }, "the keys that sign tokens cannot be fetched");
    }
    if (signal.aborted) return;
    this.timer = setTimeout(() => void this.refresh(), timerMs(nextMs)).unref();
  }

  private async waitFor(work: Promise<void>): Promise<void> {
    await within(this.options.loginWaitMs ?? 2_000, work, undefined);
  }
}

async function textAt(url: URL, signal: AbortSignal): Promise<string> {
  if (url.protocol === "file:") return readFile(url, "utf8");
  const { fetchText } = await import("@moldau/http-client");
  const { status, text } = await fetchText({
    method: "GET",
    url,
    signal,
    timeoutMs: FETCH_MS_MAX,
    responseBytesMax: BYTES_MAX,
  });
  if (status < 300) return text;
  // Redirects would lead to addresses that nobody has allowed.
  const remedy = status < 400 ? `; redirects are not followed, so set ${URL_SETTING} to the final address` : "";
  throw new Error(`the response has status ${status}${remedy}`);
}

const URL_SETTING = "sasl.oauthbearer.jwks.endpoint.url";

/**
 * The address of the keys. The server at that address can forge any user's token, so it must use TLS or be on this machine.
 * `allowed` is the value of the system property `org.apache.kafka.sasl.oauthbearer.allowed.urls`, if that is set.
 * @throws ConfigError
 */
export function keyUrl(text: string, allowed: readonly string[] | undefined): URL {
  if (allowed !== undefined && !allowed.includes(text)) {
    throw new ConfigError(`${URL_SETTING}: ${text} is not among the allowed.urls in KAFKA_OPTS`);
  }
  const url = URL.canParse(text) ? new URL(text) : undefined;
  const isLocal = url !== undefined && /^(localhost|127(\.\d+){3}|\[::1\])$/.test(url.hostname);
  if (url?.protocol === "https:" || url?.protocol === "file:") return url;
  if (url?.protocol === "http:" && isLocal) return url;
  throw new ConfigError(
    `${URL_SETTING}: ${text} must begin with https:// or file:///; http:// is allowed only for loopback addresses`,
  );
}
