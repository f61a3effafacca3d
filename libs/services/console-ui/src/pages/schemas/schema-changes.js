import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { compatibilityLevels } from "@moldau/console-api";
import { useContext, useLayoutEffect, useRef, useState } from "preact/hooks";
import { announce } from "../../parts/announcements";
import { Change, Choice, closeDialog, Dialog, Field, Form, READ_ONLY } from "../../parts/forms";
import { lookUp, write } from "../../state/api";
import { AllowsWrites, useRead } from "../../state/hooks";
import { href } from "../../state/route";
import { Diff, Reasons } from "./comparison";
import { indented, languages } from "./languages";
const templates = {
    AVRO: indented({ type: "AVRO", text: '{"type":"record","name":"Order","fields":[{"name":"id","type":"long"}]}' }),
    JSON: indented({
        type: "JSON",
        text: '{"type":"object","properties":{"id":{"type":"integer"}},"additionalProperties":false}',
    }),
    PROTOBUF: 'syntax = "proto3";\n\nmessage Order {\n  int64 id = 1;\n}\n',
};
const meanings = {
    BACKWARD: "A new version can read the records of the previous version.",
    BACKWARD_TRANSITIVE: "A new version can read the records of all earlier versions.",
    FORWARD: "The previous version can read the records of a new version.",
    FORWARD_TRANSITIVE: "All earlier versions can read the records of a new version.",
    FULL: "Both backward and forward, with the previous version.",
    FULL_TRANSITIVE: "Both backward and forward, with all earlier versions.",
    NONE: "Any valid schema is accepted.",
};
export const levelName = (level) => level.toLowerCase().replace("_", ", ");
/** The check changes nothing, so a read-only console has it too. `from` is the version that the new one starts from. */
export function RegisterSchema({ subject, from }) {
    const [isOpen, setOpen] = useState(false);
    const title = subject === undefined ? "Register a schema" : `New version of ${subject}`;
    const start = from
        ? { type: from.type, text: indented(from), references: from.references }
        : { type: "AVRO", text: templates.AVRO, references: [] };
    return (_jsxs(_Fragment, { children: [_jsx("button", { class: "primary", "aria-keyshortcuts": "n", onClick: () => setOpen(true), children: subject === undefined ? "Register schema" : "New version" }), isOpen && (_jsx(Dialog, { look: "large", title: title, onClose: () => setOpen(false), children: _jsx(SchemaForm, { start: { subject: subject ?? "", ...start } }) }))] }));
}
function SchemaForm({ start }) {
    const [schema, setSchema] = useState(start);
    // A result is shown only beside the text that was checked.
    const [checked, setChecked] = useState(undefined);
    const change = (changes) => setSchema({ ...schema, ...changes });
    const { subject, type, text, references } = schema;
    return (_jsxs(_Fragment, { children: [_jsxs(Form, { action: "Check compatibility", submit: async () => setChecked({ schema, check: await lookUp("check-schema", schema) }), children: [_jsxs("div", { class: "fields", children: [_jsx(Field, { label: "Subject", name: "subject", placeholder: "orders-value", value: subject, disabled: start.subject !== "", onInput: ({ currentTarget }) => change({ subject: currentTarget.value }), required: true }), _jsx(Choice, { label: "Language", options: Object.entries(languages), value: type, onChoose: (chosen) => change({ type: chosen, text: text === templates[type] ? templates[chosen] : text }) })] }), _jsx("textarea", { class: "mono", "aria-label": "Schema", rows: 14, spellcheck: false, required: true, value: text, onInput: ({ currentTarget }) => change({ text: currentTarget.value }) }), _jsx(References, { of: references, onChange: (references) => change({ references }) })] }), checked?.schema === schema && _jsx(Outcome, { ...checked })] }));
}
function References({ of, onChange }) {
    return (_jsxs("section", { class: "content", "aria-label": "References", children: [_jsxs("header", { children: [_jsx("h3", { children: "References" }), _jsx("button", { type: "button", class: "quiet", onClick: () => onChange([...of, { name: "", subject: "", version: 1 }]), children: "Add reference" })] }), of.map((reference, i) => {
                const set = (changes) => onChange(of.with(i, { ...reference, ...changes }));
                return (_jsxs("div", { class: "entry", children: [["name", "subject"].map((field) => (_jsx("input", { "aria-label": `Reference ${field}`, placeholder: field === "name" ? "Type name, import or $ref" : "Subject", value: reference[field], required: true, onInput: ({ currentTarget }) => set({ [field]: currentTarget.value }) }))), _jsx("input", { type: "number", "aria-label": "Reference version", value: reference.version || "", required: true, onInput: ({ currentTarget }) => set({ version: Number(currentTarget.value) }) }), _jsx("button", { type: "button", class: "quiet", "aria-label": "Remove reference", onClick: () => onChange(of.toSpliced(i, 1)), children: "\u2715" })] }));
            })] }));
}
function Outcome({ schema, check: { problems, existing, comparison } }) {
    const allowsWrites = useContext(AllowsWrites);
    const outcome = useRef(null);
    useLayoutEffect(() => void outcome.current.scrollIntoView({ block: "nearest" }), []);
    const register = async () => {
        const { version } = await write("register-schema", schema);
        closeDialog();
        location.hash = href(["schemas", schema.subject]);
        announce(`Registered version ${version} of ${schema.subject}.`);
    };
    const isAcceptable = problems.length === 0 && existing === null;
    return (_jsxs("div", { ref: outcome, class: "form", children: [_jsxs("div", { role: "status", class: `notice ${isAcceptable ? "good" : existing === null ? "bad" : ""}`, children: [existing !== null
                        ? `This schema is already registered as version ${existing}.`
                        : !isAcceptable
                            ? "The registry would reject this schema."
                            : comparison
                                ? "The schema is compatible."
                                : "The schema is valid, and will be the subject's first version.", existing === null && _jsx(Reasons, { of: problems })] }), comparison && existing === null && (_jsxs("section", { class: "content", children: [_jsxs("h3", { children: ["Changes since version ", comparison.before.version] }), _jsx(Diff, { of: comparison })] })), isAcceptable &&
                (allowsWrites ? _jsx(Form, { action: "Register", submit: register }) : _jsx("p", { class: "notice", children: READ_ONLY }))] }));
}
/** Without a subject, it sets the registry's default. */
export function SetCompatibility({ subject }) {
    const { data } = useRead("compatibility", { subject }, { refreshes: false });
    if (data === undefined)
        return null;
    const current = data.isOwn ? data.level : "";
    const save = async (level) => {
        await write("set-compatibility", { subject, level: level || null });
        announce(`The compatibility level is ${level ? levelName(level) : "the default"}.`);
    };
    return (_jsx(Change, { isOnPage: true, label: subject === undefined ? "Default compatibility" : "Compatibility", title: subject === undefined ? "Default compatibility level" : `Compatibility level of ${subject}`, action: "Save", submit: (field) => save(field("level")), children: _jsx("fieldset", { class: "options", "aria-label": "Level", children: [...(subject === undefined ? [] : [""]), ...compatibilityLevels].map((level) => (_jsxs("label", { children: [_jsx("input", { type: "radio", name: "level", value: level, defaultChecked: level === current }), _jsxs("span", { children: [level === "" ? "default" : levelName(level), _jsx("small", { children: level === "" ? "The level of the registry applies." : meanings[level] })] })] }, level))) }) }));
}
//# sourceMappingURL=schema-changes.js.map