import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { useMemo, useState } from "preact/hooks";
import { Badge } from "../../parts/basics";
import { Pager } from "../../parts/table";
import { visible } from "../../text/layout";
import { count, plural } from "../../text/units";
import { Sql } from "./editor";
const PAGE_SIZE = 50;
const TITLE_LENGTH_MAX = 300;
export function Results({ of: { text, results, statementCount, phase } }) {
    const dropped = statementCount - results.length;
    return (_jsxs(_Fragment, { children: [dropped > 0 && _jsxs("p", { class: "notice", children: ["The results of the first ", plural(dropped, "statement"), " are not shown."] }), results.map(({ at, parts }, i) => {
                const isRunning = phase === "running" && i === results.length - 1;
                if (parts.length === 0 && !isRunning)
                    return null;
                const title = text.slice(at.start, Math.min(at.end, at.start + TITLE_LENGTH_MAX));
                return (_jsxs("section", { class: "card result", "aria-label": "Result", children: [_jsxs("header", { children: [_jsx("pre", { children: _jsx(Sql, { text: visible(title) }) }), isRunning && _jsx(Badge, { tone: "accent", children: "running" })] }), parts.map((part) => (_jsx(Part, { of: part, isRunning: isRunning })))] }, at.start));
            })] }));
}
function Part({ of, isRunning }) {
    // Typing in the editor must not render the tables again.
    return useMemo(() => {
        if (of.type === "table")
            return _jsx(Rows, { table: of, isRunning: isRunning });
        if (of.type === "text")
            return _jsx("pre", { children: visible(of.text) });
        return _jsx("p", { class: of.type === "warning" ? "late" : undefined, children: visible(of.text) });
    }, [of, isRunning]);
}
function Rows({ table, isRunning }) {
    const { kind, columns } = table;
    const [page, setPage] = useState(1);
    const rows = table.rows.toSorted((a, b) => (kind === "stream" ? b.order - a.order : a.order - b.order));
    const looks = columns.map(({ type = "" }) => (/^(?:INT|BIGINT|DOUBLE|DECIMAL)/.test(type) ? "number" : undefined));
    return (_jsxs(_Fragment, { children: [_jsx("div", { class: "scroll", tabIndex: 0, role: "group", "aria-label": "Rows", children: _jsxs("table", { children: [_jsx("thead", { children: _jsx("tr", { children: columns.map(({ name, type }, i) => (_jsxs("th", { class: looks[i], scope: "col", title: type, children: [visible(name), type && _jsx("small", { children: type.replace(/<.*>/, "").toLowerCase() })] }))) }) }), _jsx("tbody", { children: rows.slice((page - 1) * PAGE_SIZE, page * PAGE_SIZE).map((row) => (_jsx("tr", { children: row.cells.map((cell, i) => (_jsx("td", { class: looks[i], children: _jsx(Cell, { text: cell, row: row }) }))) }, row.id))) })] }) }), _jsxs("footer", { children: [_jsx("p", { class: "progress", children: summaryOf(table, isRunning) }), _jsx(Pager, { of: { page, size: PAGE_SIZE, total: rows.length }, go: setPage })] })] }));
}
function Cell({ text, row }) {
    if (text === null)
        return _jsx(Badge, { children: row.isDeleted ? "deleted" : "null" });
    return _jsx("div", { children: row.isDeleted ? _jsx("del", { children: visible(text) }) : visible(text) });
}
function summaryOf({ kind, rows, count: received }, isRunning) {
    if (received === 0)
        return isRunning ? "Waiting for rows…" : "No rows";
    if (kind === "table")
        return `${plural(rows.length, "row")}, ${plural(received, "update")}`;
    const total = plural(received, "row") + (kind === "stream" ? ", newest first" : "");
    if (received === rows.length)
        return total;
    return `${total}; the ${kind === "stream" ? "last" : "first"} ${count(rows.length)} are shown`;
}
//# sourceMappingURL=results.js.map