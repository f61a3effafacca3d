// Global transaction identifiers: `UUID[:TAG]:NUMBER` in MySQL, `DOMAIN-SERVER-NUMBER` in MariaDB.
import { ConfigError } from "@moldau/connect";
import type { Flavor } from "../config";
import { ByteReader } from "../server/byte-reader";
import { type BinlogEvent, EventType } from "./events";

export interface Gtid {
  /** `UUID`, `UUID:TAG` or `DOMAIN-SERVER`. */
  readonly origin: string;
  readonly number: bigint;
  readonly text: string;
}

/** The first event of a transaction or of a DDL statement. */
export interface GtidEvent {
  /** Undefined in MySQL without `gtid_mode=ON`. */
  readonly gtid: Gtid | undefined;
  /** When the transaction was committed on the server where it began. Only MySQL records it. */
  readonly commitMicros: number | undefined;
  /** MariaDB writes no BEGIN after this event. */
  readonly isBegin: boolean;
}

/** The transactions that have been read. */
export interface GtidSet {
  add(gtid: Gtid): void;
  toString(): string;
}

const MARIADB_STANDALONE = 1;

export function parseGtidEvent({ type, body, serverId }: BinlogEvent): GtidEvent {
  if (type === EventType.taggedGtid) return parseTagged(new ByteReader(body));
  if (type === EventType.mariadbGtid) {
    // MariaDB's event has the number, the domain at byte 8, and flags at byte 12.
    const gtid = gtidOf(`${body.readUInt32LE(8)}-${serverId}`, "-", body.readBigUInt64LE(0));
    return { gtid, commitMicros: undefined, isBegin: (body[12]! & MARIADB_STANDALONE) === 0 };
  }
  // MySQL's event has flags, the UUID at byte 1, the number at 17, and since MySQL 8.0 a timestamp of seven bytes at 42.
  const gtid = type === EventType.gtid ? gtidOf(formatUuid(body, 1), ":", body.readBigUInt64LE(17)) : undefined;
  // The highest bit of the first timestamp says that the original one differs, and follows.
  let at: number | undefined;
  if (body.length >= 49) at = body[48]! & 0x80 ? 49 : 42;
  const commitMicros = at === undefined ? 0 : body.readUIntLE(at, 6) + body[at + 6]! * 2 ** 48;
  return { gtid, commitMicros: commitMicros || undefined, isBegin: false };
}

/**
 * Parses the tagged form, which exists from MySQL 8.3 on. Each field has its number before it, and a field with its
 * default may be absent.
 */
function parseTagged(reader: ByteReader): GtidEvent {
  const enterField = (field: number): boolean => {
    const isPresent = reader.buffer[reader.offset] === field << 1;
    if (isPresent) reader.skip(1);
    return isPresent;
  };
  const optional = (field: number): bigint | undefined => (enterField(field) ? varint(reader) : undefined);
  // The format's version, the size, and the last field that a reader must know.
  for (let i = 0; i < 3; i++) varint(reader);
  // The fields are: 0 flags, 1 UUID, 2 number (signed), 3 tag, 4 and 5 the logical clock, 6 and 7 the commit times.
  optional(0);
  const uuid = Buffer.from(enterField(1) ? Array.from({ length: 16 }, () => Number(varint(reader))) : []);
  const number = (optional(2) ?? 0n) >> 1n;
  const tag = reader.text(Number(optional(3) ?? 0));
  const [, , immediate, original = immediate] = [4, 5, 6, 7].map(optional);
  const gtid = gtidOf(formatUuid(uuid, 0) + (tag && `:${tag}`), ":", number);
  return { gtid, commitMicros: Number(original ?? 0) || undefined, isBegin: false };
}

/** Reads a variable-length integer. The number of consecutive low bits that are set gives the number of bytes after the first. */
function varint(reader: ByteReader): bigint {
  const first = reader.byte();
  if (first === 0xff) return reader.uint64();
  let [value, more] = [BigInt(first), 0];
  for (; (first >> more) & 1; more++) value |= BigInt(reader.byte()) << BigInt(8 * (more + 1));
  return value >> BigInt(more + 1);
}

function gtidOf(origin: string, separator: string, number: bigint): Gtid {
  return { origin, number, text: `${origin}${separator}${number}` };
}

