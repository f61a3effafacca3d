// The properties of a request. Only listed names reach a query or the command topic, and none of them configures a Kafka client.
import { HttpError } from "@moldau/services-kit";
import { abbreviate } from "@moldau/sql";

export const CACHE_BYTES = "cache.max.bytes.buffering";
export const STREAM_TIME = "moldau.stream.time";
export const UPSTREAM_IDLE_MS = "moldau.upstream.idle.ms";
export const CLOSE_AFTER_IDLE_MS = "moldau.close.windows.after.idle.ms";
export const FUTURE_MS_MAX = "moldau.future.max.ms";

interface Rule {
  readonly names: RegExp;
  /** Replaces the alternative names of a property. */
  readonly name?: string;
  /** Absent if the statement that uses the property checks it. Accepted values are put in lower case. */
  readonly values?: readonly [pattern: RegExp, description: string];
}

const FLAG = [/^(?:true|false)$/i, "true or false"] as const;
const NUMBER = [/^\d{1,15}$/, "a whole number"] as const;

const RULES: readonly Rule[] = [
  {
    names: /^(?:ksql\.streams\.(?:consumer\.)?)?auto\.offset\.reset$/,
    name: "auto.offset.reset",
    values: [/^(?:earliest|latest)$/i, "earliest or latest"],
  },
  {
    names: /^(?:ksql\.streams\.)?(?:cache\.max\.bytes\.buffering|statestore\.cache\.max\.bytes)$/,
    name: CACHE_BYTES,
    values: NUMBER,
  },
  { names: /^moldau\.stream\.time$/, values: [/^(?:watermarks|java)$/i, "watermarks or java"] },
  { names: /^moldau\.sql\.dialect$/, values: [/^(?:ksql|standard)$/i, "ksql or standard"] },
  { names: /^moldau\.key\.placement$/, values: [/^(?:any|murmur2)$/i, "any or murmur2"] },
  { names: /^moldau\.(?:upstream\.idle|future\.max|close\.windows\.after\.idle)\.ms$/, values: NUMBER },
  { names: /^ksql\.functions\.collect_(?:list|set)\.limit$/, values: NUMBER },
  { names: /^ksql\.query\.pull\.(?:table\.scan|range\.scan|stream|limit\.clause)\.enabled$/, values: FLAG },
  { names: /^ksql\.(?:fail\.on\.deserialization\.error|timestamp\.throw\.on\.invalid)$/, values: FLAG },
  { names: /^moldau\.fail\.on\.expression\.error$/, values: FLAG },
  { names: /^ksql\.persistence\.wrap\.single\.values$/, values: FLAG },
  { names: /^ksql\.(?:persistence\.default\.format\.(?:key|value)|output\.topic\.name\.prefix)$/ },
];

/** The properties that take effect. */
export const QUERY_PROPERTY = new RegExp(RULES.map(({ names }) => names.source).join("|"));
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
    const rule = RULES.find(({ names }) => names.test(name));
    if (rule === undefined) {
      if (SERVER_PROPERTY.test(name.toLowerCase()))
        throw invalid(name, "can be set only in the server's configuration");
      warnings.push(`The property ${abbreviate(name)} has no effect.`);
      continue;
    }
    const value = typeof raw === "object" ? undefined : `${raw as string}`;
    if (value === undefined || value.length > VALUE_LENGTH_MAX) throw invalid(name, "must be a short string");
    const { values } = rule;
    if (values !== undefined && !values[0].test(value)) throw invalid(name, `must be ${values[1]}`);
    accepted[rule.name ?? name] = values === undefined ? value : value.toLowerCase();
  }
  return { accepted, warnings };
}

function invalid(name: string, problem: string): HttpError {
  return new HttpError(400, `The property ${abbreviate(name)} ${problem}.`);
}
