// The messages of an authenticated connection, in the simple and the extended protocol. After an error in the extended
// protocol, all messages are ignored until Sync.
import { setImmediate as nextIteration } from "node:timers/promises";
import { timerMs } from "@moldau/base";
import type { Field } from "@moldau/rows";
import { Definitions } from "../definitions/definitions";
import { readArgument } from "../dialect/parameters";
import { splitStatements } from "../dialect/statement-text";
import { PostgresError } from "../errors";
import type { PostgresHost } from "../host";
import { postgresTypeOf, type PostgresType, typeOfOid } from "../types/postgres-types";
import { type Channel, ConnectionClosed } from "../wire/channel";
import type { Fields } from "../wire/fields";
import * as messages from "../wire/messages";
import { type Command, commandOf } from "./commands";
import { binaryFlags, describeRows, type Portal } from "./portal";
import { type Client, Queries } from "./queries";
import { type Bound, columnsOf, type Prepared, release, Session } from "./session";
import { Settings } from "./settings";

export interface ConnectionOptions {
  readonly host: PostgresHost;
  readonly client: Client;
  /** The memory of the prepared statements and portals of all sessions. */
  readonly kept: { bytes: number };
  errorOf(error: unknown): PostgresError;
}

const MESSAGE_BYTES_MAX = 1024 * 1024;
const PARAMETERS_MAX = 65_535;
const UNKNOWN_OID = 705;
/** How long a client's pipelined messages may occupy the event loop. */
const SLICE_MS = 5;

export class Connection {
  private readonly settings = new Settings();
  private readonly queries: Queries;
  private readonly session: Session;
  private skipsToSync = false;
  /** Set from the first message of a request until its end, which is when a request to cancel applies. */
  private request: { interruption?: PostgresError; portal?: Portal | undefined } | undefined;
  private sliceEndMs = 0;

  constructor(
    private readonly channel: Channel,
    private readonly options: ConnectionOptions,
  ) {
    const { host, client, kept } = options;
    const { settings } = this;
    const database = { name: client.database, user: client.user, processId: client.processId, relations: [], settings };
    const requester = { ...client, address: channel.socket.remoteAddress };
    const definitions = new Definitions(host, requester, database, settings);
    this.queries = new Queries(host, client, database, definitions);
    this.session = new Session(channel, this.queries, definitions, settings, kept);
  }

  /** Resolves when the client ends the session. Rejects with `ConnectionClosed`, or with an error that ends it. */
  async run(parameters: ReadonlyMap<string, string>, secret: Buffer): Promise<void> {
    const { channel } = this;
    channel.socket.once("close", () => this.cancel());
    channel.send(messages.AUTHENTICATION_OK);
    this.configure(parameters);
    channel.send(messages.backendKeyData(this.options.client.processId, secret));
    try {
      await this.ready();
      for (;;) {
        const { type, fields } = await channel.read(MESSAGE_BYTES_MAX);
        // X is Terminate.
        if (type === "X" || !channel.socket.writable) return;
        await this.receive(type, fields);
        await this.pause();
      }
    } finally {
      this.session.close();
    }
  }

  cancel(reason = "The statement was canceled at the user's request."): void {
    if (!this.request) return;
    this.request.interruption = new PostgresError("query_canceled", reason);
    this.request.portal?.abort(this.request.interruption);
  }

  /**
   * Applies the settings of the startup message. Drivers send their time zone unasked, so a setting that fails is only a
   * warning here.
   */
  private configure(parameters: ReadonlyMap<string, string>): void {
    if (!/^(?:false|off|no|0)$/.test(parameters.get("replication") ?? "off"))
      throw new PostgresError(
        "feature_not_supported",
        "This server has no replication. Consume the topic of a view instead.",
      );
    const options = [...(parameters.get("options") ?? "").matchAll(/(?:-c ?|--)([\w.-]+)=((?:\\.|\S)*)/g)].map(
      ([, name, value]) => [name!.replaceAll("-", "_"), value!.replace(/\\(.)/g, "$1")] as const,
    );
    for (const [name, value] of [...parameters, ...options]) {
      try {
        if (!/^(?:user|database|options|replication)$/.test(name)) this.settings.set(name, value);
      } catch (error) {
        if (name === "client_encoding") throw error;
        this.channel.send(messages.warning(this.options.errorOf(error).message));
      }
    }
    this.settings.keepAsInitial();
  }

