import { BoundedMap } from "@moldau/base";
import { applyCommand, type Catalog, EMPTY_CATALOG, type PersistentQuery } from "@moldau/sql";
import type { Grant } from "../security/acl-grants";
import type { CommandRecord, Launch, PlannedStep } from "./records";

export interface StoredQuery extends PersistentQuery, Launch {
  readonly applicationId: string;
  readonly owner: string | undefined;
  readonly grants: readonly Grant[];
  /** The command that has created or last replaced the query. */
  readonly sequence: number;
  /** Set while the query is paused by a restore, or by the server after crashes. */
  readonly pauseReason?: string | undefined;
  /** Set for a view that first ran as a topology of its own, with changelogs, and has since moved to the graph that views share. */
  readonly hasMoved?: true | undefined;
}

export interface CommandStatus {
  readonly status: "SUCCESS" | "ERROR";
  readonly message: string;
  readonly queryId: string | null;
}

const STATUSES_MAX = 10_000;

/** What all servers of a service derive from its commands. */
export class ServiceState {
  catalog: Catalog = EMPTY_CATALOG;
  /** The number of the last command. */
  sequence = -1;
  readonly queries = new Map<string, StoredQuery>();
  /** The application ids of terminated queries, with the number of the command that has terminated each. */
  readonly terminated = new Map<string, number>();
  /** By query id: the last RESUME of the query while it was not paused, which dismisses its earlier incidents. */
  readonly dismissals = new Map<string, number>();
  /** The sources whose defining query was terminated, with the id of that query. */
  readonly endedWriters = new Map<string, string>();
  /** The number of the last command that has terminated a query, or has moved one to the shared graph. */
  lastTermination = -1;
  /** The steps of a committed transaction that no record has carried out yet. Any other command cancels them. */
  unfinished: readonly PlannedStep[] = [];
  /** The principals that have created the sources and types. */
  readonly owners = { sources: new Map<string, string | undefined>(), types: new Map<string, string | undefined>() };
  /** The result of the latest command with each id. */
  readonly statuses = new BoundedMap<string, CommandStatus & Pick<CommandRecord, "principal">>(STATUSES_MAX);

  /** @throws Error for a record that is out of sequence, or whose command does not apply */
  apply(record: CommandRecord): void {
    const { sequence, commandId, principal } = record;
    if (sequence !== this.sequence + 1) throw new Error(`it has the number ${sequence}, not ${this.sequence + 1}`);
    this.sequence = sequence;
    this.unfinished = record.steps ?? (record.isStep ? this.unfinished.slice(1) : []);
    try {
      this.statuses.set(commandId, { principal, ...this.execute(record) });
    } catch (error) {
      this.statuses.set(commandId, { principal, status: "ERROR", message: (error as Error).message, queryId: null });
      throw error;
    }
  }

  private execute(record: CommandRecord): CommandStatus {
    const {
      command,
      sequence,
      principal,
      applicationId,
      grants = [],
      startedInputs,
      topicIds,
      createdMs,
      shortenedInputs,
      recordsFirstBuild,
    } = record;
    const { catalog, message, started, stopped } = applyCommand(this.catalog, command);
    this.catalog = catalog;
    const resumedId = command.kind === "controlQuery" && command.action === "RESUME" ? command.queryId : undefined;
    if (resumedId !== undefined && !this.queries.get(resumedId)!.isPaused) this.dismissals.set(resumedId, sequence);
    for (const { id, kind, sink } of stopped) {
      if (kind === "CREATE") this.endedWriters.set(sink.name, id);
      this.terminated.set(this.queries.get(id)!.applicationId, sequence);
      this.queries.delete(id);
      this.dismissals.delete(id);
      this.lastTermination = sequence;
    }
    if (started !== undefined) {
      const stored = {
        ...started,
        applicationId: applicationId!,
        owner: principal,
        grants,
        sequence,
        startedInputs,
        topicIds,
        createdMs,
        shortenedInputs,
        recordsFirstBuild,
      };
      this.queries.set(started.id, { ...stored, pauseReason: this.queries.get(started.id)?.pauseReason });
      this.endedWriters.delete(started.sink.name);
    }
    for (const id of command.kind === "shareViews" ? command.queryIds : []) {
      this.queries.set(id, { ...this.queries.get(id)!, sink: catalog.queries.get(id)!.sink, sequence, hasMoved: true });
      this.lastTermination = sequence;
    }
    this.updatePauses(command);
    for (const name of this.endedWriters.keys()) if (!catalog.sources.has(name)) this.endedWriters.delete(name);
    this.updateOwners(principal);
    return { status: "SUCCESS", message, queryId: started?.id ?? null };
  }

  /** Copies the paused state of each query from the catalog. A query keeps the reason for its pause until it is resumed. */
  private updatePauses(command: CommandRecord["command"]): void {
    const { catalog } = this;
    for (const [id, stored] of this.queries) {
      const { isPaused } = catalog.queries.get(id)!;
      const reason = command.kind === "controlQuery" && command.queryId === id ? command.reason : undefined;
      const pauseReason = isPaused ? (reason ?? stored.pauseReason) : undefined;
      if (isPaused === stored.isPaused && pauseReason === stored.pauseReason) continue;
      this.queries.set(id, { ...stored, isPaused, pauseReason });
    }
  }

  /** Forgets the owners of dropped sources and types, and makes `principal` the owner of new ones. */
  private updateOwners(principal: string | undefined): void {
    const { catalog } = this;
    for (const kind of ["sources", "types"] as const) {
      const owners = this.owners[kind];
      for (const name of owners.keys()) if (!catalog[kind].has(name)) owners.delete(name);
      for (const name of catalog[kind].keys()) if (!owners.has(name)) owners.set(name, principal);
    }
  }
}
