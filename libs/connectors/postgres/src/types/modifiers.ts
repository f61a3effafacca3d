// Decodes type modifiers (`atttypmod`). A modifier of -1 means that the column declares none.

export const UNLIMITED = 2 ** 31 - 1;

/** The modifiers of types with a variable length include the length of their header. */
const HEADER_BYTES = 4;

export function numericModifier(modifier: number): { precision: number; scale: number } | undefined {
  if (modifier < 0) return undefined;
  // The scale has 11 bits, and can be negative since PostgreSQL 15.
  return { precision: (modifier - HEADER_BYTES) >> 16, scale: ((modifier - HEADER_BYTES) << 21) >> 21 };
}

const FIXED_LENGTHS = new Map(Object.entries({ bool: 1, char: 1, int2: 5, int4: 10, oid: 10, int8: 19, date: 13 }));
const TIME_LENGTHS = new Map(Object.entries({ time: 8, timetz: 14, timestamp: 22, timestamptz: 28 }));

/** The length and scale that the JDBC driver reports, which `column.propagate.source.type` adds to schemas. */
export function sizeOf(typeName: string, modifier: number): { length: number; scale?: number } {
  const timeLength = TIME_LENGTHS.get(typeName);
  if (timeLength !== undefined) {
    const scale = modifier < 0 ? 6 : modifier;
    return { length: timeLength + (scale > 0 ? scale + 1 : 0), scale };
  }
  switch (typeName) {
    case "numeric": {
      const declared = numericModifier(modifier);
      return declared ? { length: declared.precision, scale: declared.scale } : { length: 0 };
    }
    case "float4":
      return { length: 8, scale: 8 };
    case "float8":
      return { length: 17, scale: 17 };
    case "interval":
      return { length: 49, scale: Math.min(modifier & 0xffff, 6) };
    case "varchar":
    case "bpchar":
      return { length: modifier < 0 ? UNLIMITED : modifier - HEADER_BYTES, scale: 0 };
    case "bit":
    case "varbit":
      return { length: modifier < 0 ? UNLIMITED : modifier, scale: 0 };
    default:
      return { length: FIXED_LENGTHS.get(typeName) ?? UNLIMITED, scale: 0 };
  }
}
