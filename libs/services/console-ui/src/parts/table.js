import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { useRead, useSettled } from "../state/hooks";
import { setQuery, useRoute } from "../state/route";
import { visible } from "../text/layout";
import { count } from "../text/units";
import { Await } from "./basics";
export function Table({ columns, rows, keyOf, sort }) {
    const head = ({ title, look, sort: by }) => (_jsx("th", { class: look, scope: "col", "aria-sort": by === undefined || by !== sort ? undefined : by === "name" ? "ascending" : "descending", children: by && sort ? _jsx("button", { onClick: () => setQuery({ sort: by, page: undefined }), children: title }) : title }));
    const cell = (row, column) => {
        const content = column.cell(row);
        return _jsx("td", { class: column.look, children: typeof content === "string" ? visible(content) : content });
    };
    return (_jsx("div", { class: "scroll", children: _jsxs("table", { children: [_jsx("thead", { children: _jsx("tr", { children: columns.map(head) }) }), _jsx("tbody", { children: rows.map((row, i) => (_jsx("tr", { onClick: followLink, children: columns.map((column) => cell(row, column)) }, keyOf?.(row) ?? i))) })] }) }));
}
/** A row acts as the link in its first cell, unless the user selects text. */
function followLink({ target, currentTarget }) {
    if (target.closest("a, button") !== null || getSelection()?.type === "Range")
        return;
    currentTarget.querySelector("td:first-child a")?.click();
}
export function Pager({ of: { page, size, total }, go, }) {
    if (total <= size)
        return null;
    return (_jsxs("footer", { class: "pager", children: [_jsxs("span", { children: [count((page - 1) * size + 1), "\u2013", count(Math.min(total, page * size)), " of ", count(total)] }), _jsx("button", { type: "button", "aria-keyshortcuts": "[", disabled: page === 1, onClick: () => go(page - 1), children: "Previous" }), _jsx("button", { type: "button", "aria-keyshortcuts": "]", disabled: page * size >= total, onClick: () => go(page + 1), children: "Next" })] }));
}
/** One page of a list that the server filters, sorts and cuts. Children are further controls. */
export function List({ name, params, empty, summary, notice, children, noun = name, ...table }) {
    const { q: typed = "", page, sort = table.sort } = useRoute().query;
    const q = useSettled(typed);
    const loaded = useRead(name, { ...params, q, page, sort });
    return (_jsxs("section", { class: "card", children: [_jsxs("div", { class: "toolbar", children: [_jsx("input", { type: "search", "aria-keyshortcuts": "/", "aria-label": `Filter ${noun}`, placeholder: `Filter ${noun}`, value: typed, onInput: ({ currentTarget }) => setQuery({ q: currentTarget.value, page: undefined }) }), children] }), loaded.data && notice?.(loaded.data), _jsx(Await, { loaded: { ...loaded, isBusy: loaded.isBusy || q !== typed }, children: (found) => found.total === 0 ? (_jsx("p", { class: "empty", children: q === "" ? empty : `No ${noun} contain “${q}”.` })) : (_jsxs(_Fragment, { children: [summary?.(found.rows), _jsx(Table, { ...table, rows: found.rows, sort: sort }), _jsx(Pager, { of: found, go: (page) => setQuery({ page }) })] })) })] }));
}
/** A checkbox that sets the page's parameter `internal`. */
export function InternalSwitch({ title, children }) {
    const isOn = useRoute().query.internal === "true";
    return (_jsxs("label", { class: "check", title: title, children: [_jsx("input", { type: "checkbox", checked: isOn, onChange: () => setQuery({ internal: !isOn || undefined, page: undefined }) }), children] }));
}
//# sourceMappingURL=table.js.map