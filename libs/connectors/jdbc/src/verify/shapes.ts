// Compares Debezium's structs for shapes with the columns of spatial and geometric types.
import { formatJson, type Struct, type Value } from "@moldau/connect";

/**
 * A shape in WKB (well-known binary) has a byte for the byte order, four for the type, and then its counts and coordinates. This
 * flag in the last byte of the type says that an SRID follows it.
 */
const EWKB_HAS_SRID = 0x20;
const LINE_POINTS_START = 9;
const RING_POINTS_START = 13;
const SPATIAL = /^(geometry|geography|(multi)?(point|linestring|polygon)|geom(etry)?collection)$/;

interface ShapeComparer {
  ofValue(this: void, value: Value): string;
  ofCell(this: void, cell: string | Uint8Array): string;
}

/** The numbers in PostgreSQL's text of each geometric type. A ring in WKB repeats its first point. */
const COORDINATES: Readonly<Record<string, (shape: Struct) => unknown[]>> = {
  point: ({ x, y }) => [x, y],
  line: ({ a, b, c }) => [a, b, c],
  circle: ({ center, radius }) => [(center as Struct).x, (center as Struct).y, radius],
  lseg: (shape) => doublesOf(shape, LINE_POINTS_START),
  path: (shape) => doublesOf(shape, LINE_POINTS_START),
  polygon: (shape) => doublesOf(shape, RING_POINTS_START).slice(0, -2),
  // These are the coordinates of two opposite corners.
  box: (shape) => doublesOf(shape, RING_POINTS_START).filter((_, index) => [0, 1, 4, 5].includes(index)),
};

/** Undefined if the column's type is no shape. */
export function shapeComparer(dialect: "postgresql" | "mysql", typeName = ""): ShapeComparer | undefined {
  if (dialect === "postgresql" && Object.hasOwn(COORDINATES, typeName)) {
    const text = (numbers: unknown[], isClosed: boolean) =>
      `${numbers.map(Number).join()}${typeName === "path" && isClosed ? " closed" : ""}`;
    return {
      ofValue: (value) =>
        text(
          COORDINATES[typeName]!(value as Struct),
          formatJson((value as Struct).extensions).includes('"closed":"true"'),
        ),
      ofCell: (cell) => text(String(cell).match(/[\w.+-]+/g) ?? [], String(cell).startsWith("(")),
    };
  }
  if (!SPATIAL.test(typeName)) return undefined;
  return {
    ofValue: (value) =>
      spatialText(Buffer.from((value as Struct).wkb as Uint8Array), Number((value as Struct).srid ?? 0)),
    // PostGIS returns extended WKB in hexadecimal, and MySQL the SRID followed by WKB.
    ofCell: (cell) =>
      typeof cell === "string"
        ? spatialText(Buffer.from(cell, "hex"), 0)
        : spatialText(Buffer.from(cell.subarray(4)), Buffer.from(cell).readUInt32LE()),
  };
}

/** Returns the same text for plain WKB with a separate SRID as for extended WKB. */
function spatialText(wkb: Buffer, srid: number): string {
  const hasSrid = wkb[0] === 1 && (wkb[4]! & EWKB_HAS_SRID) !== 0;
  return [
    hasSrid ? wkb.readUInt32LE(5) : srid,
    wkb.toString("hex", 0, 4),
    wkb[4]! & ~EWKB_HAS_SRID,
    wkb.toString("hex", hasSrid ? 9 : 5),
  ].join();
}

function doublesOf({ wkb }: Struct, start: number): number[] {
  const bytes = Buffer.from(wkb as Uint8Array);
  return Array.from({ length: (bytes.length - start) / 8 }, (_, index) => bytes.readDoubleLE(start + 8 * index));
}
