import type { QueryRow, QueryTopic } from "@moldau/console-api";
import { quoteName } from "@moldau/sql-catalog";
import type { UserContext } from "../access/user-context";
import { type Readers, sortedPageOf } from "../pages/page";
import { textsOf } from "../pages/row-texts";
import { troublesOf } from "../pipeline/stages";

/** The response to `GET /graph`. */
interface Graph {
  sources: { name: string; kind: "STREAM" | "TABLE"; topic: string; columns: { name: string; type: string }[] }[];
  queries: (Omit<QueryRow, "reads" | "writes"> & { reads: string[]; writes: string })[];
}

type Listings = [{ topics: { name: string }[] }, { functions: { name: string }[] }];

const NAMES_MAX = 10_000;

export const sqlReads: Readers<"sql-catalog" | "queries"> = {
  async "sql-catalog"(_, ctx) {
    const [{ sources, queries }, [{ topics }, { functions }]] = await Promise.all([
      graphOf(ctx),
      ctx.sql.json<Listings>("/ksql", { body: { ksql: "SHOW TOPICS; SHOW FUNCTIONS;" } }),
    ]);
    const declared = sources.map(({ name, kind, columns }) => ({
      name: quoteName(name),
      kind: kindOf(kind),
      columns: columns.map(({ name, type }) => ({ name: quoteName(name), type })),
    }));
    const used = new Set(sources.map(({ topic }) => topic));
    const undeclared = topics
      .filter(({ name }) => !used.has(name) && !name.startsWith("_"))
      .map(({ name }) => ({ name: quoteTopic(name), kind: "topic" as const, columns: [] }));
    return {
      sources: [...declared.sort((a, b) => a.name.localeCompare(b.name)), ...undeclared].slice(0, NAMES_MAX),
      functions: functions.map(({ name }) => name),
      queries: queries.map(({ id }) => id).slice(0, NAMES_MAX),
    };
  },

  async queries(input, ctx) {
    const [{ sources, queries }, troubles] = await Promise.all([graphOf(ctx), troublesOf(ctx, "query")]);
    const topics = new Map(
      sources.map(({ name, kind, topic }): [string, QueryTopic] => [
        name,
        { name: topic, source: name, kind: kindOf(kind) },
      ]),
    );
    const rows = queries.map((query) => ({
      ...query,
      trouble: troubles.get(query.id),
      reads: query.reads.map((name) => topics.get(name)!),
      writes: topics.get(query.writes)!,
    }));
    return sortedPageOf(input, rows, textsOf.queries);
  },
};

function graphOf({ sql }: UserContext): Promise<Graph> {
  return sql.json<Graph>("/graph");
}

/** The case of a topic's name does not matter in FROM, so only other characters and reserved words need quotes. */
function quoteTopic(topic: string): string {
  return quoteName(topic.toUpperCase()) === topic.toUpperCase() ? topic : quoteName(topic);
}

function kindOf(kind: "STREAM" | "TABLE"): QueryTopic["kind"] {
  return kind === "TABLE" ? "table" : "stream";
}
