import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { Await, Badge, Facts, Heading } from "../parts/basics";
import { Form } from "../parts/forms";
import { List } from "../parts/table";
import { events, read } from "../state/api";
import { useRead } from "../state/hooks";
import { href, useRoute } from "../state/route";
import { visible } from "../text/layout";
import { millis, time, UNKNOWN } from "../text/units";
const columns = [
    {
        title: "Request",
        look: "long",
        cell: ({ id, request, error }) => (_jsxs(_Fragment, { children: [_jsx("a", { href: href(["traces", id]), children: request.split(/(?=\/)/).flatMap((segment) => [segment, _jsx("wbr", {})]) }), " ", error && _jsx(Badge, { tone: "bad", children: "failed" })] })),
    },
    { title: "Client", look: "long minor", cell: ({ clientId }) => clientId || UNKNOWN },
    { title: "Passes through", look: "long", cell: (row) => _jsx(Subjects, { ...row }) },
    { title: "Slowest part", look: "minor", cell: ({ slowest }) => slowest },
    { title: "Began", look: "minor muted", cell: ({ startMs }) => time(startMs).slice(0, 19) },
    { title: "Took", look: "number", cell: ({ workMs }) => millis(workMs) },
];
/** Each links to its own traces. */
function Subjects({ topics, queries, connectors, subject }) {
    const links = Object.entries({ topic: topics, query: queries, connector: connectors }).flatMap(([kind, names]) => names.map((name) => (_jsx("a", { href: href(["traces"], { [kind]: name }), title: `Traces of this ${kind}`, children: visible(name) }))));
    return _jsx(_Fragment, { children: links.length === 0 ? subject || UNKNOWN : links.flatMap((link, i) => (i > 0 ? [", ", link] : [link])) });
}
function Problems({ problems }) {
    return (_jsx(_Fragment, { children: problems.map((problem) => (_jsx("p", { class: "notice warn", children: problem }))) }));
}
async function sample() {
    await read("traces", { sample: true, size: 1 });
    events.dispatchEvent(new Event("changed"));
}
export function TracesPage() {
    const { topic, query, connector } = useRoute().query;
    const filter = { topic, query, connector };
    const scope = Object.entries(filter)
        .flatMap(([kind, name]) => (name ? `${kind} ${name}` : []))
        .join(" and ");
    return (_jsxs(_Fragment, { children: [_jsx(Heading, { above: scope ? "Traces" : undefined, title: scope ? `Traces of ${scope}` : "Traces", note: "Slow, failed and sampled requests and records, the slowest first. Waiting for new records does not count.", children: _jsx(Form, { action: "Sample for 3 s", submit: sample }) }), _jsx(List, { name: "traces", params: filter, notice: (page) => _jsx(Problems, { ...page }), columns: columns, keyOf: ({ id }) => id, empty: scope ? ("No recent trace passes through here. Sample while records are flowing.") : (_jsxs(_Fragment, { children: ["No request has failed or taken longer than ", _jsx("code", { children: "moldau.trace.slow.ms" }), "."] })) })] }));
}
/** Only the name of a Kafka request is one word, and lacks its subject. */
function titleOf({ request, subject }) {
    return request.includes(" ") ? request : `${request} ${subject}`;
}
export function TracePage({ id }) {
    const loaded = useRead("trace", { id }, { refreshes: false });
    return (_jsxs(_Fragment, { children: [_jsx(Heading, { above: "Traces", title: loaded.data ? titleOf(loaded.data) : "Trace", note: `Trace ${id}` }), _jsx(Await, { loaded: loaded, children: (trace) => (_jsxs(_Fragment, { children: [_jsx(Facts, { of: { Took: millis(trace.durationMs), "Slowest part": trace.slowest, Began: time(trace.startMs) } }), trace.error && _jsx("p", { class: "notice bad", children: trace.error }), _jsx(Problems, { ...trace }), trace.subject && (_jsxs("p", { class: "muted", children: ["Passes through ", _jsx(Subjects, { ...trace })] })), _jsx(Waterfall, { ...trace })] })) })] }));
}
function Waterfall({ parts, durationMs: wholeMs }) {
    const share = (ms) => `${(100 * ms) / wholeMs}%`;
    return (_jsx("div", { class: "card waterfall", children: parts.map(({ label, place, depth, atMs, durationMs, isSlowest, isWait, error, attributes }) => (_jsxs("details", { class: isWait ? "wait" : undefined, children: [_jsxs("summary", { children: [_jsx("span", { style: { paddingLeft: `${0.8 * depth}em` }, children: label }), _jsx("span", { class: "muted minor", children: place }), _jsx("span", { children: _jsx("i", { class: error ? "bad" : isSlowest ? "warn" : "accent", style: { marginLeft: share(atMs), width: share(durationMs) } }) }), _jsx("span", { class: isSlowest ? "number late" : "number", children: millis(durationMs) })] }), _jsx("dl", { class: "pairs mono", children: Object.entries({ "began after": millis(atMs), ...attributes, ...(error && { error }) }).map(([name, value]) => (_jsxs(_Fragment, { children: [_jsx("dt", { children: name }), _jsx("dd", { children: visible(String(value)) })] }))) })] }))) }));
}
//# sourceMappingURL=traces.js.map