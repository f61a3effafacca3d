import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { parseQuantity, printQuantity } from "@moldau/console-api";
import { Heading } from "../parts/basics";
import { Change, Choice, Field } from "../parts/forms";
import { List } from "../parts/table";
import { ApiError, write } from "../state/api";
import { count } from "../text/units";
const BYTES = { unit: "bytes", unlimited: null };
function exactRate(value) {
    return `${printQuantity(String(value), BYTES) ?? `${value} B`}/s`;
}
/** Accepts a limit as the table shows it. */
async function save(quota, typed) {
    const text = typed.trim().replace(/\s*(\/s|%)$/, "");
    const isPlain = !quota.key.endsWith("byte_rate") || Number.isFinite(Number(text));
    const parsed = isPlain ? { value: text } : parseQuantity(text, BYTES);
    if ("problem" in parsed)
        throw new ApiError(400, parsed.problem);
    const value = Number(parsed.value);
    if (text === "" || !Number.isFinite(value))
        throw new ApiError(400, `the limit "${typed}" is not a number`);
    await write("quota", { ...quota, value });
}
const kinds = {
    producer_byte_rate: { title: "Produce", unit: "bytes per second", format: exactRate },
    consumer_byte_rate: { title: "Fetch", unit: "bytes per second", format: exactRate },
    request_percentage: { title: "Request time", unit: "% of a thread", format: (value) => `${value} %` },
    controller_mutation_rate: {
        title: "Partitions created or deleted",
        unit: "per second",
        format: (value) => `${value}/s`,
    },
    connection_creation_rate: { title: "New connections", unit: "per second", format: (value) => `${value}/s` },
};
const parts = [
    ["user", "user"],
    ["clientId", "client"],
    ["ip", "address"],
];
function nameOf({ entity }) {
    return parts
        .flatMap(([part, noun]) => entity[part] === undefined ? [] : entity[part] === null ? `each ${noun}, by default` : `${noun} ${entity[part]}`)
        .join(" with ");
}
function entityOf(field) {
    return Object.fromEntries(parts.map(([part]) => [part, field(part) === "*" ? null : field(part) || undefined]));
}
const columns = [
    { title: "Applies to", look: "long", cell: nameOf },
    {
        title: "Quota",
        look: "long",
        cell: ({ key }) => (_jsxs(_Fragment, { children: [kinds[key]?.title, _jsx("small", { class: "minor", children: key })] })),
    },
    { title: "Limit", look: "number", cell: ({ key, value }) => (kinds[key]?.format ?? count)(value) },
    {
        title: "",
        look: "actions",
        cell: (row) => (_jsxs(_Fragment, { children: [_jsx(Change, { label: "Edit", title: `Quota of ${nameOf(row)}`, action: "Save", submit: (field) => save(row, field("value")), children: _jsx(Field, { label: row.key, hint: kinds[row.key]?.unit, name: "value", defaultValue: (kinds[row.key]?.format ?? String)(row.value), required: true }) }), _jsx(Change, { isDangerous: true, label: "Remove", title: "Remove quota", submit: () => write("quota", { ...row, value: null }), children: _jsxs("p", { children: [_jsx("code", { children: row.key }), " of ", nameOf(row), " will be removed."] }) })] })),
    },
];
export function QuotasPage() {
    return (_jsxs(_Fragment, { children: [_jsx(Heading, { title: "Quotas", note: "A client that exceeds its quota is throttled, not rejected.", children: _jsxs(Change, { isMain: true, label: "Add quota", action: "Save", submit: (field) => save({ entity: entityOf(field), key: field("key") }, field("value")), children: [_jsxs("p", { class: "muted", children: ["For a user, a client id or both; for new connections, an address. ", _jsx("code", { children: "*" }), " sets the default."] }), _jsxs("div", { class: "fields", children: [_jsx(Field, { label: "User", name: "user" }), _jsx(Field, { label: "Client id", name: "clientId" })] }), _jsx(Field, { label: "Address", name: "ip" }), _jsx(Choice, { label: "Quota", name: "key", options: Object.entries(kinds).map(([key, { title, unit }]) => [key, `${title}, ${unit}`]) }), _jsx(Field, { label: "Limit", name: "value", hint: "A number, or a rate like 5 MB/s.", required: true })] }) }), _jsx(List, { name: "quotas", params: {}, columns: columns, keyOf: ({ entity, key }) => JSON.stringify([entity, key]), empty: "No quotas: clients are not limited." })] }));
}
//# sourceMappingURL=quotas.js.map