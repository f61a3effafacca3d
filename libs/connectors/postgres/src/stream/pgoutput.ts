// Decodes version 1 of the pgoutput protocol (PostgreSQL's manual, "Logical Replication Message Formats"). In this
// version, the server sends each transaction after its commit, so the connector never has to hold one in memory.
import type { TableId } from "@moldau/connectors-change-capture";
import type { Tuple } from "../events/captured-table";
import { type Lsn, readLsn } from "../lsn";

/** A table as it was when a change was made. The server describes it before its first change, and after DDL. */
export interface Relation extends TableId {
  readonly oid: number;
  readonly replicaIdentity: "default" | "nothing" | "full" | "index";
  readonly columns: readonly {
    readonly name: string;
    readonly isIdentity: boolean;
    readonly typeOid: number;
    readonly typeModifier: number;
  }[];
}

export interface RowChange {
  readonly kind: "INSERT" | "UPDATE" | "DELETE";
  readonly lsn: Lsn;
  /** Counts the changes with this LSN, from 1. */
  readonly ordinal: number;
  readonly relation: Relation;
  /** The old row. An update has one only if the replica identity is FULL, or if the identity's columns changed or are large. */
  readonly before: Tuple | undefined;
  /** Whether `before` has only the columns of the replica identity. */
  readonly isKeyOnly: boolean;
  readonly after: Tuple | undefined;
  /** If `relation` is a partitioned table, the partition with the row. The server names it only for its first change. */
  readonly partition?: Relation | undefined;
  /** Set by `reselect`: the row no longer has this key, so its unchanged large values could not be read. */
  readonly isSuperseded?: boolean;
  /** Set by `reselect`: the row that has the deferrable key which this change gave up. */
  readonly successor?: Tuple | undefined;
}

export interface Truncation {
  readonly kind: "TRUNCATE";
  readonly lsn: Lsn;
  readonly ordinal: number;
  readonly relations: readonly Relation[];
}

export interface LogicalMessage {
  readonly kind: "MESSAGE";
  /** The end of the message's WAL record. */
  readonly lsn: Lsn;
  readonly ordinal: 0;
  readonly prefix: string;
  readonly content: Buffer;
}

export type WalMessage =
  | {
      readonly kind: "BEGIN";
      readonly lsn: Lsn;
      readonly commitLsn: Lsn;
      readonly txId: number;
      readonly timeMicros: number;
    }
  | { readonly kind: "ORIGIN"; readonly lsn: Lsn; readonly name: string }
  /** `lsn` is the end of the commit record. */
  | { readonly kind: "COMMIT"; readonly lsn: Lsn }
  /** The server has sent all transactions that committed before `lsn`. */
  | { readonly kind: "KEEPALIVE"; readonly lsn: Lsn }
  | RowChange
  | Truncation
  | LogicalMessage;

/** PostgreSQL counts time from the year 2000. */
export const EPOCH_MICROS = 946_684_800e6;

const SHARED_TEXT_BYTES_MAX = 4096;
const SHORT_VALUE_BYTES_MAX = 64;

const IDENTITIES = { d: "default", n: "nothing", f: "full", i: "index" } as const;

export class PgoutputDecoder {
  private readonly relations = new Map<number, Relation>();
  /** The descriptions since the last change. */
  private described: Relation[] = [];
  private bytes: Buffer = Buffer.alloc(0);
  private at = 0;
  /** The message with one character for each byte. */
  private latin1: string | undefined;
  private changeLsn = 0;
  private ordinal = 0;

  /**
   * Decodes the message at `start`. Undefined if it only describes a table or a type. Nothing refers to `bytes`
   * afterwards.
   */
  decode(bytes: Buffer, start: number, lsn: Lsn): WalMessage | undefined {
    this.bytes = bytes;
    this.at = start;
    this.latin1 = undefined;
    const tag = this.character();
    switch (tag) {
      case "B":
        this.changeLsn = 0;
        return { kind: "BEGIN", lsn, commitLsn: this.lsn(), timeMicros: this.time(), txId: this.uint32() };
      case "C":
        // The flags and the start of the commit record come first.
        this.at += 9;
        return { kind: "COMMIT", lsn: this.lsn() };
      case "O":
        return { kind: "ORIGIN", lsn: this.lsn(), name: this.string() };
      case "I":
        return this.rowChange("INSERT", lsn);
      case "U":
        return this.rowChange("UPDATE", lsn);
      case "D":
        return this.rowChange("DELETE", lsn);
      case "T":
        return this.truncation(lsn);
      case "M":
        return this.logicalMessage();
      case "R":
        return this.describeRelation();
      case "Y":
        return undefined;
      default:
        throw new Error(`The server sent a replication message of the unknown type ${JSON.stringify(tag)}.`);
    }
  }

