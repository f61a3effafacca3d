// Without a schema, a change event has a decimal as Base64 and a date as a number, so it cannot define a column.
import { DataError, type Log } from "@moldau/connect";
import type { FieldValue } from "./changes";

const BASE64 = /^([A-Za-z\d+/]{4})*([A-Za-z\d+/]{4}|[A-Za-z\d+/]{3}=|[A-Za-z\d+/]{2}==)$/;
/** This length holds up to 18 digits. Longer Base64 is more often a hash or a token. */
const DECIMAL_LENGTH_MAX = 12;
const REMEDY =
  "Use Avro or JSON with schemas. Otherwise create the columns yourself, and set decimal.handling.mode=string and time.precision.mode=isostring in the source.";

/** Checks the fields that are about to become columns. @throws DataError */
export function checkUntyped(
  fields: readonly FieldValue[],
  table: string,
  { log, acceptsBase64 }: { log: Log; acceptsBase64: boolean },
): void {
  const doubtful = fields.filter(({ value }) =>
    typeof value === "string" ? BASE64.test(value) : typeof value !== "boolean",
  );
  const encoded = doubtful.find(
    ({ value }) => typeof value === "string" && value.endsWith("=") && value.length <= DECIMAL_LENGTH_MAX,
  );
  if (encoded && !acceptsBase64)
    throw new DataError(
      `The field ${encoded.name} has a decimal or bytes in Base64, and no schema gives its type or scale. ${REMEDY} To store it as text, set raw.encodings.enabled.`,
    );
  if (doubtful.length === 0) return;
  const names = doubtful.map(({ name }) => name).join(", ");
  log.warn(
    `The events of ${table} have no schemas, so these columns lose their meaning if they are dates, times or decimals: ${names}. ${REMEDY}`,
  );
}
