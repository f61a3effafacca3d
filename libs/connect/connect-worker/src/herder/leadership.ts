import { HttpError, type StoredRecord } from "@moldau/services-kit";
import type { Services } from "./services";

/** Another worker must handle the request. Nothing was written. */
export class Elsewhere extends Error {
  constructor(readonly url: string) {
    super(`the worker at ${url} is responsible`);
  }
}

export type WriteConfigs = (records: readonly StoredRecord[]) => Promise<void>;

/** The right to write to the config topic. */
export class Leadership {
  /**
   * Resolves when the state includes everything that earlier leaders and failed writes have left in the config topic. Undefined
   * until this worker acts as the leader, and again after `resign`.
   */
  private takeOver: Promise<void> | undefined;
  private readonly queues = new Map<string, Promise<unknown>>();

  constructor(private readonly services: Services) {}

  /** Call it when another worker is, or may be, the leader. */
  resign(): void {
    this.takeOver = undefined;
  }

  /** Waits for the end of a rebalance. @throws Elsewhere on a follower */
  async confirm(): Promise<void> {
    const { group, store, settings } = this.services;
    // A rebalance that waits for a dead worker lasts for a session.
    await group.changed.until(() => group.isStable, 2 * settings.sessionTimeoutMs);
    if (!group.isStable) {
      const cause = group.problem === undefined ? "" : `: ${group.problem}`;
      throw new HttpError(409, `Cannot complete request because a rebalance is in progress${cause}`);
    }
    if (!group.isLeader) throw new Elsewhere(group.assignment!.leader.url);
    await this.resignOnFailure((this.takeOver ??= store.takeOver()));
  }

  /** Runs a change of one connector, after the earlier changes of that connector have ended. */
  change<T>(connector: string, decide: (write: WriteConfigs) => Promise<T>): Promise<T> {
    const write: WriteConfigs = async (records) => {
      const { takeOver } = this;
      await this.confirm();
      if (takeOver !== this.takeOver) throw new HttpError(409, "Cannot complete request because the leader changed");
      await this.resignOnFailure(this.services.store.writeConfigs(records));
    };
    const previous = this.queues.get(connector) ?? Promise.resolve();
    const result = previous.then(() => this.confirm()).then(() => decide(write));
    const last: Promise<unknown> = result
      .catch(() => undefined)
      .then(() => this.queues.get(connector) === last && this.queues.delete(connector));
    this.queues.set(connector, last);
    return result;
  }

  private resignOnFailure(work: Promise<void>): Promise<void> {
    return work.catch((error: unknown) => {
      this.resign();
      throw error;
    });
  }
}
