import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { useState } from "preact/hooks";
import { announce } from "../../parts/announcements";
import { Await } from "../../parts/basics";
import { ConfigField } from "../../parts/config-field";
import { Change, Field, Select } from "../../parts/forms";
import { write } from "../../state/api";
import { useRead } from "../../state/hooks";
import { href } from "../../state/route";
import { visible } from "../../text/layout";
import { count, plural } from "../../text/units";
const CONFIG = "config:";
const usualKeys = { "cleanup.policy": "Cleanup policy", "retention.ms": "Retention" };
/** Why the ACLs deny an operation on the topic; undefined if they allow it. */
export function denialOf({ operations }, operation) {
    return operations.includes(operation.toLowerCase())
        ? undefined
        : `This needs the ${operation} permission on the topic.`;
}
export function CreateTopic() {
    const create = async (field, form) => {
        const topic = field("topic").trim();
        const numberOf = (name) => (field(name) === "" ? undefined : Number(field(name)));
        const configs = [...form.keys()]
            .filter((name) => name.startsWith(CONFIG) && field(name) !== "")
            .map((name) => ({ key: name.slice(CONFIG.length), value: field(name) }));
        await write("create-topic", { topic, partitions: numberOf("partitions"), replicas: numberOf("replicas"), configs });
        location.hash = href(["topics", topic]);
        announce(`Created topic ${topic}.`);
    };
    return (_jsxs(Change, { isMain: true, label: "Create topic", action: "Create", shortcut: "n", submit: create, children: [_jsx(Field, { label: "Name", name: "topic", hint: "Letters, digits, dots, underscores and hyphens.", required: true }), _jsxs("div", { class: "fields", children: [_jsx(Field, { label: "Partitions", name: "partitions", type: "number", min: 1, placeholder: "default" }), _jsx(Field, { label: "Replicas", name: "replicas", type: "number", min: 1, placeholder: "default" })] }), _jsx(NewConfigs, {})] }));
}
function NewConfigs() {
    const loaded = useRead("config-keys", { type: "topic" }, { refreshes: false });
    const [shown, setShown] = useState(Object.keys(usualKeys));
    const fieldOf = (key) => (_jsx(ConfigField, { of: key, name: CONFIG + key.key, label: usualKeys[key.key], isOptional: true }, key.key));
    return (_jsx(Await, { loaded: loaded, children: (keys) => (_jsxs(_Fragment, { children: [shown.map((name) => fieldOf(keys.find(({ key }) => key === name))), _jsx(AddKey, { names: keys.map(({ key }) => key).filter((key) => !shown.includes(key)), onAdd: (name) => setShown([...shown, name]) })] })) }));
}
/** The button is separate, because the arrow keys change a closed list's value at each step. */
function AddKey({ names, onAdd }) {
    const [chosen, setChosen] = useState("");
    const isValid = names.includes(chosen);
    return (_jsxs("div", { class: "entry", children: [_jsx(Select, { label: "Another key", options: [["", "Another configuration key"], ...names], value: isValid ? chosen : "", onChoose: setChosen }), _jsx("button", { type: "button", onClick: () => isValid && onAdd(chosen), children: "Add" })] }));
}
export function TopicChanges({ topic: found }) {
    const { name: topic, partitions, records, policy } = found;
    const isOnlyCompacted = policy !== null && !policy.cleanup.includes("delete");
    const loss = (records ?? 0) > 1 ? `all ${count(records)} records` : "all records";
    return (_jsxs(_Fragment, { children: [_jsxs(Change, { isOnPage: true, label: "Add partitions", title: `Add partitions to ${topic}`, denial: denialOf(found, "Alter"), submit: async (field) => {
                    await write("add-partitions", { topic, count: Number(field("count")) });
                    announce(`${topic} has ${field("count")} partitions.`);
                }, children: [_jsx(Field, { label: "Partitions in total", name: "count", type: "number", min: partitions + 1, defaultValue: String(partitions + 1), hint: `The topic has ${plural(partitions, "partition")}.`, required: true }), _jsx("p", { class: "notice warn", children: "Partitions cannot be removed again. New records of a key may go to another partition than its earlier records, so consumers may see them out of order." })] }), _jsxs(Change, { isOnPage: true, isDangerous: true, label: "Empty", title: `Empty ${topic}`, action: "Delete all records", denial: denialOf(found, "Delete") ??
                    (isOnlyCompacted ? "Only a topic whose cleanup.policy includes delete can be emptied." : undefined), submit: () => write("empty-topic", { topic }).then(() => announce(`Emptied ${topic}.`)), children: [_jsxs("p", { children: ["This deletes ", _jsx("strong", { children: loss }), " permanently. The topic keeps its configuration, and offsets continue where they are."] }), _jsx(Confirmation, { topic: topic })] }), _jsxs(Change, { isOnPage: true, isDangerous: true, label: "Delete", title: `Delete ${topic}`, action: "Delete topic", denial: denialOf(found, "Delete"), submit: async () => {
                    await write("delete-topic", { topic });
                    location.replace(href(["topics"]));
                    announce(`Deleted topic ${topic}.`);
                }, children: [_jsxs("p", { children: ["This deletes the topic permanently, with ", _jsx("strong", { children: loss }), " and its consumers' offsets."] }), _jsx(Confirmation, { topic: topic })] })] }));
}
/** Names the groups that would be affected, and requires the topic's name. */
function Confirmation({ topic }) {
    const { data } = useRead("consumers", { topic, size: 5 }, { refreshes: false });
    return (_jsxs(_Fragment, { children: [topic.startsWith("_") && (_jsx("p", { class: "notice bad", children: "This is an internal topic. The cluster or one of its services may stop working." })), _jsx(Field, { label: `Type ${topic} to confirm`, name: "confirmation", onInput: ({ currentTarget: input }) => input.setCustomValidity(input.value === topic ? "" : "This is not the topic's name."), required: true }), data !== undefined && data.total > 0 && (_jsxs("p", { class: "notice warn", children: ["It is read by ", plural(data.total, "group"), ": ", visible(data.rows.map(({ id }) => id).join(", ")), data.total > data.rows.length && ", …"] }))] }));
}
//# sourceMappingURL=topic-changes.js.map