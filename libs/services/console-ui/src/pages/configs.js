import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { printQuantity } from "@moldau/console-api";
import { useState } from "preact/hooks";
import { Await, Badge, Heading } from "../parts/basics";
import { ConfigField } from "../parts/config-field";
import { Change, Field, Select } from "../parts/forms";
import { List } from "../parts/table";
import { write } from "../state/api";
import { useRead } from "../state/hooks";
import { setQuery, useRoute } from "../state/route";
import { visible } from "../text/layout";
export function ConfigurationPage() {
    const { broker } = useRoute().query;
    const brokers = useRead("nodes", { q: "broker", size: 100 }, { refreshes: false });
    return (_jsxs(_Fragment, { children: [_jsx(Heading, { title: "Configuration", note: "Of the brokers. Topics and groups have theirs on their own pages.", children: _jsx(Change, { isMain: true, label: "Set for all brokers", action: "Save", submit: (field) => write("config", { type: "broker", name: "", key: field("key").trim(), value: field("value") }), children: _jsx(KeyAndValue, {}) }) }), _jsx(Await, { loaded: brokers, children: ({ rows }) => {
                    const ids = rows.filter(({ state }) => state === "up").map(({ nodeId }) => String(nodeId));
                    const chosen = broker ?? ids[0] ?? "all";
                    return (_jsx(Configs, { type: "broker", name: chosen === "all" ? "" : chosen, children: _jsx(Select, { label: "Broker", value: chosen, options: [...ids.map((id) => [id, `Broker ${id}`]), ["all", "All brokers"]], onChoose: (broker) => setQuery({ broker, page: undefined }) }) }, chosen));
                } })] }));
}
function KeyAndValue() {
    const keys = useRead("config-keys", { type: "broker" }, { refreshes: false }).data ?? [];
    const [typed, setTyped] = useState("");
    const known = keys.find(({ key }) => key === typed.trim());
    return (_jsxs(_Fragment, { children: [_jsx(Field, { label: "Key", name: "key", list: "keys", placeholder: "log.retention.ms", onInput: ({ currentTarget }) => setTyped(currentTarget.value), required: true }), _jsx("datalist", { id: "keys", children: keys.map(({ key }) => (_jsx("option", { value: key }, key))) }), known ? (_jsx(ConfigField, { of: known, label: "Value", name: "value" }, known.key)) : (_jsx(Field, { label: "Value", name: "value" }))] }));
}
export function Configs({ children, ...resource }) {
    const set = (key, value) => write("config", { ...resource, key, value });
    const owner = resource.name === "" ? "all brokers" : `${resource.type} ${resource.name}`;
    const actions = (row) => (_jsxs(_Fragment, { children: [row.isOwn && (_jsx(Change, { isDangerous: true, label: "Unset", title: `Unset ${row.key}`, submit: () => set(row.key, null), children: _jsxs("p", { children: ["The default will apply to ", owner, " again."] }) })), _jsx(Change, { label: "Edit", title: `Configure ${owner}`, action: "Save", submit: (field) => set(row.key, field("value")), children: _jsx(ConfigField, { of: row, name: "value", initial: row.value ?? "" }) })] }));
    const columns = [
        {
            title: "Key",
            look: "long half",
            cell: ({ key, documentation }) => (_jsxs(_Fragment, { children: [_jsx("span", { class: "mono", children: key.split(/(?<=\.)/).map((word) => [word, _jsx("wbr", {})]) }), _jsx("small", { class: "minor", children: documentation })] })),
        },
        { title: "Value", look: "long", cell: valueOf },
        {
            title: "Source",
            look: "minor",
            cell: ({ source, isOwn }) => source === "default" ? (_jsx("span", { class: "muted", children: "default" })) : (_jsx(Badge, { tone: isOwn ? "accent" : undefined, children: source })),
        },
        { title: "", look: "actions", cell: (row) => !row.isReadOnly && actions(row) },
    ];
    return (_jsx(List, { name: "configs", noun: "keys", params: resource, columns: columns, keyOf: ({ key }) => key, empty: `Nothing is set for ${owner}.`, children: children }));
}
function valueOf({ value, isSecret, ...measure }) {
    if (isSecret || !value)
        return _jsx("span", { class: "muted", children: isSecret ? "secret" : "none" });
    return (_jsxs(_Fragment, { children: [_jsx("span", { class: "mono", children: visible(value) }), _jsx("small", { children: printQuantity(value, measure) })] }));
}
//# sourceMappingURL=configs.js.map