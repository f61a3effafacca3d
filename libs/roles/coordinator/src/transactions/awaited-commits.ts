import { KafkaError } from "@moldau/base";
import { within } from "@moldau/host";
import type { Answer } from "../shards/owned-shard";
import type { MarkerWrite } from "../shards/request-timing";

/**
 * How long a commit waits for its markers. This is below the request timeouts of clients, which then repeat the request until the
 * transaction is complete.
 */
const MARKERS_WAIT_MS = 3_000;

/**
 * Commits whose responses wait for their markers. The bucket of tiered storage has no copy of `__transaction_state`, so a restore
 * knows a commit only from its markers, and would abort one that was acknowledged before them.
 */
export class AwaitedCommits {
  readonly #markers = new Map<string, { written: Promise<boolean>; last: MarkerWrite }>();
  readonly #requests = new Set<Promise<unknown>>();
  #isDraining = false;

  /** `written` resolves to false if another owner of the shard has to write the markers. */
  async track(transactionalId: string, written: Promise<boolean>, last: MarkerWrite): Promise<void> {
    this.#markers.set(transactionalId, { written, last });
    await written;
    if (this.#markers.get(transactionalId)?.written === written) this.#markers.delete(transactionalId);
  }

  /**
   * The shard reports a decision in the same synchronous step as its response, so the markers are tracked when `decide` resolves.
   * `beginWait` returns a function that is called at the end of the wait for them.
   */
  async commit<R extends { errorCode?: number }>(
    transactionalId: string,
    decide: () => Promise<Answer<R>>,
    beginWait?: () => (last: MarkerWrite) => void,
  ): Promise<Answer<R>> {
    if (this.#isDraining) return { refused: KafkaError.COORDINATOR_NOT_AVAILABLE };
    const request = decide().then(async (response) => {
      const markers = this.#markers.get(transactionalId);
      if (!markers || "refused" in response || response.reply.errorCode !== KafkaError.NONE) return response;
      const endWait = beginWait?.();
      const isWritten = await within(MARKERS_WAIT_MS, markers.written, false);
      endWait?.(markers.last);
      return isWritten ? response : { refused: KafkaError.CONCURRENT_TRANSACTIONS };
    });
    this.#requests.add(request);
    return request.finally(() => this.#requests.delete(request));
  }

  /** Rejects further commits and finishes the others, so that a clean stop leaves none with only some of its markers. */
  async drain(timeoutMs: number): Promise<void> {
    this.#isDraining = true;
    if (this.#requests.size > 0) await within(timeoutMs, Promise.allSettled(this.#requests), undefined);
  }
}
