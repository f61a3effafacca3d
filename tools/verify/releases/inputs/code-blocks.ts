// The statements and commands in the code blocks of a release's manual, outside its tutorials.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { SeededRandom } from "@moldau/base";
import type { Tree } from "../releases";
import type { Workload } from "./histories";
import { SqlUser } from "./sql-requests";

const admin = new SqlUser("admin");
const COMMANDS_PER_ROUND = 10;
/** The commands that need only a cluster. */
const LOCAL_COMMAND =
  /^(?:\$ )?(?:npx )?moldau ((?:topic|group|config|acl|quota|schema|query|export|transaction) .*?)(?: +#.*)?$/;
/** Addresses, paths and variables belong to the reader's machines, and the other characters need a shell. */
const NEEDS_MORE = /[:/$|<>\\&…]|--(bootstrap|url|registry|profile|command-config|watch|follow)\b/;
/** A connector or a push query would run for ever. */
const ENDLESS = /\bCONNECTOR\b|^SELECT [^]* EMIT /;

/** What most examples assume. */
const SETUP = [
  "CREATE STREAM orders (id STRING KEY, item STRING, quantity INT, price DECIMAL(6, 2), placed TIMESTAMP) WITH (KAFKA_TOPIC = 'orders', PARTITIONS = 3, VALUE_FORMAT = 'JSON');",
  "CREATE STREAM shipments (order_id STRING KEY, carrier STRING) WITH (KAFKA_TOPIC = 'shipments', PARTITIONS = 3, VALUE_FORMAT = 'JSON');",
  "CREATE STREAM messages (id STRING KEY, text STRING) WITH (KAFKA_TOPIC = 'messages', PARTITIONS = 3, VALUE_FORMAT = 'JSON');",
  "CREATE TABLE items (name STRING PRIMARY KEY, price DECIMAL(6, 2)) WITH (KAFKA_TOPIC = 'items', PARTITIONS = 3, VALUE_FORMAT = 'JSON');",
  "INSERT INTO orders VALUES ('o-0', 'tea', 2, 3.50, '2024-02-26T10:00:00');",
];

function blocksOf({ directory }: Tree, language: RegExp): string[] {
  const pages = readdirSync(join(directory, "docs"), { recursive: true, encoding: "utf8" }).filter((name) =>
    name.endsWith(".md"),
  );
  return pages.sort().flatMap((page) => {
    const blocks = readFileSync(join(directory, "docs", page), "utf8").matchAll(/^```(\w+)\n(.*?)^```/gms);
    return [...blocks].filter(([, name]) => language.test(name!)).map(([, , text]) => text!);
  });
}

function statementsOf(release: Tree): string[] {
  const all = blocksOf(release, /^sql$/).flatMap((block) => block.replace(/ *-- .*/g, "").split(/;\s*\n/));
  // The blocks for PostgreSQL and the summaries of the grammar are rejected by the release, and are therefore left out.
  return [...new Set(all.map((each) => each.trim()))].filter((each) => each !== "" && !ENDLESS.test(each));
}

function commandsOf(release: Tree): string[] {
  const lines = blocksOf(release, /^(sh|console|text)$/).flatMap((block) => block.split("\n"));
  const commands = lines.flatMap((line) => LOCAL_COMMAND.exec(line.trim())?.[1] ?? []);
  return [...new Set(commands)].filter((line) => !NEEDS_MORE.test(line));
}

function wordsOf(line: string): string[] {
  return line.match(/(?:'[^']*'|"[^"]*"|\S)+/g)!.map((word) => word.replace(/'([^']*)'|"([^"]*)"/g, "$1$2"));
}

export const codeBlocks: Workload = {
  grants: {},
  begin({ release, seed, lockstep, patienceMs }) {
    const random = new SeededRandom(seed);
    const [statements, commands] = [statementsOf(release), commandsOf(release)];
    const run = async (round: number) => {
      await lockstep.require("The SQL server starts", (site) => site.untilReady("sql", patienceMs));
      for (const statement of round === 0 ? SETUP : [])
        await lockstep.step(statement, (site) => admin.execute(site, statement));
      // The rows of some examples depend on the time, so only their columns are compared.
      for (const sql of statements)
        await lockstep.step(sql, async (site) =>
          sql.startsWith("SELECT") ? (await admin.select(site, sql)).columns : admin.execute(site, `${sql};`),
        );
      for (let count = 0; count < COMMANDS_PER_ROUND; count++) {
        const line = random.pick(commands);
        await lockstep.step(`moldau ${line}`, async (site) => void (await site.succeed("admin", wordsOf(line))));
      }
    };
    return Promise.resolve({ run });
  },
};