export function formatUuid(bytes: Buffer, start: number): string {
  const hex = bytes.toString("hex", start, start + 16);
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-${hex.slice(12, 16)}-${hex.slice(16, 20)}-${hex.slice(20)}`;
}

/** @throws ConfigError */
export function parseGtidSet(text: string, flavor: Flavor): GtidSet {
  return flavor === "mysql" ? new MysqlGtidSet(text) : new MariadbGtidSet(text);
}

function entriesOf(text: string): string[] {
  return text.replace(/\s/g, "").toLowerCase().split(",").filter(Boolean);
}

function invalid(entry: string, product: string): Error {
  return new ConfigError(
    `${entry} in the offset's gtids is not a GTID set of ${product}. Correct or delete the offset.`,
  );
}

export class MysqlGtidSet implements GtidSet {
  /** The transaction numbers by origin. The intervals are inclusive and ascending, with gaps between them. */
  private readonly intervals = new Map<string, [first: bigint, last: bigint][]>();

  constructor(text: string) {
    for (const entry of entriesOf(text)) {
      const [uuid = "", ...parts] = entry.split(":");
      if (!/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/.test(uuid) || parts.length === 0) throw invalid(entry, "MySQL");
      let origin = uuid;
      for (const part of parts) {
        const [, first, last = first] = /^(\d{1,19})(?:-(\d{1,19}))?$/.exec(part) ?? [];
        if (first !== undefined) this.addInterval(origin, BigInt(first), BigInt(last!));
        else if (/^[a-z_]\w{0,31}$/.test(part)) origin = `${uuid}:${part}`;
        else throw invalid(entry, "MySQL");
      }
    }
  }

  add({ origin, number }: Gtid): void {
    const newest = this.intervals.get(origin)?.at(-1);
    if (newest?.[1] === number - 1n) newest[1] = number;
    else this.addInterval(origin, number, number);
  }

  toString(): string {
    const format = ([first, last]: [bigint, bigint]): string => (first === last ? `${first}` : `${first}-${last}`);
    return this.sorted()
      .map(([origin, intervals]) => `${origin}:${intervals.map(format).join(":")}`)
      .join(",");
  }

  /** Encodes the set for COM_BINLOG_DUMP_GTID (Gtid_set::encode). The format with tags is used only if there are any. */
  encode(): Buffer {
    const uint64 = (value: bigint): Buffer => Buffer.from(BigUint64Array.of(value).buffer);
    const entries = this.sorted();
    const isTagged = entries.some(([origin]) => origin.includes(":"));
    const count = BigInt(entries.length);
    // With tags, the lowest and the highest byte are the format's number, 1, and the count lies between them.
    const parts = [uint64(isTagged ? (1n << 56n) | (count << 8n) | 1n : count)];
    for (const [origin, intervals] of entries) {
      const [uuid = "", tag = ""] = origin.split(":");
      parts.push(Buffer.from(uuid.replaceAll("-", ""), "hex"));
      if (isTagged) parts.push(Buffer.of(tag.length << 1), Buffer.from(tag));
      parts.push(uint64(BigInt(intervals.length)));
      for (const [first, last] of intervals) parts.push(uint64(first), uint64(last + 1n));
    }
    return Buffer.concat(parts);
  }

  private sorted() {
    return [...this.intervals].sort(([a], [b]) => (a < b ? -1 : 1));
  }

  private addInterval(origin: string, first: bigint, last: bigint): void {
    const all = [...(this.intervals.get(origin) ?? []), [first, last] as [bigint, bigint]];
    const merged: typeof all = [];
    for (const interval of all.sort((a, b) => Number(a[0] - b[0]))) {
      const previous = merged.at(-1);
      if (previous === undefined || interval[0] > previous[1] + 1n) merged.push(interval);
      else if (interval[1] > previous[1]) previous[1] = interval[1];
    }
    this.intervals.set(origin, merged);
  }
}

/** The last transaction of each replication domain. */
class MariadbGtidSet implements GtidSet {
  private readonly byDomain = new Map<number, Gtid>();

  constructor(text: string) {
    const gtids = entriesOf(text).map((entry) => {
      const [, origin, number] = /^(\d+-\d+)-(\d+)$/.exec(entry) ?? [];
      if (origin === undefined) throw invalid(entry, "MariaDB");
      return gtidOf(origin, "-", BigInt(number!));
    });
    // Debezium stores an entry for each server of a domain.
    for (const gtid of gtids.sort((a, b) => Number(a.number - b.number))) this.add(gtid);
  }

  add(gtid: Gtid): void {
    this.byDomain.set(parseInt(gtid.origin), gtid);
  }

  toString(): string {
    return [...this.byDomain.values()].map(({ text }) => text).join(",");
  }
}
