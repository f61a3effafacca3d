import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { Heading, Tabs } from "../../parts/basics";
import { Queries } from "./queries";
import { Workbench } from "./workbench";
export function SqlPage({ tab }) {
    return (_jsxs(_Fragment, { children: [_jsx(Heading, { title: "SQL", note: "Query any topic, and keep streams and tables up to date with persistent queries." }), _jsx(Tabs, { base: ["sql"], current: tab, of: { Editor: _jsx(Workbench, {}), Queries: _jsx(Queries, {}) } })] }));
}
//# sourceMappingURL=sql-page.js.map