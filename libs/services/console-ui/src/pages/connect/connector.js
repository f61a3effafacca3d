import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { useEffect, useState } from "preact/hooks";
import { Await, Facts, Heading, Link, Problem, RunState, Tabs } from "../../parts/basics";
import { Dialog, Form } from "../../parts/forms";
import { Table } from "../../parts/table";
import { run } from "../../state/api";
import { useRead } from "../../state/hooks";
import { href } from "../../state/route";
import { visible } from "../../text/layout";
import { count, perSecond, time, UNKNOWN } from "../../text/units";
import { lagOf, RecordProblem, RunButton, shortName } from "./parts";
const taskColumns = [
    { title: "Task", cell: ({ id }) => id },
    { title: "State", cell: ({ state }) => _jsx(RunState, { of: state }) },
    { title: "Worker", look: "mono minor", cell: ({ worker }) => worker ?? UNKNOWN },
    { title: "Restarts", look: "number minor", cell: ({ restarts }) => count(restarts) },
    { title: "Records", look: "number minor", cell: ({ records }) => count(records) },
    { title: "Throughput", look: "number", cell: ({ recordsPerSecond }) => perSecond(recordsPerSecond) },
    { title: "Behind by", look: "number", cell: lagOf },
];
const configColumns = [
    { title: "Key", look: "long mono", cell: ([key]) => key },
    { title: "Value", look: "long mono half", cell: ([, value]) => value },
];
const topicColumns = [
    { title: "Topic", look: "long", cell: (topic) => _jsx(Link, { to: ["topics", topic] }) },
];
/** By then the page has refreshed the state. */
const CONFIRMATION_MS = 6_000;
const confirmations = { pause: "Pause requested.", resume: "Resume requested.", restart: "Restart requested." };
export function ConnectorPage({ name, tab }) {
    const loaded = useRead("connector", { name });
    const [{ note, error }, setOutcome] = useState({});
    useEffect(() => {
        const timer = note === undefined ? undefined : setTimeout(() => setOutcome({}), CONFIRMATION_MS);
        return () => clearTimeout(timer);
    }, [note]);
    const control = (action) => () => void run("control-connector", { name, action }).then(() => setOutcome({ note: confirmations[action] }), (error) => setOutcome({ error }));
    const { data } = loaded;
    return (_jsxs(_Fragment, { children: [_jsx(Heading, { above: "Connectors", title: name, note: data && visible(`${shortName(data.className)} · ${data.type}`), children: data && (_jsxs("div", { class: "buttons", children: [_jsx("span", { class: "muted", role: "status", children: note }), _jsx("a", { href: href(["traces"], { connector: name }), children: "Traces" }), _jsx(RunButton, { onClick: control(data.canResume ? "resume" : "pause"), children: data.canResume ? "Resume" : "Pause" }), _jsx(RunButton, { onClick: control("restart"), children: "Restart" }), _jsx(RunButton, { onClick: () => (location.hash = href(["connectors", name, "edit"])), children: "Edit" }), _jsx(Delete, { name: name })] })) }), _jsx(Problem, { error: error }), _jsx(Await, { loaded: loaded, children: (connector) => _jsx(Details, { connector: connector, tab: tab }) })] }));
}
function Details({ connector, tab }) {
    const { name, state, tasks, topics, config } = connector;
    return (_jsxs(_Fragment, { children: [_jsx(Facts, { of: {
                    State: _jsx(RunState, { of: state }),
                    "Behind by": lagOf(connector),
                    Throughput: perSecond(connector.recordsPerSecond),
                    Records: count(connector.records),
                    "Dead letters": count(connector.deadLetters),
                    Restarts: count(connector.restarts),
                } }), _jsx(LastError, { connector: connector }), _jsx(Tabs, { base: ["connectors", name], current: tab, of: {
                    Tasks: _jsx(Card, { columns: taskColumns, rows: tasks, empty: "The connector has no tasks." }),
                    Topics: _jsx(Card, { columns: topicColumns, rows: topics, empty: "The connector has not used a topic yet." }),
                    Configuration: _jsx(Card, { columns: configColumns, rows: Object.entries(config).sort(), empty: "" }),
                } })] }));
}
function Card({ columns, rows, empty }) {
    return (_jsx("div", { class: "card", children: rows.length === 0 ? _jsx("p", { class: "empty", children: empty }) : _jsx(Table, { columns: columns, rows: rows }) }));
}
/** A connector that has failed before it ran a task has only a trace. */
function LastError({ connector: { lastError, cause, trace } }) {
    if (lastError === null && trace === null)
        return null;
    return (_jsxs("section", { class: `card failure ${trace === null ? "warn" : "bad"}`, "aria-label": "Last error", children: [_jsxs("header", { children: [_jsx("h2", { children: "Last error" }), lastError && _jsx("span", { class: "muted", children: time(lastError.atMs).slice(0, 19) })] }), lastError ? _jsx(RecordProblem, { error: lastError }) : _jsx("p", { children: visible(cause ?? "") }), trace !== null && (_jsxs("details", { children: [_jsx("summary", { children: "Trace" }), _jsx("pre", { children: visible(trace) })] }))] }));
}
function Delete({ name }) {
    const [isOpen, setOpen] = useState(false);
    const submit = async () => {
        await run("control-connector", { name, action: "delete" });
        location.hash = href(["connectors"]);
    };
    return (_jsxs(_Fragment, { children: [_jsx(RunButton, { onClick: () => setOpen(true), children: "Delete" }), isOpen && (_jsx(Dialog, { title: `Delete ${name}`, onClose: () => setOpen(false), children: _jsx(Form, { action: "Delete", isDangerous: true, submit: submit, children: _jsx("p", { children: "The connector stops, and its configuration is deleted. Its topics and offsets remain." }) }) }))] }));
}
//# sourceMappingURL=connector.js.map