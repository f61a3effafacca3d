import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { useContext } from "preact/hooks";
import { Await, Heading, Link, RunState } from "../../parts/basics";
import { List } from "../../parts/table";
import { useRead, RunRights } from "../../state/hooks";
import { href, useRoute } from "../../state/route";
import { visible } from "../../text/layout";
import { perSecond } from "../../text/units";
import { ConnectorPage } from "./connector";
import { ConnectorForm } from "./form";
import { lagOf, RunButton, shortName } from "./parts";
/** A new connector has no path of its own, because any word could be the name of a connector. */
export function ConnectorsSection({ name, tab }) {
    const { step, class: className } = useRoute().query;
    if (name)
        return tab === "edit" ? _jsx(EditPage, { name: name }) : _jsx(ConnectorPage, { name: name, tab: tab });
    if (className)
        return _jsx(NewPage, { className: className }, className);
    return step === "new" ? _jsx(PluginsPage, {}) : _jsx(ConnectorsPage, {});
}
const columns = [
    {
        title: "Connector",
        look: "long",
        cell: ({ name, cause }) => (_jsxs(_Fragment, { children: [_jsx(Link, { to: ["connectors", name] }), cause && _jsx("small", { class: "cause", children: visible(cause) })] })),
    },
    { title: "State", cell: ({ state }) => _jsx(RunState, { of: state }) },
    { title: "Plug-in", look: "minor", cell: ({ className }) => shortName(className) },
    { title: "Type", look: "minor", cell: ({ type }) => type },
    { title: "Tasks running", look: "number minor", cell: (row) => `${row.runningTaskCount} of ${row.taskCount}` },
    { title: "Throughput", look: "number minor", cell: ({ recordsPerSecond }) => perSecond(recordsPerSecond) },
    { title: "Behind by", look: "number", cell: lagOf },
];
function ConnectorsPage() {
    return (_jsxs(_Fragment, { children: [_jsx(Heading, { title: "Connectors", note: "Sources copy data from other systems into topics, and sinks copy it out.", children: _jsx(RunButton, { isMain: true, onClick: () => (location.hash = href(["connectors"], { step: "new" })), children: "New connector" }) }), _jsx(List, { name: "connectors", params: {}, columns: columns, keyOf: ({ name }) => name, empty: "No connectors yet." })] }));
}
function PluginsPage() {
    const loaded = useRead("connector-plugins", {}, { refreshes: false });
    return (_jsxs(_Fragment, { children: [_jsx(Heading, { above: "Connectors", title: "New connector", note: "Choose a plug-in." }), _jsx(Await, { loaded: loaded, children: (plugins) => Object.entries({ source: "Sources", sink: "Sinks" }).map(([wanted, title]) => (_jsxs("section", { class: "plugins", "aria-label": title, children: [_jsx("h2", { children: title }), plugins
                            .filter(({ type }) => type === wanted)
                            .map(({ className }) => (_jsxs("a", { class: "tile", href: href(["connectors"], { class: className }), children: [_jsx("strong", { children: visible(shortName(className)) }), _jsx("small", { children: visible(className.replace(/\.?[^.]*$/, "")) })] })))] }))) })] }));
}
function NewPage({ className }) {
    return (_jsxs(_Fragment, { children: [_jsx(Heading, { above: "Connectors", title: `New ${shortName(className)} connector`, note: "An empty field keeps the default." }), _jsx(FormFor, { config: { "connector.class": className }, isNew: true })] }));
}
function EditPage({ name }) {
    const loaded = useRead("connector", { name }, { refreshes: false });
    return (_jsxs(_Fragment, { children: [_jsx(Heading, { above: "Connectors", title: `Edit ${name}`, note: "A secret that is shown as [hidden] keeps its stored value." }), _jsx(Await, { loaded: loaded, children: ({ config }) => _jsx(FormFor, { config: config, isNew: false }) })] }));
}
function FormFor({ config, isNew }) {
    const { whyCannotRun } = useContext(RunRights);
    const loaded = useRead("connector-keys", { className: config["connector.class"] ?? "" }, { refreshes: false });
    if (whyCannotRun !== null)
        return _jsxs("p", { class: "notice", children: [whyCannotRun, "."] });
    return _jsx(Await, { loaded: loaded, children: (keys) => _jsx(ConnectorForm, { initial: config, definitions: keys, isNew: isNew }) });
}
//# sourceMappingURL=connectors.js.map