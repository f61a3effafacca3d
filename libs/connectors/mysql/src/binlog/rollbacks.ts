// The binlog can contain changes that were undone: a server logs a rollback if the transaction used a temporary table or
// another engine, and it logs an XA transaction when that is prepared. So a transaction is held until its outcome is known.
import { type BinlogEvent, type BinlogPosition, EventType, isQuery, parseQuery } from "./events";
import { parseGtidEvent } from "./gtids";

type Batches = AsyncIterable<Iterable<BinlogEvent>>;

export interface RollbackOptions {
  /** Opens another dump, to find the outcome of a transaction that is too large to hold. */
  readAhead(this: void, start: BinlogPosition): Batches;
  /** Called while the binlog has no outcome for a prepared XA transaction. */
  onWaiting(this: void, xid: string, prepared: BinlogEvent): void;
  /** Called for the commit of an XA transaction that was prepared before the first event. */
  onUnseenCommit(this: void, xid: string): void;
  readonly heldBytesMax?: number;
}

const HELD_BYTES_MAX = 8 << 20;
const EVENT_OVERHEAD_BYTES = 200;
const BATCH_EVENTS = 2000;

/** Follows one transaction from its first event: open → decided, or open → prepared → decided. */
class Outcome {
  state: "open" | "prepared" | "decided" = "open";
  /** The number of its events so far. */
  length = 0;
  xid = "";
  /** The indexes of the events that were rolled back, as ascending ranges without overlaps. */
  private readonly undone: { readonly start: number; readonly end: number }[] = [];
  private savepoints: Map<string, number> | undefined;
  private released = 0;

  constructor(readonly first: BinlogEvent) {}

  get isReleased(): boolean {
    return this.released === this.length;
  }

  observe(event: BinlogEvent): void {
    if (this.state === "open" && this.length++ === 0) return;
    if (isQuery(event)) this.observeStatement(parseQuery(event).sql);
    else if (this.state === "prepared") return;
    else if (event.type === EventType.xid) this.state = "decided";
    // The first byte is set for XA COMMIT … ONE PHASE.
    else if (event.type === EventType.xaPrepare) this.state = event.body[0] ? "decided" : "prepared";
  }

  /** Returns the event, with `isUndone` if it was rolled back. Call it for each event in order, once the outcome is decided. */
  release(event: BinlogEvent): BinlogEvent {
    const index = this.released++;
    if (this.undone[0]?.end === index) this.undone.shift();
    return index >= (this.undone[0]?.start ?? Infinity) ? { ...event, isUndone: true } : event;
  }

  /** The server writes these statements itself, always in this form. */
  private observeStatement(sql: string): void {
    const [, verb, name = ""] = /^(COMMIT|ROLLBACK TO|ROLLBACK|SAVEPOINT|XA \w+) ?(.*)/s.exec(sql) ?? [];
    if (this.state === "prepared" && name !== this.xid) return;
    const savepoint = name.replace(/[`"]/g, "").toLowerCase();
    if (verb === "XA END") this.xid = name;
    else if (verb === "SAVEPOINT") (this.savepoints ??= new Map()).set(savepoint, this.length - 1);
    // A savepoint before the transaction's first change is not logged.
    else if (verb === "ROLLBACK TO") this.undo(this.savepoints?.get(savepoint) ?? 0);
    else if (verb?.endsWith("ROLLBACK")) this.undo(0);
    if (verb?.endsWith("ROLLBACK") || verb?.endsWith("COMMIT")) this.state = "decided";
  }

  private undo(start: number): void {
    while ((this.undone.at(-1)?.start ?? -1) >= start) this.undone.pop();
    this.undone.push({ start, end: this.length });
  }
}

/**
 * Passes the events on in their order, with `isUndone` on those that were rolled back. The events of a transaction are held
 * until its outcome is decided, and are then handled a second time to release them. If they grow too large, a second dump
 * reads ahead for the outcome. The events after a prepared XA transaction wait with it.
 */
export async function* markRollbacks(batches: Batches, options: RollbackOptions): AsyncGenerator<BinlogEvent[]> {
  const { heldBytesMax = HELD_BYTES_MAX } = options;
  let outcome: Outcome | undefined;
  const held: BinlogEvent[] = [];
  const out: BinlogEvent[] = [];
  let heldBytes = 0;
  /** The XA transactions that have been released, until their last statement follows. */
  const prepared = new Set<string>();
  /** The events to handle, with the next one last. */
  const pending: BinlogEvent[] = [];

  function reconsiderHeld(): void {
    while (held.length > 0) pending.push(held.pop()!);
    heldBytes = 0;
  }

  function handlePending(): void {
    for (let event = pending.pop(); event; event = pending.pop()) {
      outcome ??= beginsTransaction(event) ? new Outcome(event) : undefined;
      if (outcome === undefined) {
        const [, verb, xid] = (isQuery(event) && /^XA (COMMIT|ROLLBACK) (.*)/.exec(parseQuery(event).sql)) || [];
        if (xid && !prepared.delete(xid) && verb === "COMMIT") options.onUnseenCommit(xid);
        out.push(event);
      } else if (event.type === EventType.heartbeat) {
        if (outcome.state === "prepared") options.onWaiting(outcome.xid, outcome.first);
      } else if (isDecided(outcome)) {
        out.push(outcome.release(event));
        if (event.type === EventType.xaPrepare && !event.body[0]) prepared.add(outcome.xid);
        if (outcome.isReleased) outcome = undefined;
      } else {
        held.push(event);
        heldBytes += event.body.length + EVENT_OVERHEAD_BYTES;
        outcome.observe(event);
        if (isDecided(outcome)) reconsiderHeld();
      }
    }
  }

  async function* releaseBeyond(bytesMax: number): AsyncGenerator<BinlogEvent[]> {
    for (;;) {
      yield out.splice(0);
      if (heldBytes <= bytesMax) return;
      outcome = await findOutcome(held[0]!, options);
      reconsiderHeld();
      handlePending();
    }
  }

  for await (const events of batches) {
    for (const event of events) {
      pending.push(event);
      handlePending();
      // One batch of compressed transactions can expand to any size.
      if (out.length >= BATCH_EVENTS || heldBytes > heldBytesMax) yield* releaseBeyond(heldBytesMax);
    }
    yield out.splice(0);
  }
  yield* releaseBeyond(0);
}

const isDecided = ({ state }: Outcome): boolean => state === "decided";

function beginsTransaction(event: BinlogEvent): boolean {
  if (event.type === EventType.mariadbGtid) return parseGtidEvent(event).isBegin;
  return isQuery(event) && /^(BEGIN$|XA START )/.test(parseQuery(event).sql);
}

async function findOutcome(first: BinlogEvent, { readAhead, onWaiting }: RollbackOptions): Promise<Outcome> {
  const outcome = new Outcome(first);
  for await (const events of readAhead({ file: first.file, pos: first.pos })) {
    for (const event of events) {
      if (event.type !== EventType.heartbeat && (outcome.length > 0 || beginsTransaction(event)))
        outcome.observe(event);
      if (isDecided(outcome)) return outcome;
    }
    if (outcome.state === "prepared") onWaiting(outcome.xid, first);
  }
  throw new Error(`The binlog has no end for the transaction at ${first.file}:${first.pos}.`);
}
