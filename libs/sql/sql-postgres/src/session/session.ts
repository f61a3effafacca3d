// The state of a session, and the statements that change it. A transaction limits the life of portals and settings, holds back
// changes of views until COMMIT, and rejects statements after an error.
import { type Field, type Row, Types } from "@moldau/rows";
import type { Definitions } from "../definitions/definitions";
import { PostgresError } from "../errors";
import type { PostgresType } from "../types/postgres-types";
import type { Channel } from "../wire/channel";
import { type TransactionStatus, warning } from "../wire/messages";
import type { Command } from "./commands";
import { copyOut } from "./copy-out";
import { NamedObjects } from "./named-objects";
import { Portal } from "./portal";
import type { Parameters, Queries } from "./queries";
import type { Settings } from "./settings";

export interface Prepared {
  readonly command: Command;
  readonly types: readonly PostgresType[];
  readonly bytes: number;
  /** The types of the result, once the client has been told them. */
  described?: string;
}

/** A statement with its parameters and the formats of its result. */
export interface Bound {
  readonly command: Command;
  /** The portal of a statement that returns rows. FETCH and MOVE use the portal of their cursor. */
  readonly portal: Portal | undefined;
  readonly formats: readonly number[];
  readonly bytes: number;
  /** A cursor WITH HOLD. */
  readonly isHeld?: boolean;
}

const STATEMENTS_MAX = 2_000;
/** Each portal can keep one of the server's pull queries running. */
const PORTALS_MAX = 32;

export class Session {
  /** As in ReadyForQuery: "I" is idle, "T" is in a transaction, and "E" is in a failed one. */
  status: TransactionStatus = "I";
  readonly statements: NamedObjects<Prepared>;
  readonly portals: NamedObjects<Bound>;

  constructor(
    private readonly channel: Channel,
    private readonly queries: Queries,
    private readonly definitions: Definitions,
    private readonly settings: Settings,
    kept: { bytes: number },
  ) {
    this.statements = new NamedObjects({ noun: "prepared statement", countMax: STATEMENTS_MAX, kept });
    this.portals = new NamedObjects({ noun: "cursor", countMax: PORTALS_MAX, kept, onRemoved: release });
  }

  /** @throws PostgresError in a failed transaction, unless the command ends it */
  requireUsable(command: Command): void {
    const recovers =
      command.kind === "savepoint" ? command.tag === "ROLLBACK" : /^(?:commit|rollback|empty)$/.test(command.kind);
    if (this.status !== "E" || recovers) return;
    throw new PostgresError(
      "in_failed_sql_transaction",
      "The transaction has failed. Statements are ignored until ROLLBACK.",
    );
  }

  async portalOf(command: Command, parameters: Parameters): Promise<Portal | undefined> {
    this.requireUsable(command);
    if ("text" in command) return new Portal(await this.queries.plan(command.text, parameters));
    if (command.kind === "fetch" || command.kind === "move") return this.portals.get(command.name).portal;
    if (command.kind !== "show") return undefined;
    const { settings } = this;
    if (command.name === undefined) return portalOver(["name", "setting"], settings.all());
    return portalOver([settings.nameOf(command.name)], [[settings.get(command.name)]]);
  }

  /** Sends up to `limit` rows. Resolves with the tag of the statement, or with undefined if rows may remain. */
  async execute(bound: Bound, limit: number): Promise<string | undefined> {
    const { command, portal, formats } = bound;
    this.requireUsable(command);
    switch (command.kind) {
      case "query":
      case "show": {
        const count = await portal!.fetch(this.channel, limit, formats);
        if (count === limit) return undefined;
        return command.kind === "show" ? "SHOW" : `SELECT ${count}`;
      }
      case "copy":
        return `COPY ${await copyOut(this.channel, portal!, command.options)}`;
      case "fetch":
        if (limit < command.count)
          throw new PostgresError("feature_not_supported", "FETCH cannot have a second limit of rows.");
        return `FETCH ${await portal!.fetch(this.channel, command.count, formats)}`;
      case "move":
        return `MOVE ${await portal!.skip(this.channel, command.count, this.portals.get(command.name).formats)}`;
      case "declare": {
        const { name, text, isHeld } = command;
        if (!isHeld) this.requireTransaction("DECLARE CURSOR");
        this.portals.add(name, { ...bound, command: { kind: "query", text }, isHeld });
        return "DECLARE CURSOR";
      }
      case "definition":
        await this.definitions.add(command.definition);
        if (this.status === "I") await this.commitDefinitions();
        return command.definition.tag;
      case "commit":
        if (this.status !== "T") return this.change(command);
        await this.commitDefinitions().catch((error: unknown) => {
          this.change({ kind: "rollback" });
          throw error;
        });
        return this.change(command);
      default:
        return this.change(command);
    }
  }

