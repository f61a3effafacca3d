import { RECORD_ROWS_MAX, type RecordRow, searchPattern, type Selection, type Shown } from "@moldau/console-api";
import { useRef, useState } from "preact/hooks";
import { Badge, Problem } from "../../parts/basics";
import { type Column, Table } from "../../parts/table";
import { type ApiError, download, events } from "../../state/api";
import { useEvent } from "../../state/hooks";
import { hrefWith, setQuery, useRoute } from "../../state/route";
import { type Search, useSearch } from "../../state/use-search";
import { type Tail, useTail } from "../../state/use-tail";
import { spacedHex, visible } from "../../text/layout";
import { count, plural, time } from "../../text/units";
import { formatNames, RecordDrawer } from "./record-drawer";
import { ReplayButton } from "./replay";
import { queryIn, SearchForm, type SearchQuery } from "./search-form";

const placeOf = ({ partition, offset }: RecordRow) => `${partition}-${offset}`;
const numberOf = (text: string | undefined) => (text === undefined ? undefined : Number(text));

function selectionOf(topic: string, { q: text = "", filter = "", partition, from, at }: SearchQuery): Selection {
  return {
    topic,
    text,
    filter,
    partition: numberOf(partition),
    ...(from === "time" && { timestampMs: numberOf(at) }),
    ...(from === "offset" && { offset: numberOf(at) }),
  };
}

/**
 * The Records tab of a topic. It shows the matches of the search in the URL and, in live mode, the new records after the end of
 * that search. `whyNoProduce` is the reason why the user cannot produce to the topic, if there is one.
 */
export function Records({ topic, whyNoProduce }: { topic: string; whyNoProduce: string | undefined }) {
  const { query } = useRoute();
  const { q: text = "", filter = "", from = "newest", record } = query;
  const isLive = query.live === "true" && from === "newest";
  // Incrementing the count runs the same search again.
  const [searchCount, setSearchCount] = useState(0);
  const [isPaused, setPaused] = useState(false);
  const [downloadError, setDownloadError] = useState<ApiError | undefined>(undefined);
  const restart = () => {
    setSearchCount(searchCount + 1);
    setPaused(false);
    setDownloadError(undefined);
  };
  useEvent(events, "changed", restart);
  const selection = selectionOf(topic, query);
  const form = useRef<HTMLFormElement>(null);
  // The file and the list both follow the form, even if the user has not submitted it.
  const save = () => {
    if (!form.current!.reportValidity()) return;
    const shown = queryIn(form.current!);
    setQuery(shown);
    download(selectionOf(topic, shown)).then(() => setDownloadError(undefined), setDownloadError);
  };
  const search = useSearch(
    { ...selection, order: from === "newest" ? "newest" : "oldest" },
    `${searchCount} ${isLive}`,
  );
  const tail = useTail(selection, isLive ? search.ends : undefined, !isPaused);
  const { phase, offline } = search;
  const rows = [...tail.rows, ...search.rows].slice(0, RECORD_ROWS_MAX);
  // The button and its dialog stay while a search restarts.
  const hasDeadLetters = useRef(false);
  hasDeadLetters.current ||= rows.some(({ isDeadLetter }) => isDeadLetter);
  const isFiltered = text !== "" || filter !== "";
  const emptyText = isFiltered ? "No record matches." : "There are no records here.";
  const marked = text === "" ? undefined : searchPattern(text);
  const columns: Column<RecordRow>[] = [
    { title: "Offset", look: "offset", cell: (row) => <a href={hrefWith({ record: placeOf(row) })}>{row.offset}</a> },
    { title: "Partition", look: "partition", cell: ({ partition }) => partition },
    { title: "Time", look: "time muted", cell: ({ timestampMs }) => time(timestampMs) },
    { title: "Key", look: "key mono", cell: ({ key }) => <Preview shown={key} marked={marked} /> },
    { title: "Value", look: "mono", cell: ({ value }) => <Preview shown={value} marked={marked} /> },
  ];
  return (
    <section class="card records" aria-busy={phase === "running"}>
      <SearchForm form={form} query={query} onSearch={restart} />
      <div class="progress">
        {isLive && search.ends ? (
          <TailStatus tail={tail} isPaused={isPaused} />
        ) : (
          <Progress search={search} isFiltered={isFiltered} />
        )}
        {phase === "running" && (
          <button aria-keyshortcuts="Escape" onClick={search.stop}>
            Stop
          </button>
        )}
        {phase === "stopped" && <button onClick={search.more}>Continue</button>}
        {hasDeadLetters.current && <ReplayButton topic={topic} />}
        {isLive && (
          <button aria-keyshortcuts="." onClick={() => setPaused(!isPaused)}>
            {isPaused ? "Resume" : "Pause"}
          </button>
        )}
        <button
          aria-keyshortcuts="l"
          aria-pressed={isLive}
          title="Shows new records as they arrive"
          onClick={() => setQuery({ live: !isLive || undefined, from: undefined, at: undefined })}
        >
          Live
        </button>
        <button
          title="Saves all matching records as JSON lines, including those that this page does not show"
          onClick={save}
        >
          Download
        </button>
      </div>
      <Problem error={downloadError ?? search.error ?? tail.error} />
      {offline.length > 0 && <p class="notice warn">Partitions without a leader are left out: {offline.join(", ")}.</p>}
      {rows.length > 0 && <Table columns={columns} rows={rows} keyOf={placeOf} />}
      {rows.length === 0 && phase === "done" && <p class="empty">{isLive ? "Waiting for records…" : emptyText}</p>}
      {phase === "paused" && !isLive && (
        <footer class="pager">
          <span>{search.found > rows.length && `Only the last ${rows.length} rows stay on this page.`}</span>
          <button aria-keyshortcuts="]" onClick={search.more}>
            More
          </button>
        </footer>
      )}
      {record && (
        <RecordDrawer
          key={record}
          topic={topic}
          place={record}
          whyNoProduce={whyNoProduce}
          onClose={() => setQuery({ record: undefined })}
        />
      )}
    </section>
  );
}

/** The status of a live tail. It is not an ARIA live region, because a screen reader would speak without a pause. */
function TailStatus({ tail: { found, skipped }, isPaused }: { tail: Tail; isPaused: boolean }) {
  return (
    <span>
      <Badge tone={isPaused ? undefined : "good"}>{isPaused ? "paused" : "live"}</Badge>{" "}
      <strong>{plural(found, "new record")}</strong>
      {skipped > 0 && `, and ${count(skipped)} skipped to keep up`}
    </span>
  );
}

/** `passed` is the number of offsets that were searched, and `rest` has the remaining ranges as `[partition, from, to]`. */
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

/** One line of a key or value. It begins shortly before the first match of `marked`, which is highlighted. */
export function Preview({ shown: { format, text, schemaId }, marked }: { shown: Shown; marked: RegExp | undefined }) {
  if (format === "null") return <span class="muted">null</span>;
  const line = format === "hex" ? spacedHex(text) : visible(text);
  const { index: at = -1, 0: match = "" } = marked?.exec(line) ?? {};
  return (
    <>
      {(format === "hex" || schemaId !== undefined) && <Badge>{formatNames[format]}</Badge>}
      {at < 0 ? (
        line
      ) : (
        <>
          {at > LEAD && "…"}
          {line.slice(Math.max(0, at - LEAD), at)}
          <mark>{match}</mark>
          {line.slice(at + match.length)}
        </>
      )}
    </>
  );
}
