import type { RecordRow, Shown } from "@moldau/console-api";
import { useState } from "preact/hooks";
import { Badge, Problem } from "../parts/basics";
import { fieldsOf, Select } from "../parts/forms";
import { type Column, Table } from "../parts/table";
import { hrefWith, type Route, setQuery, useRoute } from "../state/route";
import { type Search, useSearch } from "../state/use-search";
import { spacedHex, visible } from "../text/layout";
import { count, plural, time } from "../text/units";
import { formatNames, RecordDrawer } from "./record-drawer";

const starts = [
  ["newest", "Newest first"],
  ["oldest", "Oldest first"],
  ["offset", "From an offset"],
  ["time", "From a time"],
] as const;
const placeOf = ({ partition, offset }: RecordRow) => `${partition}-${offset}`;
const numberOf = (text: string | undefined) => (text === undefined ? undefined : Number(text));

export function Records({ topic }: { topic: string }) {
  const { query } = useRoute();
  const { q: text = "", from = "newest", record } = query;
  const [round, setRound] = useState(0);
  const at = numberOf(query.at);
  const search = useSearch(
    {
      topic,
      text,
      order: from === "newest" ? "newest" : "oldest",
      partition: numberOf(query.partition),
      ...(from === "time" ? { timestampMs: at } : { offset: at }),
    },
    round,
  );
  const { phase, rows, offline } = search;
  const columns: Column<RecordRow>[] = [
    { title: "Offset", look: "offset", cell: (row) => <a href={hrefWith({ record: placeOf(row) })}>{row.offset}</a> },
    { title: "Partition", look: "partition minor", cell: ({ partition }) => partition },
    { title: "Time", look: "time minor muted", cell: ({ timestampMs }) => time(timestampMs) },
    { title: "Key", look: "key minor mono", cell: ({ key }) => <Preview shown={key} marked={text} /> },
    { title: "Value", look: "mono", cell: ({ value }) => <Preview shown={value} marked={text} /> },
  ];
  return (
    <section class="card records" aria-busy={phase === "running"}>
      <SearchForm query={query} onSearch={() => setRound(round + 1)} />
      <div class="progress">
        <Progress search={search} isFiltered={text !== ""} />
        {phase === "running" && (
          <button aria-keyshortcuts="Escape" onClick={search.stop}>
            Stop
          </button>
        )}
        {phase === "stopped" && <button onClick={search.more}>Continue</button>}
      </div>
      <Problem error={search.error} />
      {offline.length > 0 && <p class="notice warn">Partitions without a leader are left out: {offline.join(", ")}.</p>}
      {rows.length > 0 && <Table columns={columns} rows={rows} keyOf={placeOf} />}
      {rows.length === 0 && phase === "done" && (
        <p class="empty">{text === "" ? "There are no records here." : `No record contains “${text}”.`}</p>
      )}
      {phase === "paused" && (
        <footer class="pager">
          <span>{search.found > rows.length && `Only the last ${rows.length} rows stay on this page.`}</span>
          <button aria-keyshortcuts="]" onClick={search.more}>
            More
          </button>
        </footer>
      )}
      {record && (
        <RecordDrawer key={record} topic={topic} place={record} onClose={() => setQuery({ record: undefined })} />
      )}
    </section>
  );
}

function SearchForm({ query, onSearch }: { query: Route["query"]; onSearch: () => void }) {
  const [from, setFrom] = useState(query.from ?? "newest");
  const at = from === query.from ? query.at : undefined;
  const onSubmit = (event: Event) => {
    event.preventDefault();
    const field = fieldsOf(event.currentTarget as HTMLFormElement);
    setQuery({
      q: field("q"),
      partition: field("partition"),
      from,
      at: from === "time" ? new Date(field("at")).getTime() : field("at"),
    });
    onSearch();
  };
  return (
    <form class="toolbar" role="search" onSubmit={onSubmit}>
      <input
        type="search"
        name="q"
        aria-keyshortcuts="/"
        aria-label="Search records"
        placeholder="Search keys, values and headers"
        defaultValue={query.q}
        autocomplete="off"
      />
      <Select label="Start" options={starts} value={from} onChoose={setFrom} />
      {from === "offset" && (
        <input type="number" name="at" min={0} required aria-label="Offset" placeholder="Offset" defaultValue={at} />
      )}
      {from === "time" && (
        <input
          type="datetime-local"
          name="at"
          required
          aria-label="Time"
          defaultValue={at && time(Number(at)).slice(0, 16)}
        />
      )}
      <input
        type="number"
        name="partition"
        min={0}
        aria-label="Partition"
        placeholder="Partition"
        defaultValue={query.partition}
      />
      <button class="primary">Search</button>
    </form>
  );
}

function Progress({ search: { phase, found, passed, rest }, isFiltered }: { search: Search; isFiltered: boolean }) {
  if (rest === undefined) return <span role="status">{phase === "running" ? "Reading…" : "Stopped."}</span>;
  const total = rest.reduce((sum, [, from, to]) => sum + to - from, passed);
  if (!isFiltered)
    return (
      <span role="status">
        {phase === "done" ? plural(found, "record") : `${count(found)} of ${plural(total, "record")}`}
      </span>
    );
  return (
    <>
      <span role="status">
        {phase === "stopped" && "Stopped. "}
        <strong>{count(found)} found</strong> in {phase !== "done" && `${count(passed)} of`} {plural(total, "record")}
      </span>
      {phase !== "done" && <progress class="accent" value={passed} max={total} aria-label="Searched" />}
    </>
  );
}

/** Characters before a match that stay in sight. */
const LEAD = 32;

function Preview({ shown: { format, text, schemaId }, marked }: { shown: Shown; marked: string }) {
  if (format === "null") return <span class="muted">null</span>;
  const line = format === "hex" ? spacedHex(text) : visible(text);
  const at = marked === "" ? -1 : line.toLowerCase().indexOf(marked.toLowerCase());
  return (
    <>
      {(format === "hex" || schemaId !== undefined) && <Badge>{formatNames[format]}</Badge>}
      {at < 0 ? (
        line
      ) : (
        <>
          {at > LEAD && "…"}
          {line.slice(Math.max(0, at - LEAD), at)}
          <mark>{line.slice(at, at + marked.length)}</mark>
          {line.slice(at + marked.length)}
        </>
      )}
    </>
  );
}