  /** Ends the implicit transaction, after each simple query and each Sync. */
  endImplicitTransaction(): void {
    if (this.status === "I") this.portals.removeAll(({ isHeld }) => !isHeld);
  }

  close(): void {
    this.portals.removeAll();
    this.statements.removeAll();
  }

  private async commitDefinitions(): Promise<void> {
    for (const message of await this.definitions.commit()) this.channel.send(warning(message));
  }

  /** Runs a statement that changes only the session, and returns its command tag. */
  private change(command: Command): string {
    const { settings } = this;
    switch (command.kind) {
      case "begin":
      case "characteristics":
        // postgres_fdw always requests a snapshot, and offers no choice. Each of its scans is one statement, at one commit.
        if (command.isolation && settings.get("application_name") !== "postgres_fdw")
          settings.set("transaction_isolation", command.isolation);
        if (command.kind === "begin") {
          if (this.status === "T") this.channel.send(warning("There is already a transaction in progress."));
          this.status = "T";
          settings.begin();
        }
        if (command.access) settings.set(...command.access);
        return command.tag;
      case "commit":
      case "rollback": {
        const outcome = this.status === "E" ? "rollback" : command.kind;
        if (this.status === "I") this.channel.send(warning("There is no transaction in progress."));
        this.status = "I";
        settings.end(outcome);
        this.definitions.discard();
        this.endImplicitTransaction();
        return outcome.toUpperCase();
      }
      case "savepoint":
        this.requireTransaction("A savepoint");
        if (command.tag === "ROLLBACK") this.definitions.rollBackTo(command.name);
        else if (command.tag === "SAVEPOINT") this.definitions.savepoint(command.name);
        this.status = "T";
        if (command.tag === "SAVEPOINT") settings.savepoint(command.name);
        else if (command.tag === "RELEASE") settings.release(command.name);
        else settings.rollBackTo(command.name);
        return command.tag;
      case "set":
        settings.set(command.name, command.value, command.isLocal);
        return "SET";
      case "reset":
        if (command.name === undefined) settings.resetAll();
        else settings.set(command.name, undefined);
        return "RESET";
      case "unlisten":
        return "UNLISTEN";
      case "discard":
        this.close();
        settings.resetAll();
        return "DISCARD ALL";
      case "deallocate":
      case "close": {
        const objects = command.kind === "close" ? this.portals : this.statements;
        if (command.name === undefined) objects.removeAll();
        else if (objects.get(command.name)) objects.remove(command.name);
        return `${command.kind === "close" ? "CLOSE CURSOR" : "DEALLOCATE"}${command.name === undefined ? " ALL" : ""}`;
      }
      default:
        return "";
    }
  }

  private requireTransaction(subject: string): void {
    if (this.status !== "I") return;
    throw new PostgresError("no_active_sql_transaction", `${subject} needs a transaction. Run BEGIN first.`);
  }
}

/** Undefined for a statement that returns no rows. */
export function columnsOf({ command, portal }: Pick<Bound, "command" | "portal">): readonly Field[] | undefined {
  return /^(?:declare|copy|move)$/.test(command.kind) ? undefined : portal?.columns;
}

/** Ends the query of a portal. The portal of DECLARE, FETCH or MOVE belongs to a cursor, and stays open. */
export function release({ command, portal }: Bound): void {
  if (command.kind === "query" || command.kind === "copy")
    portal?.abort(new PostgresError("invalid_cursor_name", "The cursor has been closed."));
}

function portalOver(names: readonly string[], rows: readonly Row[]): Portal {
  return new Portal({
    columns: names.map((name) => ({ name, type: Types.STRING })),
    produce: (sink) => Promise.resolve(rows.forEach((row) => sink.add(row, false))),
  });
}
