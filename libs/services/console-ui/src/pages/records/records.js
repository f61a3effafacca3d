import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { RECORD_ROWS_MAX, searchPattern } from "@moldau/console-api";
import { useRef, useState } from "preact/hooks";
import { Badge, Problem } from "../../parts/basics";
import { Table } from "../../parts/table";
import { download, events } from "../../state/api";
import { useEvent } from "../../state/hooks";
import { hrefWith, setQuery, useRoute } from "../../state/route";
import { useSearch } from "../../state/use-search";
import { useTail } from "../../state/use-tail";
import { spacedHex, visible } from "../../text/layout";
import { count, plural, time } from "../../text/units";
import { formatNames, RecordDrawer } from "./record-drawer";
import { ReplayButton } from "./replay";
import { SearchForm } from "./search-form";
const placeOf = ({ partition, offset }) => `${partition}-${offset}`;
const numberOf = (text) => (text === undefined ? undefined : Number(text));
/** `whyNoProduce`: why the user cannot produce to the topic; undefined if the user can. */
export function Records({ topic, whyNoProduce }) {
    const { query } = useRoute();
    const { q: text = "", filter = "", from = "newest", record } = query;
    const isLive = query.live === "true" && from === "newest";
    const [round, setRound] = useState(0);
    const [isPaused, setPaused] = useState(false);
    const [downloadError, setDownloadError] = useState(undefined);
    const restart = () => {
        setRound(round + 1);
        setPaused(false);
        setDownloadError(undefined);
    };
    useEvent(events, "changed", restart);
    const selection = {
        topic,
        text,
        filter,
        partition: numberOf(query.partition),
        ...(from === "time" && { timestampMs: numberOf(query.at) }),
        ...(from === "offset" && { offset: numberOf(query.at) }),
    };
    const search = useSearch({ ...selection, order: from === "newest" ? "newest" : "oldest" }, `${round} ${isLive}`);
    const tail = useTail(selection, isLive ? search.ends : undefined, !isPaused);
    const { phase, offline } = search;
    const rows = [...tail.rows, ...search.rows].slice(0, RECORD_ROWS_MAX);
    // The button and its dialog stay while a search restarts.
    const hasDeadLetters = useRef(false);
    hasDeadLetters.current ||= rows.some(({ isDeadLetter }) => isDeadLetter);
    const isFiltered = text !== "" || filter !== "";
    const marked = text === "" ? undefined : searchPattern(text);
    const columns = [
        { title: "Offset", look: "offset", cell: (row) => _jsx("a", { href: hrefWith({ record: placeOf(row) }), children: row.offset }) },
        { title: "Partition", look: "partition minor", cell: ({ partition }) => partition },
        { title: "Time", look: "time minor muted", cell: ({ timestampMs }) => time(timestampMs) },
        { title: "Key", look: "key minor mono", cell: ({ key }) => _jsx(Preview, { shown: key, marked: marked }) },
        { title: "Value", look: "mono", cell: ({ value }) => _jsx(Preview, { shown: value, marked: marked }) },
    ];
    return (_jsxs("section", { class: "card records", "aria-busy": phase === "running", children: [_jsx(SearchForm, { query: query, onSearch: restart }), _jsxs("div", { class: "progress", children: [isLive && search.ends ? (_jsx(TailStatus, { tail: tail, isPaused: isPaused })) : (_jsx(Progress, { search: search, isFiltered: isFiltered })), phase === "running" && (_jsx("button", { "aria-keyshortcuts": "Escape", onClick: search.stop, children: "Stop" })), phase === "stopped" && _jsx("button", { onClick: search.more, children: "Continue" }), hasDeadLetters.current && _jsx(ReplayButton, { topic: topic }), isLive && (_jsx("button", { "aria-keyshortcuts": ".", onClick: () => setPaused(!isPaused), children: isPaused ? "Resume" : "Pause" })), _jsx("button", { "aria-keyshortcuts": "l", "aria-pressed": isLive, title: "Shows new records as they arrive", onClick: () => setQuery({ live: !isLive || undefined, from: undefined, at: undefined }), children: "Live" }), _jsx("button", { title: "Saves all matching records as JSON lines, including those that this page does not show", onClick: () => void download(selection).then(() => setDownloadError(undefined), setDownloadError), children: "Download" })] }), _jsx(Problem, { error: downloadError ?? search.error ?? tail.error }), offline.length > 0 && _jsxs("p", { class: "notice warn", children: ["Partitions without a leader are left out: ", offline.join(", "), "."] }), rows.length > 0 && _jsx(Table, { columns: columns, rows: rows, keyOf: placeOf }), rows.length === 0 && phase === "done" && (_jsx("p", { class: "empty", children: isLive ? "Waiting for records…" : isFiltered ? "No record matches." : "There are no records here." })), phase === "paused" && !isLive && (_jsxs("footer", { class: "pager", children: [_jsx("span", { children: search.found > rows.length && `Only the last ${rows.length} rows stay on this page.` }), _jsx("button", { "aria-keyshortcuts": "]", onClick: search.more, children: "More" })] })), record && (_jsx(RecordDrawer, { topic: topic, place: record, whyNoProduce: whyNoProduce, onClose: () => setQuery({ record: undefined }) }, record))] }));
}
/** It is no live region, because a screen reader would speak without a pause. */
function TailStatus({ tail: { found, skipped }, isPaused }) {
    return (_jsxs("span", { children: [_jsx(Badge, { tone: isPaused ? undefined : "good", children: isPaused ? "paused" : "live" }), " ", _jsx("strong", { children: plural(found, "new record") }), skipped > 0 && `, and ${count(skipped)} skipped to keep up`] }));
}
function Progress({ search: { phase, found, passed, rest }, isFiltered }) {
    if (rest === undefined)
        return _jsx("span", { role: "status", children: phase === "running" ? "Reading…" : "Stopped." });
    const total = rest.reduce((sum, [, from, to]) => sum + to - from, passed);
    if (!isFiltered)
        return (_jsx("span", { role: "status", children: phase === "done" ? plural(found, "record") : `${count(found)} of ${plural(total, "record")}` }));
    return (_jsxs(_Fragment, { children: [_jsxs("span", { role: "status", children: [phase === "stopped" && "Stopped. ", _jsxs("strong", { children: [count(found), " found"] }), " in ", phase !== "done" && `${count(passed)} of`, " ", plural(total, "record")] }), phase !== "done" && _jsx("progress", { class: "accent", value: passed, max: total, "aria-label": "Searched" })] }));
}
/** Characters before a match that stay in sight. */
const LEAD = 32;
export function Preview({ shown: { format, text, schemaId }, marked }) {
    if (format === "null")
        return _jsx("span", { class: "muted", children: "null" });
    const line = format === "hex" ? spacedHex(text) : visible(text);
    const { index: at = -1, 0: match = "" } = marked?.exec(line) ?? {};
    return (_jsxs(_Fragment, { children: [(format === "hex" || schemaId !== undefined) && _jsx(Badge, { children: formatNames[format] }), at < 0 ? (line) : (_jsxs(_Fragment, { children: [at > LEAD && "…", line.slice(Math.max(0, at - LEAD), at), _jsx("mark", { children: match }), line.slice(at + match.length)] }))] }));
}
//# sourceMappingURL=records.js.map