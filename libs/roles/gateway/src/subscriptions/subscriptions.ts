import { type Lent, timerMs } from "@moldau/base";
import type { ReadResult } from "@moldau/contracts";
import {
  bytesOf,
  type CacheEffect,
  type CacheFetch,
  type CacheOutcome,
  CALL_DEADLINE_MS,
  defaultCacheBytes,
  RecordCache,
  type ResponseMemory,
  SWEEP_MS,
  type Timed,
} from "@moldau/fetch";
import { processMemoryBytes, type RoleContext } from "@moldau/host";
import type { CallContext } from "@moldau/rpc";
import type { RackTraffic } from "../routing/rack-traffic";
import { type CacheMetrics, cacheMetrics } from "./cache-metrics";

/** A fetch that its handler waits for. */
export interface AwaitedFetch extends CacheFetch {
  end(outcome: CacheOutcome): void;
}

/** Drives the gateway's `RecordCache`: it makes the calls to the brokers, and runs the timers. */
export class Subscriptions {
  isEnabled: boolean;
  readonly metrics: CacheMetrics;
  readonly #cache: RecordCache;
  readonly #timers = new WeakMap<Timed, NodeJS.Timeout>();
  #sweeping: NodeJS.Timeout | undefined;

  constructor(
    private readonly context: RoleContext<"gateway">,
    private readonly rackTraffic: RackTraffic,
    responses: ResponseMemory,
    random: () => number,
  ) {
    const { config, clock, telemetry } = context;
    this.isEnabled = config.boolean("moldau.gateway.subscriptions.enable");
    const configuredBytes = config.number("moldau.gateway.cache.bytes");
    const limitBytes = configuredBytes >= 0 ? configuredBytes : defaultCacheBytes(processMemoryBytes());
    this.metrics = cacheMetrics(telemetry.metrics, limitBytes, () => this.#cache.usedBytes);
    this.#cache = new RecordCache({
      limitBytes,
      responses,
      startedAtMs: clock.nowMs(),
      firstSubscriptionId: Math.floor((random() * Number.MAX_SAFE_INTEGER) / 2),
      evicted: this.metrics.evictedBytes,
    });
  }

  /** See `RecordCache.fetchMark`. */
  get fetchMark(): number | undefined {
    return this.#cache.fetchMark;
  }

  /** Runs one event of the cache, and performs its effects. */
  step<T>(event: (cache: RecordCache) => T): T {
    const result = this.#cache.step(this.context.clock.monotonicMs(), event, this.#perform);
    if (this.#cache.needsSweeps && this.isEnabled) this.#sweeping ??= setInterval(this.#sweep, SWEEP_MS).unref();
    return result;
  }

  stop(): void {
    this.isEnabled = false;
    clearInterval(this.#sweeping);
    this.step((cache) => cache.stop());
  }

  readonly #sweep = (): void => {
    this.step((cache) => cache.sweep());
    if (this.#cache.needsSweeps) return;
    clearInterval(this.#sweeping);
    this.#sweeping = undefined;
  };

  readonly #perform = (effect: CacheEffect): void => {
    switch (effect.kind) {
      case "end":
        return (effect.fetch as AwaitedFetch).end(effect.outcome);
      case "subscribe":
        return this.#subscribe(effect);
      case "read":
        return this.#read(effect);
      case "timer":
        return this.#setTimer(effect.owner, effect.atMs);
    }
  };

  #subscribe({ nodeId, request, lent, onReply }: CacheEffect & { kind: "subscribe" }): void {
    this.context.peers
      .broker(nodeId)
      .subscribe(request, this.#callContext(lent))
      .then(
        (reply) => {
          const received = this.rackTraffic.with(nodeId).fetch;
          for (const { result } of reply.updates)
            for (const { length } of result?.records ?? []) received.value += length;
          this.step(() => onReply(reply));
        },
        () => this.step(() => onReply(undefined)),
      );
  }

  #read({ nodeId, request, lent, onReply }: CacheEffect & { kind: "read" }): void {
    const end = (results: readonly ReadResult[]) => {
      for (const result of results) this.rackTraffic.with(nodeId).fetch.value += bytesOf(result);
      this.step(() => onReply(results));
    };
    this.context.peers
      .broker(nodeId)
      .read(request, this.#callContext(lent))
      .then(
        ({ partitions }) => end(partitions),
        () => end([]),
      );
  }

  #callContext(lent: Lent): CallContext {
    const lend = (giveBack: () => void) => lent.lend(giveBack);
    return { traceparent: "", deadlineMs: CALL_DEADLINE_MS, callerNodeId: this.context.nodeId, lend };
  }

  #setTimer(owner: Timed, atMs: number): void {
    clearTimeout(this.#timers.get(owner));
    if (atMs === Infinity) return;
    const afterMs = timerMs(Math.ceil(atMs - this.context.clock.monotonicMs()));
    this.#timers.set(owner, setTimeout(() => this.step(() => owner.onTimer()), afterMs).unref());
  }
}
