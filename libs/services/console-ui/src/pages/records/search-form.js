import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { useState } from "preact/hooks";
import { Dialog, fieldsOf, Select } from "../../parts/forms";
import { setQuery } from "../../state/route";
import { time } from "../../text/units";
const starts = [
    ["newest", "Newest first"],
    ["oldest", "Oldest first"],
    ["offset", "From an offset"],
    ["time", "From a time"],
];
const examples = [
    ["shipTo.city = Linz", "A field of the value. A text with spaces needs quotes."],
    ["total >= 20 and gift != true", "Comparisons, joined by and, or, not and parentheses."],
    ["items.sku ~ tea", "Contains, ignoring case. Any item of a list may match."],
    ["items[0].note exists", "The field is present."],
    ["key = ada or key.id = 7", "The key, or one of its fields."],
    ["key = 0x0000002a", "The exact bytes."],
    ["value = null", "Tombstones."],
    ["header.source = web", "A header."],
    ["timestamp < 2030-01-31T12:00Z", "Also offset and partition."],
];
export function SearchForm({ query, onSearch }) {
    // A choice applies until the URL names another start.
    const [choice, setChoice] = useState({ instead: query.from, from: query.from ?? "newest" });
    const from = choice.instead === query.from ? choice.from : (query.from ?? "newest");
    const [showsHelp, setShowsHelp] = useState(false);
    const at = from === query.from ? query.at : undefined;
    const onSubmit = (event) => {
        event.preventDefault();
        const field = fieldsOf(event.currentTarget);
        setChoice({ instead: from, from });
        setQuery({
            q: field("q"),
            filter: field("filter"),
            partition: field("partition"),
            from,
            at: from === "time" ? new Date(field("at")).getTime() : field("at"),
        });
        onSearch();
    };
    return (_jsxs(_Fragment, { children: [_jsxs("form", { class: "toolbar", role: "search", onSubmit: onSubmit, children: [_jsx("input", { type: "search", name: "q", "aria-keyshortcuts": "/", "aria-label": "Search records", placeholder: "Search keys, values and headers", defaultValue: query.q, autocomplete: "off" }), _jsxs("div", { class: "with-help", children: [_jsx("input", { type: "search", name: "filter", class: "mono", "aria-keyshortcuts": "f", "aria-label": "Filter on fields", placeholder: "Filter: total > 20 and city = Linz", defaultValue: query.filter, autocomplete: "off", spellcheck: false }), _jsx("button", { type: "button", class: "quiet", "aria-label": "Filter syntax", onClick: () => setShowsHelp(true), children: "?" })] }), _jsx(Select, { label: "Start", options: starts, value: from, onChoose: (from) => setChoice({ instead: query.from, from }) }), from === "offset" && (_jsx("input", { type: "number", name: "at", min: 0, required: true, "aria-label": "Offset", placeholder: "Offset", defaultValue: at })), from === "time" && (_jsx("input", { type: "datetime-local", name: "at", required: true, "aria-label": "Time", defaultValue: at && time(Number(at)).slice(0, 16) })), _jsx("input", { type: "number", name: "partition", min: 0, "aria-label": "Partition", placeholder: "Partition", defaultValue: query.partition }), _jsx("button", { class: "primary", children: "Search" })] }), showsHelp && (_jsxs(Dialog, { look: "large", title: "Filters", onClose: () => setShowsHelp(false), children: [_jsx("p", { children: "A filter works on JSON, and on data with a schema. Numbers are compared with all their digits." }), _jsx("dl", { class: "pairs", children: examples.map(([filter, meaning]) => (_jsxs(_Fragment, { children: [_jsx("dt", { children: _jsx("code", { children: filter }) }), _jsx("dd", { children: meaning })] }))) })] }))] }));
}
//# sourceMappingURL=search-form.js.map