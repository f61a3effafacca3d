import { timerMs } from "@moldau/base";
import type { Config } from "@moldau/config";
import { removeExpiredTokens, type TokenSettings } from "@moldau/control";
import type { MetadataImage } from "@moldau/metadata";
import { tokenHmac } from "@moldau/sasl";
import type { Logger } from "@moldau/telemetry";
import { type ControllerQueue, NotActiveError } from "./metadata/controller-queue";

/** The most expired tokens that one decision removes. The next decision removes the rest. */
const REMOVED_MAX = 1_000;

/** What the controller knows about delegation tokens beside the metadata (KIP-48). */
export class DelegationTokens {
  /** Undefined without delegation.token.secret.key. */
  readonly settings: TokenSettings | undefined;
  readonly #secretKey: string;
  /** Clients name a token by its HMAC. */
  readonly #idByHmac = new Map<string, string>();
  #tokens: MetadataImage["delegationTokens"] = new Map();

  constructor(config: Pick<Config, "string" | "number">) {
    this.#secretKey = config.string("delegation.token.secret.key");
    if (this.#secretKey === "") return;
    this.settings = {
      maxLifetimeMs: config.number("delegation.token.max.lifetime.ms"),
      expiryTimeMs: config.number("delegation.token.expiry.time.ms"),
    };
  }

  hmacOf(tokenId: string): Uint8Array {
    return tokenHmac(this.#secretKey, tokenId);
  }

  /** The id of the token with this HMAC. */
  find({ delegationTokens }: Pick<MetadataImage, "delegationTokens">, hmac: Uint8Array): string | undefined {
    if (this.settings === undefined) return undefined;
    if (this.#tokens !== delegationTokens) {
      for (const [key, id] of this.#idByHmac) if (!delegationTokens.has(id)) this.#idByHmac.delete(key);
      for (const id of delegationTokens.keys())
        if (!this.#tokens.has(id)) this.#idByHmac.set(keyOf(this.hmacOf(id)), id);
      this.#tokens = delegationTokens;
    }
    return this.#idByHmac.get(keyOf(hmac));
  }
}

function keyOf(hmac: Uint8Array): string {
  return Buffer.from(hmac.buffer, hmac.byteOffset, hmac.length).toString("base64");
}

export interface TokenExpiryOptions {
  readonly queue: Pick<ControllerQueue, "decide">;
  readonly image: () => MetadataImage;
  readonly isActive: () => boolean;
  readonly nowMs: () => number;
  /** delegation.token.expiry.check.interval.ms */
  readonly intervalMs: number;
  readonly log: Pick<Logger, "info" | "error">;
}

/**
 * Removes expired tokens at intervals. An expired token is rejected even before its removal, since each node checks the expiry
 * time.
 */
export function startTokenExpiry(options: TokenExpiryOptions): { stop(): void } {
  const { queue, image, isActive, nowMs, log } = options;
  const remove = async () => {
    try {
      for (let removed = REMOVED_MAX; removed === REMOVED_MAX && isActive();) {
        if (image().delegationTokens.size === 0) return;
        const { reply } = await queue.decide((image) => {
          const records = removeExpiredTokens(image, nowMs(), REMOVED_MAX);
          return { records, reply: records.length };
        });
        removed = reply;
        if (removed > 0) log.info({ tokens: removed }, "expired delegation tokens were removed");
      }
    } catch (error) {
      if (!(error instanceof NotActiveError)) log.error({ err: error }, "expired delegation tokens were not removed");
    }
  };
  const timer = setInterval(() => void remove(), timerMs(options.intervalMs));
  timer.unref();
  return { stop: () => clearInterval(timer) };
}
