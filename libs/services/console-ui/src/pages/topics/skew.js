import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { Await, Badge, Link, Meter } from "../../parts/basics";
import { List, Table } from "../../parts/table";
import { useRead } from "../../state/hooks";
import { setQuery, useRoute } from "../../state/route";
import { count, percent, UNKNOWN } from "../../text/units";
import { Preview } from "../records/records";
const HOUR_MS = 3_600_000;
const periods = { "5 minutes": HOUR_MS / 12, hour: HOUR_MS, day: 24 * HOUR_MS, week: 168 * HOUR_MS };
const keyColumns = [
    { title: "Key", look: "long", cell: ({ key }) => _jsx(Preview, { shown: key, marked: undefined }) },
    { title: "Records", cell: ({ share }) => _jsx(Meter, { share: share }) },
    { title: "Bytes", look: "number", cell: ({ byteShare }) => percent(byteShare) },
];
function HotKeys(query) {
    return (_jsxs("section", { class: "card", children: [_jsx("header", { children: _jsxs("h2", { children: ["Keys of partition ", query.partition] }) }), _jsx(Await, { loaded: useRead("hot-keys", query, { refreshes: false }), children: ({ sampled, keys, summary }) => (_jsxs(_Fragment, { children: [_jsxs("p", { class: "notice", children: [summary, " Records in the sample: ", count(sampled), "."] }), keys.length > 0 && _jsx(Table, { columns: keyColumns, rows: keys })] })) })] }));
}
export function Skew({ topic, whyNoRead }) {
    const { period, keys } = useRoute().query;
    const periodMs = Object.values(periods).find((ms) => String(ms) === period) ?? HOUR_MS;
    const showKeys = (partition) => {
        setQuery({ keys: String(partition) });
        scrollTo(0, 0);
    };
    const columns = [
        {
            title: "Partition",
            cell: ({ partition, isHot }) => (_jsxs(_Fragment, { children: [partition, " ", isHot && _jsx(Badge, { tone: "warn", children: "hot" })] })),
        },
        { title: "Leader", look: "minor", cell: ({ leader }) => _jsx(Link, { to: ["nodes", leader] }) },
        { title: "Share", cell: ({ share }) => _jsx(Meter, { share: share }) },
        { title: "Records", look: "number minor", cell: ({ records }) => count(records) },
        { title: "To median", look: "number minor", cell: ({ ratio }) => ratio?.toFixed(1) ?? UNKNOWN },
        {
            title: "Keys",
            look: "number",
            cell: ({ partition, records }) => (_jsx("button", { disabled: records === 0 || whyNoRead !== undefined, title: whyNoRead, onClick: () => showKeys(partition), children: "Find keys" })),
        },
    ];
    return (_jsxs("div", { class: "await", children: [keys !== undefined && _jsx(HotKeys, { topic: topic, periodMs: periodMs, partition: Number(keys) }, keys), _jsx(List, { name: "skew", noun: "partitions", params: { topic, periodMs }, columns: columns, keyOf: ({ partition }) => partition, notice: ({ summary }) => _jsx("p", { class: "notice", children: summary }), empty: "No partition has a leader.", children: _jsx("select", { "aria-label": "Period", value: periodMs, onChange: ({ currentTarget }) => setQuery({ period: currentTarget.value }), children: Object.entries(periods).map(([name, ms]) => (_jsxs("option", { value: ms, children: ["Last ", name] }, name))) }) })] }));
}
//# sourceMappingURL=skew.js.map