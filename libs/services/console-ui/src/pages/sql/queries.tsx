import type { QueryRow, QueryTopic } from "@moldau/console-api";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { Facts, RunState } from "../../parts/basics";
import { Dialog } from "../../parts/forms";
import { type Column, List } from "../../parts/table";
import { useEvent } from "../../state/hooks";
import { href, hrefWith, setQuery, useRoute } from "../../state/route";
import { visible } from "../../text/layout";
import { count, perSecond } from "../../text/units";
import { Sql } from "./editor";
import { type Cell, type Edge, layOut } from "./graph-layout";

/** In pixels. */
const BOX = { width: 180, height: 62 };
const GAP = { x: 32, y: 26 };
const PADDING = 24;
/** A wide picture shrinks this far before it scrolls. */
const ZOOM_MIN = 0.75;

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
  { title: "State", cell: ({ state }) => <RunState of={state} /> },
  { title: "Reads", look: "long minor", cell: ({ reads }) => reads.map(({ source }) => source).join(", ") },
  { title: "Writes", look: "long minor", cell: ({ writes }) => writes.source },
  { title: "Failed records", look: "number minor", cell: ({ failedRecords }) => count(failedRecords) },
  { title: "Rate", look: "number minor", cell: ({ rate }) => perSecond(rate) },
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
      empty="No persistent queries yet. CREATE STREAM … AS SELECT and CREATE TABLE … AS SELECT start one."
      summary={(rows) => {
        const opened = rows.find((row) => row.id === id);
        return (
          <>
            <Graph queries={rows} />
            {opened && <QueryDrawer query={opened} />}
          </>
        );
      }}
    />
  );
}

/** Streams and tables on the same topic share a box, because their queries share its records. */
function Graph({ queries }: { queries: readonly QueryRow[] }) {
  const edges = queries.flatMap(({ id, reads, writes }): Edge[] => [
    ...[...new Set(reads.map(({ name }) => name))].map((name): Edge => [`topic ${name}`, `query ${id}`]),
    [`query ${id}`, `topic ${writes.name}`],
  ]);
  const uses = queries.flatMap(({ reads, writes }) => [...reads, writes]);
  const { cells, routes, columnCount, rowCount } = layOut(edges);
  const size = { width: xOf(columnCount) - GAP.x, height: yOf(rowCount) - GAP.y };
  const frame = useRef<HTMLDivElement>(null);
  const [frameWidth, setFrameWidth] = useState(Infinity);
  const measure = () => setFrameWidth(frame.current!.clientWidth - 2 * PADDING);
  useLayoutEffect(measure, []);
  useEvent(window, "resize", measure);
  const zoom = Math.max(ZOOM_MIN, Math.min(1, frameWidth / (size.width + 1)));
  const styleOf = (id: string) => {
    const { column, row } = cells.get(id)!;
    return inPixels({ ...BOX, left: xOf(column), top: yOf(row) });
  };
  return (
    <div ref={frame} class="graph scroll" role="group" aria-label="How topics and queries connect">
      <div style={{ ...inPixels(size), zoom: String(zoom) }}>
        <svg {...size} aria-hidden>
          {routes.map((route) => (
            <path d={pathOf(route)} />
          ))}
        </svg>
        {[...new Set(uses.map(({ name }) => name))].map((name) => (
          <a
            key={`topic ${name}`}
            class="topic"
            href={href(["topics", name])}
            style={styleOf(`topic ${name}`)}
            title={name}
          >
            <strong>{name}</strong>
            <small>{sourcesOf(uses, name)}</small>
          </a>
        ))}
        {queries.map(({ id, state, rate, lag }) => (
          <a
            key={`query ${id}`}
            class={`query ${state === "RUNNING" ? "accent" : state === "ERROR" ? "bad" : ""}`}
            href={hrefWith({ query: id })}
            style={styleOf(`query ${id}`)}
            title={id}
          >
            <strong>{visible(id)}</strong>
            <small>
              {state === "RUNNING" ? perSecond(rate) : state.toLowerCase()} · lag {count(lag)}
            </small>
          </a>
        ))}
      </div>
    </div>
  );
}

const xOf = (column: number): number => column * (BOX.width + GAP.x);
const yOf = (row: number): number => row * (BOX.height + GAP.y);

function inPixels(lengths: Record<string, number>): Record<string, string> {
  return Object.fromEntries(Object.entries(lengths).map(([name, length]) => [name, `${length}px`]));
}

function sourcesOf(uses: readonly QueryTopic[], topic: string): string {
  const labels = uses.filter(({ name }) => name === topic).map(({ kind, source }) => `${kind} ${source}`);
  return visible([...new Set(labels)].join(", "));
}

/** From the right side of the first box to an arrowhead at the left side of the last. */
function pathOf(route: readonly Cell[]): string {
  const middleOf = ({ row }: Cell) => yOf(row) + BOX.height / 2;
  const segments = route.slice(1).map((to, i) => {
    const from = route[i]!;
    const [x0, y0, x1, y1] = [xOf(from.column) + BOX.width, middleOf(from), xOf(to.column) - 2, middleOf(to)];
    const start = i === 0 ? `M${x0} ${y0}` : `H${x0}`;
    const bend = GAP.x / 2;
    if (to.column > from.column) return `${start}C${x0 + bend} ${y0} ${x1 - bend - 6} ${y1} ${x1 - 6} ${y1}H${x1}`;
    // An edge that closes a cycle returns below the boxes.
    return `${start}h10V${Math.max(y0, y1) + (BOX.height + GAP.y) / 2}H${x1 - 12}V${y1}H${x1}`;
  });
  return `${segments.join("")}m-5 -4l5 4l-5 4`;
}

function QueryDrawer({ query: { id, state, rate, lag, failedRecords, error, statement } }: { query: QueryRow }) {
  return (
    <Dialog look="drawer" title={id} onClose={() => setQuery({ query: undefined })}>
      <Facts
        of={{
          State: <RunState of={state} />,
          Rate: perSecond(rate),
          Lag: count(lag),
          "Failed records": count(failedRecords),
        }}
      />
      {error && <p class="notice bad">{visible(error)}</p>}
      <section class="content" aria-label="Statement">
        <h3>Statement</h3>
        <pre>
          <Sql text={visible(statement)} />
        </pre>
      </section>
      <p>
        <a href={href(["traces"], { query: query.id })}>Traces of this query</a>
      </p>
    </Dialog>
  );
}
