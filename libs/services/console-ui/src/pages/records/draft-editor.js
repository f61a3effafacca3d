import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { useRef, useState } from "preact/hooks";
import { Problem } from "../../parts/basics";
import { Select } from "../../parts/forms";
import { read } from "../../state/api";
import { useRead, useSettled } from "../../state/hooks";
import { languages } from "../schemas/languages";
export const plainFormats = [
    ["text", "Text"],
    ["json", "JSON"],
    ["hex", "Hex"],
    ["null", "Null"],
];
const ROWS_MAX = 14;
const placeholders = {
    null: "null",
    text: "An empty text",
    json: "{ }",
    hex: "00 ff",
    schema: "JSON that fits the schema",
};
export function draftFrom({ id, text, message }, subject) {
    return { format: "schema", text, schemaId: id, subject, message };
}
/** A key or a value with its format. */
export function DraftEditor({ topic, part, draft, example: first, onChange }) {
    const title = part === "key" ? "Key" : "Value";
    const [subject, setSubject] = useState(`${topic}-${part}`);
    const [{ example, error }, setChosen] = useState({ example: first });
    const requests = useRef(0);
    // A user's own text survives the choice of another schema.
    const isUntouched = (text) => text === "" || text === example?.text;
    const dropSchema = () => {
        onChange(({ text }) => ({ format: "schema", text: isUntouched(text) ? "" : text }));
        return ++requests.current;
    };
    const choose = (wanted, { replacesText = false } = {}) => {
        const request = dropSchema();
        read("schema-example", wanted).then((found) => {
            if (request !== requests.current)
                return;
            setChosen({ example: found });
            onChange(({ text }) => ({ ...draftFrom(found, wanted.subject), ...(text && !replacesText && { text }) }));
        }, (error) => request === requests.current && setChosen({ error }));
    };
    const setFormat = (format) => {
        if (format === "schema")
            return choose({ subject });
        requests.current++;
        onChange(({ text }) => ({ format, text }));
    };
    const { format } = draft;
    const text = format === "null" ? "" : draft.text;
    const current = { subject, version: example?.version, message: example?.message };
    return (_jsxs("section", { class: "content", "aria-label": title, children: [_jsxs("header", { children: [_jsx("h3", { children: title }), _jsxs("span", { class: "muted", children: [format === "schema" && example && `${languages[example.type]} · `, format === "schema" && draft.schemaId !== undefined && `schema ${draft.schemaId}`] }), _jsx(Select, { label: `${title} format`, options: [...plainFormats, ["schema", "Schema"]], value: format, onChoose: setFormat })] }), format === "schema" && (_jsxs(_Fragment, { children: [_jsxs("div", { class: "entry", children: [_jsx(SubjectField, { label: `${title} subject`, subject: subject, onInput: setSubject, onChoose: (subject) => choose({ subject }) }), example && (_jsx(Select, { label: `${title} version`, value: String(example.version), options: example.versions.toReversed().map((each) => [String(each), `Version ${each}`]), onChoose: (version) => choose({ subject, version: Number(version) }) })), example && example.messages.length > 1 && (_jsx(Select, { label: `${title} message`, value: example.message, options: example.messages, onChoose: (message) => choose({ ...current, message }) })), _jsx("button", { type: "button", onClick: () => choose(current, { replacesText: true }), children: "Fill in example" })] }), _jsx(Problem, { error: error })] })), _jsx("textarea", { class: "mono", name: part, "aria-label": `${title} content`, rows: Math.min(ROWS_MAX, Math.max(part === "key" ? 1 : 5, text.split("\n").length)), placeholder: placeholders[format], spellcheck: false, value: text, onInput: ({ currentTarget: { value } }) => onChange((now) => (now.format === "null" ? { format: "text", text: value } : { ...now, text: value })) })] }));
}
function SubjectField({ label, subject, onInput, onChoose }) {
    const { data } = useRead("subjects", { q: useSettled(subject), size: 10 }, { refreshes: false });
    // The change event repeats Enter's choice when the field loses the focus.
    const chosen = useRef(subject);
    const choose = (typed) => typed !== chosen.current && onChoose((chosen.current = typed));
    const list = label.replace(" ", "-");
    return (_jsxs(_Fragment, { children: [_jsx("input", { "aria-label": label, placeholder: "Subject", list: list, value: subject, autocomplete: "off", required: true, onInput: ({ currentTarget }) => onInput(currentTarget.value), onChange: ({ currentTarget }) => choose(currentTarget.value), 
                // Enter would produce the record before the schema has loaded.
                onKeyDown: (event) => event.key === "Enter" && (event.preventDefault(), choose(subject)) }), _jsx("datalist", { id: list, children: data?.rows.map((row) => (_jsx("option", { value: row.subject }, row.subject))) })] }));
}
//# sourceMappingURL=draft-editor.js.map