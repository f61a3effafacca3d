import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { useContext, useRef, useState } from "preact/hooks";
import { Await, Badge } from "../../parts/basics";
import { closeDialog, Dialog, Select } from "../../parts/forms";
import { useRead, useStored, RunRights } from "../../state/hooks";
import { useScript } from "../../state/use-script";
import { visible } from "../../text/layout";
import { placeOf } from "../../text/sql";
import { clock, count, millis } from "../../text/units";
import { Editor, replaceText, Sql } from "./editor";
import { Results } from "./results";
const HISTORY_MAX = 50;
const SOURCES_SHOWN_MAX = 30;
/** The properties of a connector may be secret. */
const CREATES_CONNECTOR = /\b(?:SOURCE|SINK)\s+CONNECTOR\b/i;
export function Workbench() {
    const { whyCannotRun, mayQuery } = useContext(RunRights);
    const catalog = useRead("sql-catalog", {}, { refreshes: false });
    const [text, setText] = useStored("sql-text", "");
    const [offsetReset, setOffsetReset] = useStored("sql-offset-reset", "latest");
    const [history, setHistory] = useStored("sql-history", []);
    const { state, start, stop } = useScript();
    const area = useRef(null);
    const run = () => {
        const { value, selectionStart, selectionEnd } = area.current;
        const part = selectionStart < selectionEnd ? { start: selectionStart, end: selectionEnd } : { start: 0, end: value.length };
        const script = value.slice(part.start, part.end).trim();
        if (!mayQuery || script === "")
            return;
        if (!CREATES_CONNECTOR.test(script)) {
            setHistory([{ script, atMs: Date.now() }, ...history.filter((each) => each.script !== script)].slice(0, HISTORY_MAX));
        }
        void start(value, part, offsetReset);
    };
    const insert = (name) => {
        const { value, selectionStart: start, selectionEnd: end } = area.current;
        replaceText(area.current, { start, end }, /[\w`]/.test(value[start - 1] ?? "") ? ` ${name}` : name);
    };
    const load = (script) => replaceText(area.current, { start: 0, end: text.length }, script);
    return (_jsxs("div", { class: "workbench", children: [_jsxs("div", { children: [whyCannotRun && _jsxs("p", { class: "notice", children: [whyCannotRun, "."] }), _jsxs("section", { class: "card script", children: [_jsx(Editor, { area: area, text: text, mistake: state.text === text ? state.error?.at : undefined, catalog: catalog.data, onEdit: setText, onRun: run }), _jsxs("div", { class: "toolbar", children: [_jsx("button", { class: "primary", disabled: !mayQuery, title: "Ctrl+Enter", onClick: run, children: "Run" }), _jsx("button", { disabled: state.phase !== "running", "aria-keyshortcuts": "Escape", onClick: stop, children: "Stop" }), _jsx("span", { class: "muted", role: "status", children: statusOf(state) }), _jsx(Select, { label: "Where queries with EMIT CHANGES and new persistent queries start", value: offsetReset, options: [
                                            ["latest", "Stream from now"],
                                            ["earliest", "Stream from the beginning"],
                                        ], onChoose: (value) => setOffsetReset(value) }), _jsx(History, { entries: history, load: load })] })] }), state.error && (_jsxs("p", { class: "notice bad", role: "alert", children: [state.error.at && _jsxs("strong", { children: [placeOf(state.text, state.error.at.start), ": "] }), visible(state.error.text)] })), _jsx(Results, { of: state })] }), _jsxs("section", { class: "card sources", "aria-label": "Sources", children: [_jsx("header", { children: _jsx("h2", { children: "Sources" }) }), _jsx(Await, { loaded: catalog, children: ({ sources }) => (_jsx(Sources, { sources: sources, insertSource: (name) => (text.trim() === "" ? load(`SELECT * FROM ${name} LIMIT 10;`) : insert(name)), insertColumn: insert })) })] })] }));
}
function statusOf({ phase, tookMs }) {
    const done = tookMs === undefined ? "" : `Finished in ${millis(Math.round(tookMs))}`;
    return { idle: "", running: "Running…", stopped: "Stopped", failed: "Failed", done }[phase];
}
function History({ entries, load }) {
    const [isOpen, setOpen] = useState(false);
    const choose = (script) => {
        closeDialog();
        load(script);
    };
    return (_jsxs(_Fragment, { children: [_jsx("button", { disabled: entries.length === 0, onClick: () => setOpen(true), children: "History" }), isOpen && (_jsx(Dialog, { look: "drawer", title: "History", onClose: () => setOpen(false), children: entries.map(({ script, atMs }) => (_jsxs("button", { class: "tile history", onClick: () => choose(script), children: [_jsx("small", { children: clock(atMs) }), _jsx("pre", { children: _jsx(Sql, { text: visible(script.slice(0, 600)) }) })] }))) }))] }));
}
function Sources({ sources, insertSource, insertColumn }) {
    const [filter, setFilter] = useState("");
    const [opened, setOpened] = useState(null);
    if (sources.length === 0)
        return _jsx("p", { class: "empty", children: "No streams, tables or topics yet." });
    const found = sources.filter(({ name }) => name.toLowerCase().includes(filter.trim().toLowerCase()));
    return (_jsxs(_Fragment, { children: [_jsx("input", { type: "search", "aria-label": "Filter sources", placeholder: "Filter sources", value: filter, onInput: ({ currentTarget }) => setFilter(currentTarget.value) }), _jsx("ul", { children: found.slice(0, SOURCES_SHOWN_MAX).map(({ name, kind, columns }) => (_jsxs("li", { children: [_jsxs("div", { children: [_jsx("button", { class: "quiet expander", "aria-label": `Columns of ${name}`, "aria-expanded": opened === name, disabled: columns.length === 0, onClick: () => setOpened(opened === name ? null : name), children: "\u203A" }), _jsx("button", { class: "quiet mono", title: name, onClick: () => insertSource(name), children: visible(name) }), _jsx(Badge, { tone: kind === "topic" ? undefined : "accent", children: kind })] }), opened === name &&
                            columns.map((column) => (_jsxs("div", { class: "column", children: [_jsx("button", { class: "quiet mono", onClick: () => insertColumn(column.name), children: visible(column.name) }), _jsx("small", { title: column.type, children: column.type.replace(/<.*>/, "").toLowerCase() })] })))] }, name))) }), found.length > SOURCES_SHOWN_MAX && (_jsxs("p", { class: "progress", children: [count(found.length - SOURCES_SHOWN_MAX), " more; use the filter"] }))] }));
}
//# sourceMappingURL=workbench.js.map