  /** An old row has the tag K (only the key) or O (all columns), and a new row has the tag N. */
  private rowChange(kind: RowChange["kind"], lsn: Lsn): RowChange {
    const relation = this.relation();
    const tag = this.character();
    const before = tag === "N" ? undefined : this.tuple();
    if (before && kind === "UPDATE") this.at++;
    const after = kind === "DELETE" ? undefined : this.tuple(before);
    const partition = this.partitionOf(relation);
    return { kind, lsn, ordinal: this.nextOrdinal(lsn), relation, before, isKeyOnly: tag === "K", after, partition };
  }

  /** The server describes a partition directly after the table through which it is published (maybe_send_schema in pgoutput.c). */
  private partitionOf(relation: Relation): Relation | undefined {
    const { described } = this;
    if (described.length === 0) return undefined;
    this.described = [];
    return described.at(-2) === relation ? described.at(-1) : undefined;
  }

  /**
   * Reads a row, whose columns are tagged as text (t), null (n) or an unchanged TOAST value (u). The latter is taken from
   * `before`, if that contains it.
   */
  private tuple(before?: Tuple): Tuple {
    const tuple = new Array<Tuple[number]>(this.uint16());
    for (let column = 0; column < tuple.length; column++) {
      const tag = this.character();
      if (tag === "t") {
        const end = this.end(this.uint32());
        tuple[column] = this.text(end);
        this.at = end;
      } else if (tag === "n") tuple[column] = null;
      else if (tag === "u") tuple[column] = before?.[column] ?? undefined;
      else throw new Error(`The server sent a column in the unknown format ${JSON.stringify(tag)}.`);
    }
    return tuple;
  }

  /** Short ASCII values are cut from one string, which saves a native call for each. */
  private text(end: number): string {
    const { bytes, at } = this;
    if (bytes.length <= SHARED_TEXT_BYTES_MAX && end - at <= SHORT_VALUE_BYTES_MAX) {
      let bits = 0;
      for (let index = at; index < end; index++) bits |= bytes[index]!;
      if (bits < 0x80) return (this.latin1 ??= bytes.toString("latin1")).slice(at, end);
    }
    return bytes.toString("utf8", at, end);
  }

  private truncation(lsn: Lsn): Truncation {
    const length = this.uint32();
    // The options are CASCADE and RESTART IDENTITY.
    this.at++;
    this.described = [];
    const relations: Relation[] = [];
    while (relations.length < length) relations.push(this.relation());
    return { kind: "TRUNCATE", lsn, ordinal: this.nextOrdinal(lsn), relations };
  }

  private logicalMessage(): LogicalMessage {
    // A message is transactional exactly if it arrives within a transaction, so the flag is not needed.
    this.at++;
    const [lsn, prefix, end] = [this.lsn(), this.string(), this.end(this.uint32())];
    return { kind: "MESSAGE", lsn, ordinal: 0, prefix, content: Buffer.from(this.bytes.subarray(this.at, end)) };
  }

  private describeRelation(): undefined {
    const [oid, namespace, name] = [this.uint32(), this.string(), this.string()];
    const replicaIdentity = IDENTITIES[this.character() as keyof typeof IDENTITIES];
    const columns = Array.from({ length: this.uint16() }, () => ({
      isIdentity: this.character() === "\x01",
      name: this.string(),
      typeOid: this.uint32(),
      typeModifier: this.uint32() | 0,
    }));
    const relation = { oid, namespace, name, replicaIdentity, columns };
    this.relations.set(oid, relation);
    this.described.push(relation);
  }

  private relation(): Relation {
    const oid = this.uint32();
    const relation = this.relations.get(oid);
    if (relation === undefined) throw new Error(`The server sent a change of the table ${oid} without describing it.`);
    return relation;
  }

  private nextOrdinal(lsn: Lsn): number {
    this.ordinal = lsn === this.changeLsn ? this.ordinal + 1 : 1;
    this.changeLsn = lsn;
    return this.ordinal;
  }

  private end(length: number): number {
    if (length < 0 || this.at + length > this.bytes.length)
      throw new Error("The server sent a truncated replication message.");
    return this.at + length;
  }

  /** Moves past a field, and returns its start. */
  private field(length: number): number {
    this.at = this.end(length);
    return this.at - length;
  }

  private character(): string {
    return String.fromCharCode(this.bytes[this.field(1)]!);
  }

  private uint16(): number {
    return this.bytes.readUInt16BE(this.field(2));
  }

  private uint32(): number {
    return this.bytes.readUInt32BE(this.field(4));
  }

  private lsn(): Lsn {
    return readLsn(this.bytes, this.field(8));
  }

  private time(): number {
    return Number(this.bytes.readBigInt64BE(this.field(8))) + EPOCH_MICROS;
  }

  private string(): string {
    const start = this.field(this.bytes.indexOf(0, this.at) - this.at);
    return this.bytes.toString("utf8", start, this.at++);
  }
}