  private async receive(type: string, fields: Fields): Promise<void> {
    // The types are Query, Parse, Bind, Describe, Execute, Close, Flush (H) and Sync.
    if (!"QPBDECHS".includes(type))
      throw new PostgresError(
        "protocol_violation",
        `This server does not support messages of type ${JSON.stringify(type)}.`,
      );
    if (type === "S") return this.ready();
    if (this.skipsToSync) return;
    this.request ??= {};
    try {
      await this.handle(type, fields);
    } catch (thrown) {
      if (thrown instanceof ConnectionClosed) throw thrown;
      const error = this.options.errorOf(thrown);
      if (error.condition === "invalid_password") throw error;
      this.channel.send(messages.errorResponse("ERROR", error));
      // An error inside a transaction (T) leaves it failed (E).
      if (this.session.status === "T") this.session.status = "E";
      this.skipsToSync = true;
      if (type !== "Q") await this.channel.flush();
    }
    if (type === "Q") await this.ready();
  }

  private async handle(type: string, fields: Fields): Promise<void> {
    const { session, channel } = this;
    switch (type) {
      case "Q":
        return this.query(fields.string());
      case "P":
        return this.parse(fields);
      case "B":
        return this.bind(fields);
      case "D":
        return this.describe(fields);
      case "E":
        return this.execute(session.portals.get(fields.string()), Math.max(0, fields.int32()) || Infinity);
      case "C":
        (fields.character() === "S" ? session.statements : session.portals).remove(fields.string());
        return channel.send(messages.CLOSE_COMPLETE);
      default:
        return channel.flush();
    }
  }

  private async query(sql: string): Promise<void> {
    const statements = splitStatements(sql);
    if (statements.length === 0) this.channel.send(messages.EMPTY_QUERY);
    for (const text of statements) {
      const command = commandOf(text);
      const portal = await this.session.portalOf(command, { types: [] });
      const bound = { command, portal, formats: [], bytes: sql.length };
      const columns = columnsOf(bound);
      if (columns) this.channel.send(describeRows(columns));
      await this.execute(bound, Infinity).finally(() => release(bound));
      await this.pause();
    }
  }

  private async parse(fields: Fields): Promise<void> {
    const [name, sql, oids] = [fields.string(), fields.string(), fields.list(() => fields.int32())];
    const [text, second] = splitStatements(sql);
    if (second) throw new PostgresError("syntax_error", "A prepared statement can have only one command.");
    const command: Command = text ? commandOf(text) : { kind: "empty" };
    this.session.requireUsable(command);
    let count = oids.length;
    for (const [, number] of text?.masked.matchAll(/\$(\d+)/g) ?? []) count = Math.max(count, Number(number));
    if (count > PARAMETERS_MAX)
      throw new PostgresError("program_limit_exceeded", `A statement can have ${PARAMETERS_MAX} parameters.`);
    const given = Array.from({ length: count }, (_, index) => parameterTypeOf(oids[index] ?? 0));
    const types = "text" in command ? await this.queries.inferTypes(command.text, given) : [];
    this.session.statements.add(name, { command, types, bytes: 2 * sql.length + 8 * count });
    this.channel.send(messages.PARSE_COMPLETE);
  }

