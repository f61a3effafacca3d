// Compares the tables under suspicion with their topics, one at a time, while the stream goes on. A table is under suspicion when
// its rows may have changed without events, as in a migration (see table-states.ts). `P` is a position in the database's log.
//
//   idle → catching-up          a table is under suspicion
//   catching-up → comparing     the stream has passed that time, and with it the updates with which a migration fills a column
//   comparing → idle            the worker has compared the table with its topic
//   any → idle                  a migration has locked the table, so the others go first
import type { Extent, TopicDifference } from "@moldau/connect";
import type { ChunkSource } from "../incremental/chunks";
import type { TableId } from "../table";
import type { Repair } from "./repairs";
import type { StatesContext, Suspicion } from "./table-entries";
import type { TableStates } from "./table-states";

interface Check<P> {
  readonly name: string;
  suspicion: Suspicion;
  readonly until: P;
  extent?: Extent | undefined;
  /** Undefined until the comparison begins, and "pending" while it runs. An "unwritten" table has no events to compare. */
  result?: "pending" | "unwritten" | TopicDifference | Error;
}

/** Under frequent suspicions, comparisons and repairs read a table for at most a quarter of the time. */
const REST_PER_WORK = 3;
const LOCK_TEST_MS = 1000;

export class TableChecks<P> {
  private check: Check<P> | undefined;
  /** By table: when the comparison with an unfinished repair started, and when the rest period after that repair ends. */
  private readonly startedMs = new Map<string, number>();
  private readonly restEndsMs = new Map<string, number>();
  /** The tables that were locked at their turn. They get another turn when no other table is under suspicion. */
  private readonly passedOver = new Set<string>();
  private lockTestDueMs = 0;

  constructor(
    private readonly context: Pick<StatesContext, "config" | "tableTopics">,
    private readonly states: TableStates,
    private readonly source: Pick<ChunkSource<P>, "tables" | "endOfLog" | "isLocked">,
    private readonly listener: { onResult(): void; onRepair(repair: Repair, difference?: TopicDifference): void },
  ) {}

  /** Whether a check is running. A comparison waits for the stored offset, so that offset must then follow the log closely. */
  get isRunning(): boolean {
    return this.check !== undefined;
  }

  /** Call it between transactions. Returns whether a state has changed. */
  async advance(hasReached: (position: P) => boolean): Promise<boolean> {
    const { states, source, listener } = this;
    let hasChanged = false;
    for (;;) {
      if (this.check === undefined) {
        this.startRests();
        if (this.nextSuspicion() === undefined && performance.now() >= this.lockTestDueMs) this.passedOver.clear();
        const next = this.nextSuspicion();
        if (next === undefined) break;
        this.check = { ...next, until: await source.endOfLog() };
      }
      const { check } = this;
      const isDue = check.result === undefined && hasReached(check.until);
      if ((isDue || this.holdsUpOthers(check)) && (await this.isLocked(check.name))) {
        this.passedOver.add(check.name);
        this.check = undefined;
        break;
      }
      if (isDue) this.compare(check);
      if (check.result === undefined || check.result === "pending") break;
      states.list(await source.tables());
      this.conclude(check, check.result);
      hasChanged = true;
    }
    for (const repair of states.reviewNewColumns()) listener.onRepair(repair);
    return hasChanged;
  }

  private nextSuspicion(except?: string) {
    return this.states.nextSuspicion(
      (name) => performance.now() < (this.restEndsMs.get(name) ?? 0),
      (name) => name === except || this.passedOver.has(name) || this.states.repairs.awaitsParent(name),
    );
  }

  private holdsUpOthers({ name, result }: Check<P>): boolean {
    return result === "pending" && performance.now() >= this.lockTestDueMs && this.nextSuspicion(name) !== undefined;
  }

  private async isLocked(name: string): Promise<boolean> {
    const table = this.states.tableOf(name) as TableId | undefined;
    const isLocked = table !== undefined && (await this.source.isLocked?.(table));
    this.lockTestDueMs = performance.now() + LOCK_TEST_MS;
    return isLocked ?? false;
  }

  private startRests(): void {
    for (const [name, startedMs] of this.startedMs) {
      if (this.states.isBeingRead(name)) continue;
      const nowMs = performance.now();
      this.restEndsMs.set(name, nowMs + REST_PER_WORK * (nowMs - startedMs));
      this.startedMs.delete(name);
    }
  }

  private compare(check: Check<P>): void {
    const { context, states } = this;
    const { name } = check;
    if (check.suspicion.isFrequent) this.startedMs.set(name, performance.now());
    check.suspicion = states.suspicionOf(name) ?? check.suspicion;
    check.extent = states.repairs.beginCheck(name, { hasEvents: states.hasEvents(name) });
    const { reach, isUnlikely, isFrequent, isOnlyRemoval } = check.suspicion;
    const isUnwritten = reach === "changed" && states.hasEvents(name) === false;
    check.result = isUnwritten && !context.config.capture ? "unwritten" : "pending";
    if (check.result === "unwritten") return;
    const comparison = context.tableTopics?.compare(name, {
      includesAll: states.repairs.needsAllRows(name),
      isUnlikely: [isUnlikely, isFrequent, isOnlyRemoval].includes(true),
      isPartial: states.isPartial(name),
      otherTopics: [...states.topicsOfTables()].flatMap(([each, topic]) => (each === name ? [] : topic)),
      extent: check.extent,
    });
    void (comparison ?? Promise.reject(new Error("The task runs without a worker.")))
      .catch((error: Error) => error)
      .then((result) => {
        check.result = result;
        this.listener.onResult();
      });
  }

  /** A repair does no harm after a later suspicion, so it never waits for another comparison. */
  private conclude({ name, suspicion, extent }: Check<P>, result: "unwritten" | TopicDifference | Error): void {
    const { states } = this;
    const latest = states.suspicionOf(name);
    this.check = undefined;
    if (latest === undefined) return;
    const difference = result === "unwritten" || !("isEqual" in result) ? undefined : result;
    const repair = states.repairs.judge(name, result === "unwritten" ? { isEqual: true, hasNewKey: false } : result);
    states.repairs.endCheck(name, { extent, referring: difference?.referring });
    if (repair) this.listener.onRepair(repair, difference);
    if (latest !== suspicion) states.renewSuspicion(name, latest);
  }
}
