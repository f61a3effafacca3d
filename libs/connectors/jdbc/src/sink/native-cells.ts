/**
 * Formats values for columns whose types have a syntax of their own: geometric shapes, and the types of PostgreSQL's
 * extensions. Debezium sends a shape as WKB (well-known binary): a byte for the byte order (1 is little-endian), four bytes
 * for the type, and the coordinates. In extended WKB, a flag in the type says that four bytes with the SRID, the id of the
 * coordinate system, follow it.
 */
import { DataError, formatJson, isMap, isStruct, parseJson, type Struct, type Value } from "@moldau/connect";
import type { Cell, Database } from "../database/database";

/** Undefined if the value needs no special form, as with text that is already in the column's syntax. */
type Format = (value: NonNullable<Value>) => Cell | undefined;

const EWKB_HAS_SRID = 0x2000_0000;
const WKB_HEADER_BYTES = 5;
const SRID_BYTES = 4;
const ofStruct =
  (format: (struct: Struct) => Cell): Format =>
  (value) =>
    isStruct(value) ? format(value) : undefined;
const vector: Format = (value) => (Array.isArray(value) ? `[${value.join()}]` : undefined);
const point = ({ x, y }: Struct): string => `(${x as number},${y as number})`;

const postgis = ofStruct((shape) => {
  const wkb = wkbOf(shape);
  const hasSrid = (wkb[0] === 1 ? wkb.readUInt32LE(1) : wkb.readUInt32BE(1)) & EWKB_HAS_SRID;
  return `${shape.srid && !hasSrid ? `SRID=${Number(shape.srid)};` : ""}${wkb.toString("hex")}`;
});

/** MySQL's internal format is the SRID, followed by plain WKB. */
const mysqlShape = ofStruct((shape) => {
  const wkb = wkbOf(shape);
  const hasSrid = wkb[0] === 1 && wkb.readUInt32LE(1) & EWKB_HAS_SRID;
  const coordinates = wkb.subarray(WKB_HEADER_BYTES + (hasSrid ? SRID_BYTES : 0));
  const bytes = Buffer.concat([Buffer.alloc(SRID_BYTES), wkb.subarray(0, WKB_HEADER_BYTES), coordinates]);
  bytes.writeUInt32LE(Number(shape.srid ?? 0));
  if (hasSrid) bytes.writeUInt32LE(wkb.readUInt32LE(1) & ~EWKB_HAS_SRID, SRID_BYTES + 1);
  return bytes;
});

/** MySQL would take the bytes of a text for floats. */
const mysqlVector: Format = (value) => {
  const numbers = typeof value === "string" ? parseJson(value) : value;
  return Array.isArray(numbers) ? Buffer.from(Float32Array.from(numbers, Number).buffer) : undefined;
};

const MYSQL_SHAPES =
  "geometry point linestring polygon multipoint multilinestring multipolygon geometrycollection geomcollection";

/** The formats, by the name of the column's type. */
export const nativeFormats: Readonly<Record<Database["dialect"], ReadonlyMap<string | undefined, Format>>> = {
  mysql: new Map([...MYSQL_SHAPES.split(" ").map((name) => [name, mysqlShape] as const), ["vector", mysqlVector]]),
  postgresql: new Map(
    Object.entries({
      hstore,
      vector,
      halfvec: vector,
      geometry: postgis,
      geography: postgis,
      point: ofStruct(point),
      line: ofStruct(({ a, b, c }) => `{${[a, b, c].map(Number).join()}}`),
      circle: ofStruct(({ center, radius }) => `<${point(center as Struct)},${radius as number}>`),
      // A box arrives as a ring, of which PostgreSQL needs two opposite corners.
      box: ofStruct((shape) =>
        pointsOf(shape)
          .filter((_, index) => index === 0 || index === 2)
          .join(),
      ),
      lseg: ofStruct((shape) => `[${pointsOf(shape).join()}]`),
      // A ring repeats its first point.
      polygon: ofStruct((shape) => `(${pointsOf(shape).slice(0, -1).join()})`),
      path: ofStruct((shape) => {
        const isClosed = new Map(entriesOf(shape.extensions ?? null)).get("closed") === "true";
        return isClosed ? `(${pointsOf(shape).join()})` : `[${pointsOf(shape).join()}]`;
      }),
    }),
  ),
};

/** Quotes an element of an array or of an hstore. */
export function quoteElement(text: string): string {
  return `"${text.replace(/["\\]/g, "\\$&")}"`;
}

function hstore(value: NonNullable<Value>): Cell | undefined {
  const entries = entriesOf(typeof value === "string" && value.startsWith("{") ? parseJson(value) : value);
  const quote = (each: Value): string =>
    each === null ? "NULL" : quoteElement(typeof each === "string" ? each : formatJson(each));
  return entries?.map((entry) => entry.map(quote).join("=>")).join();
}

function entriesOf(value: Value): [Value, Value][] | undefined {
  if (isMap(value)) return [...value];
  return isStruct(value) ? (Object.entries(value) as [Value, Value][]) : undefined;
}

/** JSON without a schema has bytes in Base64. */
function wkbOf({ wkb }: Struct): Buffer {
  return typeof wkb === "string" ? Buffer.from(wkb, "base64") : Buffer.from(wkb as Uint8Array);
}

function pointsOf(shape: Struct): string[] {
  const wkb = wkbOf(shape);
  // The byte order and the type, and for a polygon the number of rings.
  const header = ["0102000000", "010300000001000000"].find((hex) => wkb.toString("hex", 0, hex.length / 2) === hex);
  if (header === undefined) throw new DataError("The shape is neither a line string nor a polygon without holes.");
  const points: string[] = [];
  // Four bytes with the number of points follow the header, and each point has two doubles.
  for (let at = header.length / 2 + 4; at < wkb.length; at += 16)
    points.push(point({ x: wkb.readDoubleLE(at), y: wkb.readDoubleLE(at + 8) }));
  return points;
}
