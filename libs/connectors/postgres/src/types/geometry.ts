// PostgreSQL's geometric types and those of PostGIS. Shapes are encoded in OGC's Well-Known Binary (WKB).
import { Schemas, type Struct } from "@moldau/connect";
import { type Representation, SemanticSchemas } from "@moldau/connectors-change-capture";

const WKB = { point: 1, lineString: 2, polygon: 3 } as const;
const EWKB_HAS_SRID = 0x2000_0000;

const named = (name: string) => ({
  name: `io.debezium.data.geometry.${name}`,
  version: 1,
  doc: `Geometry (${name.toUpperCase()})`,
});

function numbersOf(text: string): number[] {
  return text.split(/[^\w.+-]+/).flatMap((part) => (part === "" ? [] : [Number(part)]));
}

/** `header` is the type of the shape, followed by its counts. */
function wkb(header: readonly number[], coordinates: readonly number[]): Buffer {
  const bytes = Buffer.alloc(1 + 4 * header.length + 8 * coordinates.length);
  let at = bytes.writeUInt8(1);
  for (const word of header) at = bytes.writeUInt32LE(word, at);
  for (const coordinate of coordinates) at = bytes.writeDoubleLE(coordinate, at);
  return bytes;
}

function point([x, y]: readonly number[]): Struct {
  return { x, y, wkb: wkb([WKB.point], [x!, y!]), srid: null };
}

function lineString(coordinates: readonly number[]): Buffer {
  return wkb([WKB.lineString, coordinates.length / 2], coordinates);
}

function polygon(coordinates: readonly number[]): Buffer {
  const isClosed =
    coordinates.length > 2 && coordinates[0] === coordinates.at(-2) && coordinates[1] === coordinates.at(-1);
  const ring = isClosed ? coordinates : [...coordinates, ...coordinates.slice(0, 2)];
  return wkb([WKB.polygon, 1, ring.length / 2], ring);
}

function shape(type: string, encode: (coordinates: number[]) => Buffer): Representation<string> {
  return {
    schema: SemanticSchemas.geometry,
    convert(text) {
      const extensions = new Map([["type", type]]);
      if (type === "path") extensions.set("closed", String(text[0] === "("));
      return { wkb: encode(numbersOf(text)), srid: null, extensions };
    },
  };
}

/** PostGIS writes extended WKB in hexadecimal. */
function postgis(text: string): Struct {
  const bytes = Buffer.from(text, "hex");
  const wordAt = (at: number): number => (bytes[0] === 1 ? bytes.readInt32LE(at) : bytes.readInt32BE(at));
  return { wkb: bytes, srid: wordAt(1) & EWKB_HAS_SRID ? wordAt(5) : null };
}

/** The representations, by the name of the type. */
export const geometricTypes: Readonly<Record<string, Representation<string>>> = {
  point: { schema: SemanticSchemas.point, convert: (text) => point(numbersOf(text)) },
  line: {
    schema: Schemas.struct({ a: Schemas.float64(), b: Schemas.float64(), c: Schemas.float64() }, named("Line")),
    convert(text) {
      const [a, b, c] = numbersOf(text);
      return { a, b, c };
    },
  },
  circle: {
    schema: Schemas.struct({ center: SemanticSchemas.point, radius: Schemas.float64() }, named("Circle")),
    convert(text) {
      const numbers = numbersOf(text);
      return { center: point(numbers), radius: numbers[2] };
    },
  },
  box: shape("box", ([x1, y1, x2, y2]) =>
    wkb([WKB.polygon, 1, 5], [x1, y1, x1, y2, x2, y2, x2, y1, x1, y1] as number[]),
  ),
  lseg: shape("lseg", lineString),
  path: shape("path", lineString),
  polygon: shape("polygon", polygon),
  geometry: { schema: SemanticSchemas.geometry, convert: postgis },
  geography: { schema: SemanticSchemas.geography, convert: postgis },
};
