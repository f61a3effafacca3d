import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { Await, Badge, Facts, Heading, Json, Link, Tabs } from "../../parts/basics";
import { Select } from "../../parts/forms";
import { List } from "../../parts/table";
import { useRead } from "../../state/hooks";
import { href, setQuery, useRoute } from "../../state/route";
import { visible } from "../../text/layout";
import { UNKNOWN } from "../../text/units";
import { CompareVersions } from "./comparison";
import { languages } from "./languages";
import { levelName, RegisterSchema, SetCompatibility } from "./schema-changes";
const columns = [
    { title: "Subject", look: "long", cell: ({ subject }) => _jsx(Link, { to: ["schemas", subject] }) },
    { title: "Language", cell: ({ latest }) => latest && _jsx(Badge, { children: languages[latest.type] ?? latest.type }) },
    { title: "Version", look: "number", cell: ({ latest }) => latest?.version ?? UNKNOWN },
    { title: "Schema id", look: "number minor", cell: ({ latest }) => latest?.id ?? UNKNOWN },
];
export function SchemasPage() {
    return (_jsxs(_Fragment, { children: [_jsx(Heading, { title: "Schemas", note: "The subjects of the schema registry, each with its latest version.", children: _jsxs("div", { class: "buttons", children: [_jsx(SetCompatibility, {}), _jsx(RegisterSchema, {})] }) }), _jsx(List, { name: "subjects", params: {}, columns: columns, keyOf: ({ subject }) => subject, empty: "No schemas yet. Register one here, or let a producer register its own." })] }));
}
export function SchemaPage({ subject, tab }) {
    const loaded = useRead("schema", { subject, version: Number(useRoute().query.version) || undefined }, { refreshes: false });
    return (_jsxs(_Fragment, { children: [_jsx(Heading, { above: "Schemas", title: subject, children: loaded.data && (_jsxs("div", { class: "buttons", children: [_jsx(SetCompatibility, { subject: subject }), _jsx(RegisterSchema, { subject: subject, from: loaded.data })] })) }), _jsx(Await, { loaded: loaded, children: (schema) => (_jsxs(_Fragment, { children: [_jsx(Facts, { of: {
                                Language: languages[schema.type] ?? schema.type,
                                Version: schema.version,
                                "Schema id": schema.id,
                                Compatibility: schema.compatibility === null ? UNKNOWN : levelName(schema.compatibility),
                            } }), _jsx(Tabs, { base: ["schemas", subject], current: tab, of: {
                                Schema: _jsx(SchemaText, { ...schema }),
                                Compare: _jsx(CompareVersions, { subject: subject, versions: schema.versions }),
                            } })] })) })] }));
}
function SchemaText({ type, text, references, version, versions }) {
    return (_jsxs("section", { class: "card", children: [_jsxs("div", { class: "toolbar", children: [_jsx(Select, { label: "Version", value: String(version), options: versions.toReversed().map((each) => [String(each), `Version ${each}`]), onChoose: (version) => setQuery({ version }) }), references.map(({ name, subject, version }) => (_jsxs("p", { children: ["Refers to ", _jsx("code", { children: visible(name) }), ":", " ", _jsxs("a", { href: href(["schemas", subject], { version }), children: [visible(subject), ", version ", version] })] })))] }), type === "PROTOBUF" ? _jsx("pre", { children: visible(text) }) : _jsx(Json, { text: text })] }));
}
//# sourceMappingURL=schemas.js.map