  private async bind(fields: Fields): Promise<void> {
    const [name, statement] = [fields.string(), this.session.statements.get(fields.string())];
    const { command, types } = statement;
    const [codes, given] = [fields.list(() => fields.uint16()), fields.list(() => fields.value())];
    const formats = fields.list(() => fields.uint16());
    if (given.length !== types.length)
      throw new PostgresError(
        "protocol_violation",
        `The statement has ${types.length} parameters, not ${given.length}.`,
      );
    const flags = binaryFlags(codes, given.length);
    const values = given.map((bytes, index) => readArgument(bytes, types[index]!, flags[index]!));
    const portal = await this.session.portalOf(command, { types, values });
    if (command.kind === "query") checkResult(statement, portal!.columns);
    const bytes = given.reduce((sum, value) => sum + 2 * (value?.length ?? 0), statement.bytes);
    this.session.portals.add(name, { command, portal, formats, bytes });
    this.channel.send(messages.BIND_COMPLETE);
  }

  private async describe(fields: Fields): Promise<void> {
    const { session, channel } = this;
    const send = (columns: readonly Field[] | undefined, formats?: readonly number[]) =>
      channel.send(columns ? describeRows(columns, formats) : messages.NO_DATA);
    if (fields.character() === "P") {
      const bound = session.portals.get(fields.string());
      return send(columnsOf(bound), bound.formats);
    }
    const statement = session.statements.get(fields.string());
    const { command, types } = statement;
    const columns = columnsOf({ command, portal: await session.portalOf(command, { types }) });
    if (command.kind === "query") checkResult(statement, columns!);
    channel.send(messages.parameterDescription(types.map(({ oid }) => oid)));
    send(columns);
  }

  private async execute(bound: Bound, limit: number): Promise<void> {
    const request = this.request!;
    if (request.interruption) throw request.interruption;
    if (bound.command.kind === "empty") return this.channel.send(messages.EMPTY_QUERY);
    const timeoutMs = this.settings.statementTimeoutMs;
    const onTimeout = () => this.cancel("The statement was canceled, because it has exceeded statement_timeout.");
    const timer = timeoutMs > 0 ? setTimeout(onTimeout, timerMs(timeoutMs)) : undefined;
    request.portal = bound.portal;
    try {
      const tag = await this.session.execute(bound, limit);
      this.channel.send(tag === undefined ? messages.PORTAL_SUSPENDED : messages.commandComplete(tag));
    } finally {
      clearTimeout(timer);
      request.portal = undefined;
    }
  }

  /** Ends a request, and sends ReadyForQuery. */
  private ready(): Promise<void> {
    const { channel, session } = this;
    [this.skipsToSync, this.request] = [false, undefined];
    session.endImplicitTransaction();
    for (const [name, value] of this.settings.takeChanges()) channel.send(messages.parameterStatus(name, value));
    channel.send(messages.readyForQuery(session.status));
    return channel.flush();
  }

  private async pause(): Promise<void> {
    if (this.channel.isFull) await this.channel.flush();
    if (performance.now() < this.sliceEndMs) return;
    await nextIteration();
    this.sliceEndMs = performance.now() + SLICE_MS;
  }
}

/** The type of a parameter, or undefined if the server must infer it. */
function parameterTypeOf(oid: number): PostgresType | undefined {
  const type = typeOfOid(oid);
  if (type || oid === 0 || oid === UNKNOWN_OID) return type;
  throw new PostgresError(
    "feature_not_supported",
    `A parameter cannot have the type with OID ${oid}. Send it as text.`,
  );
}

/**
 * Throws if the result types of a prepared statement have changed, because a driver decodes every execution by the first
 * description. After this error, the driver prepares the statement again.
 */
function checkResult(statement: Prepared, columns: readonly Field[]): void {
  const types = columns.map(({ name, type }) => `${name} ${postgresTypeOf(type).oid}`).join();
  if ((statement.described ??= types) === types) return;
  throw new PostgresError("feature_not_supported", "cached plan must not change result type", {
    routine: "RevalidateCachedQuery",
  });
}
