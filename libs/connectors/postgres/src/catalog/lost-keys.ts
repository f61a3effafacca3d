// A table can lose its replica identity after it was published, and the server then rejects the application's UPDATE and DELETE.
// Only a superuser's event trigger could prevent that. A capture looks for such tables whenever the log has grown, and takes them
// out of its publication until they have an identity again.
import { timerMs } from "@moldau/base";
import { qualifiedName, tableTopic } from "@moldau/connectors-change-capture";
import { incident, incidentKeyOf } from "@moldau/problems";
import type { Connection } from "../connection/connection";
import { codeOf } from "../connection/remedies";
import type { TableScope } from "../events/task-scope";
import type { Lsn } from "../lsn";
import { alteration, isOwnPublication, type Publication, publicationMode } from "./publication";
import { REJECTION_CAUSE, REJECTIONS } from "./rejections";
import { FIRST_USER_OID, type ListedTable } from "./tables";

/** A commit reaches the log before other sessions see it, so even the first poll waits. */
const PAUSE_MS_MIN = 250;
/** With many tables, the pause grows so that the server spends at most 2 % of its time on this. */
const PAUSE_PER_POLL = 50;
/** The publication belongs to another role, or the table is gone or no longer published. */
const NOT_REMOVABLE = ["42501", "42P01", "42704"];

/**
 * Polls the catalog for new tables, and for tables that have lost or regained their replica identity. When the stream has advanced, `hasChanged`
 * starts a timer, and its first call after that timer runs the query.
 */
export class IdentityWatch {
  private lsn = 0;
  private pauseMs = PAUSE_MS_MIN;
  private timer: NodeJS.Timeout | undefined;
  private isDue = false;
  /** The OID of the newest table, and those of the tables whose updates the server would reject, as of the last poll. */
  private oids: string | undefined;

  /** `wake` makes the stream's wait return, even if the server is idle. */
  constructor(
    private readonly scope: TableScope,
    private readonly ports: { open(): Promise<Connection>; wake(): void },
  ) {}

  /** Whether a table is new, or has lost or regained its identity. `lsn` is the position of the stream. */
  async hasChanged(lsn: Lsn): Promise<boolean> {
    const before = this.oids;
    if (this.isDue) await this.poll();
    if (lsn > this.lsn && this.timer === undefined) {
      this.lsn = lsn;
      this.timer = setTimeout(() => {
        this.isDue = true;
        this.ports.wake();
      }, timerMs(this.pauseMs));
    }
    return this.oids !== before;
  }

  close(): void {
    clearTimeout(this.timer);
  }

  private async poll(): Promise<void> {
    const connection = await this.ports.open();
    const startedMs = performance.now();
    const [row] = await connection.query<{ oids: string }>(
      `SELECT concat(max(c.oid), ':', string_agg(c.oid::text, ',' ORDER BY c.oid) FILTER (WHERE ${REJECTION_CAUSE} IS NOT NULL)) AS oids
       FROM pg_class c WHERE relkind = 'r' AND relpersistence = 'p' AND c.oid >= ${FIRST_USER_OID}`,
      [this.scope.config["publication.name"]],
    );
    this.pauseMs = Math.max(PAUSE_MS_MIN, PAUSE_PER_POLL * (performance.now() - startedMs));
    [this.oids, this.timer, this.isDue] = [row!.oids, undefined, false];
  }
}

/**
 * Removes the tables whose updates the server would reject from the publication. A table that cannot be removed remains an
 * incident, and the next review tries again.
 */
export async function withdrawRejecting(
  { config }: TableScope,
  connection: Connection,
  { publication, all }: { publication: Publication | undefined; all: readonly ListedTable[] },
): Promise<void> {
  const managesTables = config.capture && publicationMode(config, publication) === "filtered";
  if (!managesTables || publication === undefined || !isOwnPublication(config, publication)) return;
  // A restricted table is not removed, because it would later be added again without its column list and its row filter.
  const isRemovable = (oid: number) =>
    publication.memberOids.includes(oid) && !publication.restrictedOids.includes(oid);
  for (const table of all.filter(({ oid, rejection }) => rejection && isRemovable(oid))) {
    try {
      // The stream must not wait for the rest of the migration.
      await connection.unlessLocked(() => connection.query(alteration(config, "DROP", [table])));
    } catch (error) {
      if (!NOT_REMOVABLE.includes(codeOf(error) ?? "")) throw error;
    }
  }
}

/**
 * Reports the withdrawn tables. `omitted` lists the captured tables that the publication lacks. Tables without any event have
 * no copies that could be outdated.
 */
export function reportWithdrawn(
  { config, capture, context: { log, state } }: TableScope,
  omitted: readonly ListedTable[],
  { isStart }: { isStart: boolean },
): void {
  if (!config.capture) return;
  const tables = omitted.filter((table) => table.rejection && capture.states.hasEvents(table));
  const key = incidentKeyOf("withdrawn-tables", {});
  const message = tables
    .slice(0, 10)
    .map(({ rejection, ...table }) => {
      const cause = `${qualifiedName(rejection!.table)} has ${REJECTIONS[rejection!.cause].subject}`;
      return `${qualifiedName(table)} is no longer captured, because ${cause}, so PostgreSQL would reject its updates.`;
    })
    .join(" ");
  // The state has the last message, so only a change is reported. A start also resolves an incident that an earlier task has
  // left.
  if (message === (state?.get(key) ?? "") && (message !== "" || !isStart)) return;
  state?.set(key, message || null);
  if (message === "") return log.incidents?.resolve(key);
  const topics = tables.map((table) => tableTopic(config, table));
  log.incidents?.open(incident("withdrawn-tables", { message, topics }));
}
