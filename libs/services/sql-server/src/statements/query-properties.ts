// The properties of a request. Only listed names reach a query or the command topic, and none of them reaches a client.
import { HttpError } from "@moldau/services-kit";
import { abbreviate } from "@moldau/sql";

export const OFFSET_RESET = "auto.offset.reset";
export const CACHE_BYTES = "cache.max.bytes.buffering";

/** The properties that take effect. */
export const QUERY_PROPERTY =
  /^(?:(?:ksql\.streams\.(?:consumer\.)?)?auto\.offset\.reset|(?:ksql\.streams\.)?(?:cache\.max\.bytes\.buffering|statestore\.cache\.max\.bytes)|ksql\.functions\.[\w.]+\.limit|ksql\.persistence\.[\w.]+|ksql\.output\.topic\.name\.prefix|ksql\.fail\.on\.deserialization\.error|ksql\.timestamp\.throw\.on\.invalid|ksql\.query\.(?:pull|push)\.[\w.]+)$/;

/** Settings that name addresses, files, code or credentials. */
const SERVER_PROPERTY =
  /bootstrap|listener|security|sasl|ssl|password|auth|service\.id|application\.id|group\.id|\.(?:url|dir|file|location|class|classes)$/;

const VALUE_LENGTH_MAX = 1_000;

/** Returns the properties that take effect, and a warning for each other one. Rejects settings of the server with 400. */
export function queryPropertiesOf(given: Readonly<Record<string, unknown>>): {
  accepted: Record<string, string>;
  warnings: string[];
} {
  const accepted: Record<string, string> = {};
  const warnings: string[] = [];
  for (const [name, raw] of Object.entries(given)) {
    if (raw === null || raw === undefined) continue;
    if (!QUERY_PROPERTY.test(name)) {
      if (SERVER_PROPERTY.test(name.toLowerCase()))
        throw invalid(name, "can be set only in the server's configuration");
      warnings.push(`The property ${abbreviate(name)} has no effect.`);
      continue;
    }
    const value = typeof raw === "object" ? undefined : `${raw as string}`;
    if (value === undefined || value.length > VALUE_LENGTH_MAX) throw invalid(name, "must be a short string");
    if (name.endsWith(OFFSET_RESET)) {
      if (!/^(?:earliest|latest)$/i.test(value)) throw invalid(name, "must be earliest or latest");
      accepted[OFFSET_RESET] = value.toLowerCase();
    } else if (name.includes("cache.max.bytes")) {
      if (!/^\d{1,15}$/.test(value)) throw invalid(name, "must be a whole number");
      accepted[CACHE_BYTES] = value;
    } else accepted[name] = value;
  }
  return { accepted, warnings };
}

function invalid(name: string, problem: string): HttpError {
  return new HttpError(400, `The property ${abbreviate(name)} ${problem}.`);
}
