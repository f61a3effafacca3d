import type { IncomingMessage } from "node:http";
import type { Forwarder } from "../forward";
import type { Exchange } from "../routes";
import { type CreateError, createHttpError, NotLeader } from "./failures";
import type { LeaderElection } from "./leader-election";

export interface LeaderForwarderOptions {
  readonly election: LeaderElection;
  readonly forwarder: Forwarder;
  /**
   * Returns a reason if requests must not be forwarded to this leader. Any principal that may read the group can win
   * its election, and would receive the callers' credentials. A service with authentication should therefore trust
   * only a leader that has written its URL to the store.
   */
  whyUntrusted(leader: string): string | undefined;
  /** Whether a request that may have reached the leader can be sent again. Default: never. */
  isIdempotent?(request: IncomingMessage): boolean;
  /** Replaces the content type of forwarded requests. */
  readonly contentType?: string;
  /** How long the leader may take to respond. Default: the session timeout. */
  readonly timeoutMs?: number;
  readonly createError?: CreateError;
}

const RETRY_MS = 200;
/** During an election, a request may reach a node that has just lost its leadership. More hops indicate a loop. */
const HOPS_MAX = 2;
const HOPS_HEADER = "x-moldau-hops";

/** Handles a request on this node, and forwards it to the leader if it turns out to be a change. */
export class LeaderForwarder {
  /** The number of forwarded requests. */
  forwarded = 0;
  private readonly createError: CreateError;

  constructor(private readonly options: LeaderForwarderOptions) {
    this.createError = options.createError ?? createHttpError;
  }

  /**
   * Resolves with the result of `handle`. If that throws `NotLeader`, it relays the leader's response instead, and resolves
   * with undefined. A request waits for an election for two session timeouts, so that it outlasts the session of a failed
   * leader.
   */
  async serve(exchange: Exchange, body: Uint8Array | undefined, handle: () => unknown): Promise<unknown> {
    const { election } = this.options;
    const deadlineMs = performance.now() + 2 * election.sessionTimeoutMs;
    for (;;) {
      try {
        return await handle();
      } catch (error) {
        if (!(error instanceof NotLeader)) throw error;
      }
      do {
        const { term } = election;
        const retriable = await this.forward(exchange, body);
        if (retriable === undefined) return undefined;
        if (performance.now() > deadlineMs || exchange.response.destroyed) throw retriable;
        await election.changed.until(() => election.term !== term, RETRY_MS);
      } while (!election.isLeader);
    }
  }

  /** Resolves with an error if the request can be retried, and rejects if it cannot. */
  private async forward(exchange: Exchange, body: Uint8Array | undefined): Promise<Error | undefined> {
    const { election, forwarder, contentType, timeoutMs = election.sessionTimeoutMs } = this.options;
    const { leader, url, problem } = election;
    const { request, response } = exchange;
    if (leader === undefined || leader === url) return this.createError("noLeader", `there is no leader: ${problem}`);
    const failure = (why: string) =>
      this.createError("forwardingFailed", `cannot forward to the leader ${leader}: ${why}`);
    const distrust = this.options.whyUntrusted(leader);
    if (distrust !== undefined) return failure(distrust);
    const hops = Number(request.headers[HOPS_HEADER] ?? 0);
    if (!(hops < HOPS_MAX)) throw failure("its URL leads to another node; each node must advertise its own URL");
    const headers = { [HOPS_HEADER]: hops + 1, ...(contentType && { "content-type": contentType }) };
    try {
      await forwarder.forward(exchange, { to: leader, body, headers, timeoutMs });
      this.forwarded++;
      return undefined;
    } catch (cause) {
      const error = this.createError("forwardingFailed", (cause as Error).message);
      const wasNotSent = /\b(?:connect|getaddrinfo) E/.test(error.message);
      if (response.headersSent || !(wasNotSent || this.options.isIdempotent?.(request))) throw error;
      return error;
    }
  }
}
