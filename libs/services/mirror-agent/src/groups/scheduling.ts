/** Requests about several groups have at most this many. */
const GROUPS_PER_BATCH = 200;
export const REQUESTS_AT_ONCE = 16;

export function* batchesOf<T>(items: readonly T[]): Generator<T[], void> {
  for (let at = 0; at < items.length; at += GROUPS_PER_BATCH) yield items.slice(at, at + GROUPS_PER_BATCH);
}

/** Runs `work` for one group at a time, however many clients cause it. `work` must not reject. */
export class GroupRuns {
  readonly #runs = new Map<string, { current: Promise<void>; next?: Promise<void> }>();

  constructor(private readonly work: (groupId: string) => Promise<void>) {}

  /** Joins the run in progress, or begins one. */
  join(groupId: string): Promise<void> {
    const running = this.#runs.get(groupId);
    if (running !== undefined) return running.current;
    const current = this.work(groupId).then(() => void this.#runs.delete(groupId));
    this.#runs.set(groupId, { current });
    return current;
  }

  /** Resolves after a run that begins after this call. */
  fresh(groupId: string): Promise<void> {
    const running = this.#runs.get(groupId);
    if (running === undefined) return this.join(groupId);
    return (running.next ??= running.current.then(() => this.join(groupId)));
  }
}
