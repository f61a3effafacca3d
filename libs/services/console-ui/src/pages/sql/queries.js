import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { Facts, RunState } from "../../parts/basics";
import { Dialog } from "../../parts/forms";
import { Graph } from "../../parts/graph";
import { List } from "../../parts/table";
import { href, hrefWith, setQuery, useRoute } from "../../state/route";
import { visible } from "../../text/layout";
import { count, perSecond } from "../../text/units";
import { Sql } from "./editor";
/** In pixels. */
const BOX = { width: 180, height: 62 };
const columns = [
    {
        title: "Query",
        look: "long",
        cell: ({ id, error }) => (_jsxs(_Fragment, { children: [_jsx("a", { href: hrefWith({ query: id }), children: visible(id) }), error && _jsx("small", { children: visible(error) })] })),
    },
    { title: "State", cell: ({ state }) => _jsx(RunState, { of: state }) },
    { title: "Reads", look: "long minor", cell: ({ reads }) => reads.map(({ source }) => source).join(", ") },
    { title: "Writes", look: "long minor", cell: ({ writes }) => writes.source },
    { title: "Failed records", look: "number minor", cell: ({ failedRecords }) => count(failedRecords) },
    { title: "Rate", look: "number minor", cell: ({ rate }) => perSecond(rate) },
    { title: "Lag", look: "number", cell: ({ lag }) => count(lag) },
];
export function Queries() {
    const { query: id } = useRoute().query;
    return (_jsx(List, { name: "queries", params: {}, columns: columns, keyOf: (row) => row.id, empty: "No persistent queries yet. CREATE STREAM \u2026 AS SELECT and CREATE TABLE \u2026 AS SELECT start one.", summary: (rows) => {
            const opened = rows.find((row) => row.id === id);
            return (_jsxs(_Fragment, { children: [_jsx(QueryGraph, { queries: rows }), opened && _jsx(QueryDrawer, { query: opened })] }));
        } }));
}
/** Streams and tables on the same topic share a box, because their queries share its records. */
function QueryGraph({ queries }) {
    const edges = queries.flatMap(({ id, reads, writes }) => [
        ...[...new Set(reads.map(({ name }) => name))].map((name) => [`topic ${name}`, `query ${id}`]),
        [`query ${id}`, `topic ${writes.name}`],
    ]);
    const uses = queries.flatMap(({ reads, writes }) => [...reads, writes]);
    return (_jsx(Graph, { label: "How topics and queries connect", box: BOX, edges: edges, children: (styleOf) => (_jsxs(_Fragment, { children: [[...new Set(uses.map(({ name }) => name))].map((name) => (_jsxs("a", { class: "topic", href: href(["topics", name]), style: styleOf(`topic ${name}`), title: name, children: [_jsx("strong", { children: name }), _jsx("small", { children: sourcesOf(uses, name) })] }, `topic ${name}`))), queries.map(({ id, state, rate, lag }) => (_jsxs("a", { class: `query ${state === "RUNNING" ? "accent" : state === "ERROR" ? "bad" : ""}`, href: hrefWith({ query: id }), style: styleOf(`query ${id}`), title: id, children: [_jsx("strong", { children: visible(id) }), _jsxs("small", { children: [state === "RUNNING" ? perSecond(rate) : state.toLowerCase(), " \u00B7 lag ", count(lag)] })] }, `query ${id}`)))] })) }));
}
function sourcesOf(uses, topic) {
    const labels = uses.filter(({ name }) => name === topic).map(({ kind, source }) => `${kind} ${source}`);
    return visible([...new Set(labels)].join(", "));
}
function QueryDrawer({ query: { id, state, rate, lag, failedRecords, error, statement } }) {
    return (_jsxs(Dialog, { look: "drawer", title: id, onClose: () => setQuery({ query: undefined }), children: [_jsx(Facts, { of: {
                    State: _jsx(RunState, { of: state }),
                    Rate: perSecond(rate),
                    Lag: count(lag),
                    "Failed records": count(failedRecords),
                } }), error && _jsx("p", { class: "notice bad", children: visible(error) }), _jsxs("section", { class: "content", "aria-label": "Statement", children: [_jsx("h3", { children: "Statement" }), _jsx("pre", { children: _jsx(Sql, { text: visible(statement) }) })] }), _jsx("p", { children: _jsx("a", { href: href(["traces"], { query: id }), children: "Traces of this query" }) })] }));
}
//# sourceMappingURL=queries.js.map