import type { SourceItem } from "@moldau/connect";
import type { IncrementalSnapshots } from "@moldau/connectors-change-capture";
import { IdentityWatch } from "../catalog/lost-keys";
import { readAddedTables, reviewPublication } from "../catalog/publication-review";
import { codeOf } from "../connection/remedies";
import type { TaskScope } from "../events/task-scope";
import type { Lsn } from "../lsn";
import { type Offset, parseOffset } from "../offsets";
import { ChangeTranslator } from "./change-translator";
import type { WalMessage } from "./pgoutput";
import { ReplicationStream } from "./replication-stream";
import type { SideConnection } from "./side-connection";
import { StreamTables } from "./stream-tables";

export interface StreamScope extends TaskScope {
  readonly side: SideConnection;
  readonly snapshots: IncrementalSnapshots<Lsn>;
}

export interface StreamOptions {
  readonly from: Offset & { readonly previousCommitLsn?: Lsn | undefined };
  /** The stream ends before the first transaction that commits at or after this position. */
  readonly untilLsn?: Lsn;
  /** Removes or replaces messages before they are translated. */
  filter?(messages: readonly WalMessage[]): Promise<WalMessage[]>;
}

const OBJECT_IN_USE = "55006";
const SLOT_ATTEMPTS = 25;
const SLOT_PAUSE_MS = 200;
const RESPONSE_MS = 1000;
/** The publication is reviewed after this many times `status.update.interval.ms`. */
const REVIEW_INTERVALS = 3;

/**
 * Yields the records for the changes in the slot, and confirms each position to the server once Kafka has stored
 * it.
 */
export async function* streamChanges(scope: StreamScope, options: StreamOptions): AsyncGenerator<SourceItem[]> {
  const { context, config, capture, side, snapshots } = scope;
  const { from, untilLsn = Infinity } = options;
  // A catch-up stream ends at the position of a snapshot. Any other stream runs until the task stops.
  const isCatchUp = untilLsn < Infinity;
  const tables = new StreamTables(scope, side);
  const translator = new ChangeTranslator(scope, from, (relation) => tables.of(relation));
  const filter = async (messages: WalMessage[]) => options.filter?.(messages) ?? messages;
  const { stream, first } = await openStream(scope, from.lsn);
  snapshots.onSignal = () => stream.requestKeepalive();
  // The server forgets recent confirmations when it restarts.
  const stored = context.offset(capture.sourcePartition);
  if (stored) stream.confirm(Math.min(parseOffset(stored).lsn, from.lsn));
  context.onCommitted((offset) => stream.confirm(offset.lsn_commit as Lsn));

  if (!isCatchUp) capture.states.publish();
  let checkpoint = { lsn: -1, dueMs: 0 };
  let reviewedMs = Date.now();
  // An idle server responds to each status update.
  const nextReportMs = config["status.update.interval.ms"] + RESPONSE_MS;

  // The changes of a new table have no events until it has joined a filtered publication.
  const identities =
    (config.capture || (config["publication.autocreate.mode"] ?? "filtered") === "filtered") &&
    new IdentityWatch(scope, { open: () => side.open(), wake: () => stream.requestKeepalive() });
  try {
    for (let received = await filter(first); ;) {
      if (received.length === 0) received = await filter(await stream.next());
      const out: SourceItem[] = [];
      let isComplete = false;
      for (const message of await tables.prepare(received)) {
        isComplete = translator.transaction === undefined && isBeyond(message, untilLsn);
        if (isComplete) break;
        translator.translate(out, message);
      }
      const isIdle = out.length === 0 && translator.transaction === undefined;
      const lagMs = isIdle ? 0 : Math.max(0, Date.now() - translator.commitTimeMs);
      context.reportLag(lagMs, { nextReportMs });

      const sourceOffset = translator.idleOffset;
      if (sourceOffset) {
        // The WAL also grows through other tables and databases. The slot releases it only if the offset follows.
        const isDue = translator.lsn > checkpoint.lsn && (Date.now() >= checkpoint.dueMs || snapshots.needsPosition);
        const hasHeartbeat = capture.heartbeat(out, sourceOffset);
        if (isDue || hasHeartbeat) {
          out.push({ sourcePartition: capture.sourcePartition, sourceOffset, endsTransaction: true });
          checkpoint = { lsn: translator.lsn, dueMs: Date.now() + config["status.update.interval.ms"] / 2 };
        }
        if (hasHeartbeat && config["heartbeat.action.query"])
          await (await side.open()).query(config["heartbeat.action.query"]);
      }
      await snapshots.observe(out);
      if (out.length > 0) yield out;
      if (isComplete) return;
      // The review of the publication and the incremental snapshots run only between transactions, where there is an offset.
      if (!sourceOffset || isCatchUp) continue;
      const isUrgent = identities && (await identities.hasChanged(translator.lsn));
      if (isUrgent || Date.now() - reviewedMs >= REVIEW_INTERVALS * config["status.update.interval.ms"]) {
        readAddedTables(scope, await reviewPublication(scope, await side.open(), "review"), snapshots);
        reviewedMs = Date.now();
      }
      const chunks = snapshots.advance(
        { sourcePartition: capture.sourcePartition, sourceOffset, endsTransaction: true },
        (lsn) => translator.lsn >= lsn,
      );
      for await (const batch of chunks) {
        // Chunks follow each other only while the stream has nothing to read.
        context.reportLag(lagMs, { nextReportMs });
        yield batch;
      }
      if (snapshots.needsPosition && translator.lsn > checkpoint.lsn) stream.requestKeepalive();
      if (side.isIdle) await side.close();
    }
  } finally {
    snapshots.onSignal = () => undefined;
    if (identities) identities.close();
    await Promise.all([stream.close(), side.close()]);
  }
}

/** Whether the message lies beyond the position at which the stream ends. The message must be outside a transaction. */
function isBeyond(message: WalMessage, lsn: Lsn): boolean {
  if (message.kind === "BEGIN") return message.commitLsn >= lsn;
  return message.kind === "KEEPALIVE" ? message.lsn >= lsn : message.lsn > lsn;
}

/** The server releases a slot only after it has noticed that the previous connection has ended. */
async function openStream({ context, config }: TaskScope, lsn: Lsn) {
  for (let attempt = 1; ; attempt++) {
    const stream = await ReplicationStream.open(context, lsn);
    try {
      return { stream, first: await stream.next() };
    } catch (cause) {
      await stream.close();
      if (codeOf(cause) !== OBJECT_IN_USE) throw cause;
      if (attempt === SLOT_ATTEMPTS) {
        const message = `The replication slot ${config["slot.name"]} is in use. Give each connector its own slot.name.`;
        throw new Error(`${message} The server reported: ${(cause as Error).message}.`, { cause });
      }
      await context.sleep(SLOT_PAUSE_MS);
    }
  }
}
