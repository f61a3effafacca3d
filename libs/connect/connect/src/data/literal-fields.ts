import type { ConnectRecord, Header } from "./record";
import { Schemas } from "./schema";

const HEADER = "__moldau.literal";
const TEXT = Schemas.string();

/** Marks a field whose real value equals the placeholder for unavailable values, so that sinks write it. */
export function literalHeader(field: string): Header {
  // The colon keeps a header converter from reading a name as a number.
  return { key: HEADER, value: `field:${field}`, schema: TEXT };
}

/** Whether the record has the `literalHeader` of this field. */
export function isLiteral({ headers }: ConnectRecord, field: string): boolean {
  return headers?.some(({ key, value }) => key === HEADER && value === `field:${field}`) ?? false;
}
