// Generates valid statements of every kind, for the round-trip property and for the fuzzer.

export interface Dice {
  /** A whole number from 0, less than the limit. */
  below(limit: number): number;
}

/** Alternatives for each symbol. `<symbol>` is replaced, and `{text}` is optional. The first alternatives end soonest. */
const GRAMMAR = new Map(
  Object.entries({
    name: [
      "a",
      "B_1",
      "`lower case`",
      '"it""s"',
      "`select`",
      "size",
      "key",
      "1st",
      "`all`",
      "__proto__",
      "time",
      "offset",
      "interval",
    ],
    string: ["''", "'it''s'", "'a;--b'", "'é𝄞'", "'2024-02-29'"],
    literal: ["1", "<string>", "NULL", "true", "-7", "007", "9223372036854775807", "1.50", ".5", "2.", "-1e-3"],
    type: ["INT", "VARCHAR", "DECIMAL(4,2)", "ARRAY< <type> >", "MAP<STRING, <type>>", "STRUCT<x <type>, `y` BYTES>"],
    operator: ["+", "-", "*", "/", "%", "||", "=", "!=", "<=", ">", "AND", "OR", "IS {NOT} DISTINCT FROM"],
    e: [
      "<name>",
      "<literal>",
      "t.<name>",
      "<e> <operator> <e>",
      "<e> <operator> <e>",
      "(<e>)",
      "- <e>",
      "(NOT <e>)",
      "(<e>) IS {NOT} NULL",
      "(<e>) {NOT} BETWEEN (<e>) AND (<e>)",
      "(<e>) {NOT} IN (<e>, <e>)",
      "(<e>) {NOT} LIKE <string> {ESCAPE '!'}",
      "CASE {<e>} WHEN <e> THEN <e> {ELSE <e>} END",
      "CAST(<e> AS <type>)",
      "(<e>)[<e>]",
      "(<e>)-><name>",
      "(<e>) AT TIME ZONE <string>",
      "ARRAY[{<e>, <e>}]",
      "MAP(<e> := <e>)",
      "STRUCT(<name> := <e>)",
      "f({<e>})",
      "COUNT(*)",
      "SUM({DISTINCT} <e>) {FILTER (WHERE <e>)}",
      "(<e>)::<type> IS {NOT} TRUE",
      "(<e>) {NOT} ILIKE <string>",
      "EXTRACT(year FROM <e>) - INTERVAL '1' DAY",
      "REDUCE(<e>, 0, (p, q) => p + q)",
      "DATEADD(day, <e>, DATE <string>)",
    ],
    item: ["*", "t.*", "<e> {AS <name>}", "<e> alias", "(<e>)->*"],
    duration: ["1 SECOND", "20 milliseconds", "3 DAYS"],
    extent: ["TUMBLING (SIZE <duration>", "HOPPING (SIZE <duration>, ADVANCE BY <duration>", "SESSION (<duration>"],
    within: ["<duration>", "(<duration>, <duration>)"],
    side: ["", "INNER", "LEFT", "RIGHT OUTER", "FULL {OUTER}"],
    join: ["<side> JOIN <name> {r} ON <e>", "<side> JOIN <name> WITHIN <within> {GRACE PERIOD <duration>} ON <e>"],
    window: ["WINDOW <extent> {, RETENTION <duration>} {, GRACE PERIOD <duration>})"],
    keys: ["<e>", "<e>, <e>", "(<e>, <e>)"],
    order: ["ORDER BY <e> {DESC} {NULLS FIRST}"],
    query: [
      "SELECT {DISTINCT} <item> {, <item>} FROM <name> {AS t} {<join>} {<window>} {WHERE <e>} {GROUP BY <keys>} " +
        "{PARTITION BY <keys>} {HAVING <e>} {<order>} {EMIT CHANGES} {LIMIT 5} {OFFSET 2}",
    ],
    kind: ["STREAM", "TABLE"],
    constraint: ["", "KEY", "PRIMARY KEY", "HEADERS", "HEADER(<string>)"],
    with: ["WITH (kafka_topic=<string>, 'a.b'=<literal>)"],
    statement: [
      "<query>",
      "/* c */ <query> -- c\r\n",
      "CREATE {OR REPLACE} {SOURCE} <kind> {IF NOT EXISTS} <name> {(<name> <type> <constraint>)} {<with>}",
      "CREATE {OR REPLACE} <kind> <name> {<with>} AS <query>",
      "INSERT INTO <name> {<with>} <query>",
      "INSERT INTO <name> {(<name>, <name>)} VALUES (<e>, <e>)",
      "ALTER <kind> <name> ADD {COLUMN} <name> <type>",
      "DROP <kind> {IF EXISTS} <name> {DELETE TOPIC}",
      "CREATE TYPE {IF NOT EXISTS} <name> AS <type>",
      "DROP TYPE {IF EXISTS} <name>",
      "LIST {ALL} TOPICS {EXTENDED}",
      "SHOW FUNCTIONS",
      "DESCRIBE {FUNCTION} <name>",
      "DESCRIBE TABLES {EXTENDED}",
      "EXPLAIN <query>",
      "EXPLAIN <name>",
      "PRINT my-Topic.1 {FROM BEGINNING} {INTERVAL 2} {LIMIT 3}",
      "PAUSE <name>",
      "TERMINATE ALL",
      "SET <string> = <string>",
      "UNSET <string>",
      "DEFINE <name> = <string>",
      "ASSERT {NOT EXISTS} TOPIC <string> {<with>} {TIMEOUT <duration>}",
      "ASSERT {NOT EXISTS} SCHEMA SUBJECT <string> {ID 3}",
      "ASSERT NULL VALUES <name> (<name>) KEY (<e>)",
      "CREATE SINK CONNECTOR {IF NOT EXISTS} <name> \\\n <with>",
      "DROP CONNECTOR {IF EXISTS} <name>",
      "DESCRIBE CONNECTOR <name>",
      "SHOW {SOURCE} CONNECTORS",
      "SHOW CONNECTOR PLUGINS",
    ],
  }),
);

const DEPTH_MAX = 7;

export function randomSql(dice: Dice, symbol = "statement", depth = 0): string {
  const alternatives = GRAMMAR.get(symbol)!;
  const choices = depth < DEPTH_MAX && (depth < 3 || dice.below(2) === 0) ? alternatives.length : 2;
  return alternatives[dice.below(Math.min(choices, alternatives.length))]!.replace(/\{([^}]*)\}/g, (_, text: string) =>
    dice.below(2) === 0 ? text : "",
  ).replace(/<([a-z]+)>/g, (_, inner: string) => randomSql(dice, inner, depth + 1));
}
