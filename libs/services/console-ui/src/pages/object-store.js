import { jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { Table } from "../parts/table";
import { useRead } from "../state/hooks";
import { bytes, count, perSecond, plural, seconds } from "../text/units";
const columns = [
    { title: "Request", cell: ({ operation }) => operation },
    { title: "Rate", look: "number", cell: (row) => perSecond(row.perSecond) },
    { title: "Since the brokers started", look: "number minor", cell: ({ total }) => count(total) },
    {
        title: "Failed",
        look: "number",
        cell: ({ failed }) => _jsx("span", { class: failed > 0 ? "late" : "muted", children: count(failed) }),
    },
];
/** How long the oldest closed segment has waited for its upload, and the size of all that wait. */
export function uploadLag({ lagBytes, lagSeconds }) {
    return lagBytes === 0 ? "none" : `${seconds(lagSeconds)}, ${bytes(lagBytes)}`;
}
/** Nothing is shown for a cluster without tiered storage. */
export function ObjectStore() {
    const { data } = useRead("object-store", {});
    if (!data)
        return null;
    return (_jsxs("section", { class: "card", "aria-label": "Object store", children: [_jsxs("header", { children: [_jsx("h2", { children: "Object store" }), _jsxs("span", { class: "muted", children: [bytes(data.sizeBytes), " stored \u00B7 upload lag ", uploadLag(data), " \u00B7 ", bytes(data.cacheBytes), " cached"] })] }), data.failingPartitions > 0 && (_jsxs("p", { class: "notice bad", children: ["The store is failing for ", plural(data.failingPartitions, "partition"), "."] })), _jsx(Table, { columns: columns, rows: data.requests })] }));
}
//# sourceMappingURL=object-store.js.map