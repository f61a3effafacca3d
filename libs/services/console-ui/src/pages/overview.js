import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { Await, Heading } from "../parts/basics";
import { LoadCharts } from "../parts/load-charts";
import { Table } from "../parts/table";
import { useRead } from "../state/hooks";
import { href } from "../state/route";
import { count } from "../text/units";
import { groupList } from "./groups";
import { HealthBanner } from "./health";
import { nodeList } from "./nodes";
import { ObjectStore } from "./object-store";
import { topicList } from "./topics/topics";
export function OverviewPage() {
    return (_jsxs(_Fragment, { children: [_jsx(Heading, { title: "Overview" }), _jsx(HealthBanner, {}), _jsx(LoadCharts, {}), _jsxs("div", { class: "halves", children: [_jsx(Top, { title: "Busiest topics", ...topicList, only: ["Topic", "Size", "In", "Out"] }), _jsx(Top, { title: "Groups furthest behind", ...groupList, only: ["Group", "State", "Lag", "Behind by"] })] }), _jsx(Top, { title: "Nodes", ...nodeList, size: 10 }), _jsx(ObjectStore, {})] }));
}
/** The first rows of a list, with `only` some of its columns. */
function Top({ title, name, params, columns, keyOf, empty, only, size = 5, }) {
    const loaded = useRead(name, { ...params, size });
    if (loaded.error?.status === 403)
        return null;
    return (_jsxs("section", { class: "card", children: [_jsxs("header", { children: [_jsx("h2", { children: title }), Boolean(loaded.data?.total) && _jsxs("a", { href: href([name]), children: ["All ", count(loaded.data?.total), " \u203A"] })] }), _jsx(Await, { loaded: loaded, children: ({ rows }) => rows.length === 0 ? (_jsx("p", { class: "empty", children: empty })) : (_jsx(Table, { columns: columns.filter((each) => only?.includes(each.title) ?? true), rows: rows, keyOf: keyOf })) })] }));
}
//# sourceMappingURL=overview.js.map