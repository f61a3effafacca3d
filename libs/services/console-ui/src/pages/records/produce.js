import { jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { useLayoutEffect, useState } from "preact/hooks";
import { Await } from "../../parts/basics";
import { Dialog, Field, Form, Select } from "../../parts/forms";
import { read, write } from "../../state/api";
import { href, setQuery } from "../../state/route";
import { draftFrom, DraftEditor, plainFormats } from "./draft-editor";
/** `from` is PARTITION-OFFSET of the record to start from, or `new`. */
export function ProduceDialog({ topic, from }) {
    const [loaded, setLoaded] = useState({ isBusy: true });
    useLayoutEffect(() => {
        startOf(topic, from).then((data) => setLoaded({ data, isBusy: false }), (error) => setLoaded({ error, isBusy: false }));
    }, []);
    return (_jsx(Dialog, { look: "large", title: `Produce to ${topic}`, onClose: () => setQuery({ produce: undefined }), children: _jsx(Await, { loaded: loaded, children: (start) => _jsx(RecordForm, { topic: topic, start: start }) }) }));
}
async function startOf(topic, from) {
    if (from !== "new") {
        const [partition = 0, offset = 0] = from.split("-").map(Number);
        return read("record-draft", { topic, partition, offset });
    }
    const [key, value] = await Promise.all(["key", "value"].map((part) => read("schema-example", { subject: `${topic}-${part}` }).catch(() => undefined)));
    return {
        key: key ? draftFrom(key, `${topic}-key`) : { format: "null", text: "" },
        value: value ? draftFrom(value, `${topic}-value`) : { format: "text", text: "" },
        headers: [],
        examples: { key, value },
    };
}
/** It stays open after a record is produced, because the next one is often a variation. */
function RecordForm({ topic, start }) {
    const [key, setKey] = useState(start.key);
    const [value, setValue] = useState(start.value);
    const [headers, setHeaders] = useState(start.headers);
    const [produced, setProduced] = useState(undefined);
    useLayoutEffect(() => document.querySelector("dialog textarea[name=value]").focus(), []);
    const produce = async (partition) => {
        setProduced(undefined);
        const record = { topic, key, value, headers, partition: partition === "" ? undefined : Number(partition) };
        setProduced(await write("produce", record));
    };
    const status = produced !== undefined && (_jsxs("a", { class: "done", href: href(["topics", topic], { record: `${produced.partition}-${produced.offset}` }), children: ["Produced to partition ", produced.partition, " at offset ", produced.offset] }));
    return (_jsxs(Form, { action: "Produce", submit: (field) => produce(field("partition")), status: status, children: [_jsx(DraftEditor, { topic: topic, part: "key", draft: key, example: start.examples?.key, onChange: setKey }), _jsx(DraftEditor, { topic: topic, part: "value", draft: value, example: start.examples?.value, onChange: setValue }), _jsx(Headers, { headers: headers, onChange: setHeaders }), _jsx("div", { class: "fields", children: _jsx(Field, { label: "Partition", name: "partition", type: "number", min: 0, placeholder: "by the key's hash" }) })] }));
}
function Headers({ headers, onChange }) {
    const [added, setAdded] = useState(0);
    useLayoutEffect(() => {
        if (added > 0)
            document.querySelector("dialog .entry:last-of-type input")?.focus();
    }, [added]);
    const add = () => {
        onChange([...headers, { name: "", value: { format: "text", text: "" } }]);
        setAdded(added + 1);
    };
    return (_jsxs("section", { class: "content", "aria-label": "Headers", children: [_jsxs("header", { children: [_jsx("h3", { children: "Headers" }), _jsx("button", { type: "button", class: "quiet", onClick: add, children: "Add header" })] }), headers.map(({ name, value }, i) => {
                const setValue = (changes) => onChange(headers.with(i, { name, value: { ...value, ...changes } }));
                return (_jsxs("div", { class: "entry", children: [_jsx("input", { class: "mono", "aria-label": "Header name", placeholder: "Name", value: name, autocomplete: "off", onInput: ({ currentTarget }) => onChange(headers.with(i, { name: currentTarget.value, value })) }), _jsx("textarea", { class: "mono", rows: 1, "aria-label": "Header value", placeholder: value.format === "null" ? "null" : "Value", disabled: value.format === "null", value: value.format === "null" ? "" : value.text, spellcheck: false, onInput: ({ currentTarget }) => setValue({ text: currentTarget.value }) }), _jsx(Select, { label: "Header format", options: plainFormats, value: value.format, onChoose: (format) => setValue({ format }) }), _jsx("button", { type: "button", class: "quiet", "aria-label": "Remove header", onClick: () => onChange(headers.toSpliced(i, 1)), children: "\u2715" })] }));
            })] }));
}
//# sourceMappingURL=produce.js.map