import type { QueryRow, QueryTopic } from "@moldau/console-api";
import { Facts, RunState } from "../../parts/basics";
import { Dialog } from "../../parts/forms";
import { Graph } from "../../parts/graph";
import type { Edge } from "../../parts/graph-layout";
import { type Column, List } from "../../parts/table";
import { href, hrefWith, setQuery, useRoute } from "../../state/route";
import { visible } from "../../text/layout";
import { count, perSecond } from "../../text/units";
import { TroubleBadge, TroubleNotice } from "../pipeline/trouble";
import { Sql } from "./editor";

/** The size of a box, in pixels. */
const BOX = { width: 160, height: 62 };

const columns: Column<QueryRow>[] = [
  {
    title: "Query",
    look: "long",
    cell: ({ id, error }) => (
      <>
        <a href={hrefWith({ query: id })}>{visible(id)}</a>
        {error && <small>{visible(error)}</small>}
      </>
    ),
  },
  {
    title: "State",
    cell: (row) => (
      <>
        <RunState of={row.state} />
        <TroubleBadge of={row} />
      </>
    ),
  },
  { title: "Reads", look: "long", cell: ({ reads }) => reads.map(({ source }) => source).join(", ") },
  { title: "Writes", look: "long", cell: ({ writes }) => writes.source },
  { title: "Failed records", look: "number", cell: ({ failedRecords }) => count(failedRecords) },
  { title: "Rate", look: "number", cell: ({ rate }) => perSecond(rate) },
  { title: "Lag", look: "number", cell: ({ lag }) => count(lag) },
];

export function Queries() {
  const { query: id } = useRoute().query;
  return (
    <List
      name="queries"
      params={{}}
      columns={columns}
      keyOf={(row) => row.id}
      empty="No persistent queries that you may see. CREATE STREAM … AS SELECT and CREATE TABLE … AS SELECT start one."
      summary={(rows) => {
        const opened = rows.find((row) => row.id === id);
        return (
          <>
            <QueryGraph queries={rows} />
            {opened && <QueryDrawer query={opened} />}
          </>
        );
      }}
    />
  );
}

/** Streams and tables on the same topic share a box, because their queries share its records. */
function QueryGraph({ queries }: { queries: readonly QueryRow[] }) {
  const edges = queries.flatMap(({ id, reads, writes }): Edge[] => [
    ...[...new Set(reads.map(({ name }) => name))].map((name): Edge => [`topic ${name}`, `query ${id}`]),
    [`query ${id}`, `topic ${writes.name}`],
  ]);
  const uses = queries.flatMap(({ reads, writes }) => [...reads, writes]);
  return (
    <Graph label="How topics and queries connect" box={BOX} edges={edges}>
      {(propsOf) => (
        <>
          {[...new Set(uses.map(({ name }) => name))].map((name) => (
            <a
              key={`topic ${name}`}
              class="topic"
              href={href(["topics", name])}
              {...propsOf(`topic ${name}`)}
              title={name}
            >
              <strong>{name}</strong>
              <small>{sourcesOf(uses, name)}</small>
            </a>
          ))}
          {queries.map(({ id, state, rate, lag }) => (
            <a
              key={`query ${id}`}
              class={`query ${stateClassOf(state)}`}
              href={hrefWith({ query: id })}
              {...propsOf(`query ${id}`)}
              title={id}
            >
              <strong>{visible(id)}</strong>
              <small>
                {state === "RUNNING" ? perSecond(rate) : state.toLowerCase()} · lag {count(lag)}
              </small>
            </a>
          ))}
        </>
      )}
    </Graph>
  );
}

function sourcesOf(uses: readonly QueryTopic[], topic: string): string {
  const labels = uses.filter(({ name }) => name === topic).map(({ kind, source }) => `${kind} ${source}`);
  return visible([...new Set(labels)].join(", "));
}

function QueryDrawer({ query }: { query: QueryRow }) {
  const { id, rate, lag, failedRecords, error, trouble, statement } = query;
  return (
    <Dialog look="drawer" title={id} onClose={() => setQuery({ query: undefined })}>
      <Facts
        of={{
          State: (
            <>
              <RunState of={query.state} />
              <TroubleBadge of={query} />
            </>
          ),
          Rate: perSecond(rate),
          Lag: count(lag),
          "Failed records": count(failedRecords),
        }}
      />
      {error ? <p class="notice bad">{visible(error)}</p> : <TroubleNotice of={trouble} />}
      <section class="content" aria-label="Statement">
        <h3>Statement</h3>
        <pre>
          <Sql text={visible(statement)} />
        </pre>
      </section>
      <p>
        <a href={href(["traces"], { query: id })}>Traces of this query</a>
      </p>
    </Dialog>
  );
}

function stateClassOf(state: QueryRow["state"]): string {
  if (state === "RUNNING") return "accent";
  return state === "ERROR" ? "bad" : "";
}
