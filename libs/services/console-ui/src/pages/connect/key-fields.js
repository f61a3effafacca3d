import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { useId, useRef, useState } from "preact/hooks";
import { Badge } from "../../parts/basics";
import { visible } from "../../text/layout";
const UNGROUPED = "More keys";
/** Important keys and keys with values come first. The others are folded into their groups. */
export function KeyFields({ keys, config, isNew, edit }) {
    // Fixed when the fields appear, so that a field does not move while the user types in it.
    const [pinned, setPinned] = useState(Object.keys(config));
    const byName = new Map(keys.map((key) => [key.name, key]));
    for (const name of [...pinned, ...Object.keys(config)])
        if (!byName.has(name))
            byName.set(name, undefinedKey(name));
    const groups = new Map([
        ["", []],
        [UNGROUPED, []],
    ]);
    for (const key of byName.values()) {
        const isFirst = key.isRequired || key.isImportant || pinned.includes(key.name);
        const group = isFirst ? "" : (key.group ?? UNGROUPED);
        groups.set(group, [...(groups.get(group) ?? []), key]);
    }
    const fieldsOf = (group) => group.map((key) => (_jsx(KeyField, { of: key, value: Object.hasOwn(config, key.name) ? config[key.name] : "", isFixed: key.name === "name" && !isNew, onEdit: (value) => edit(key.name, value) }, key.name)));
    return (_jsxs(_Fragment, { children: [[...groups]
                .filter(([, group]) => group.length > 0)
                .map(([title, group]) => title === "" ? (_jsx("div", { children: fieldsOf(group) }, title)) : (_jsx(Group, { title: title, keys: group, children: fieldsOf(group) }, title))), _jsx(AddKey, { add: (name) => setPinned([...pinned, name]) })] }));
}
function undefinedKey(name) {
    const type = /password|secret|jaas\.config|user\.info/i.test(name) ? "password" : "string";
    const absent = { documentation: "", group: null, defaultValue: null, isRequired: false };
    return { name, type, ...absent, isImportant: true, values: [], errors: [], warnings: [] };
}
/** A group opens when one of its keys has a problem, and stays open while the user corrects it. */
function Group({ title, keys, children }) {
    const [isOpen, setOpen] = useState(false);
    const hasProblems = keys.some(({ errors, warnings }) => errors.length + warnings.length > 0);
    return (_jsxs("details", { open: isOpen || hasProblems, onToggle: ({ currentTarget }) => setOpen(currentTarget.open), children: [_jsxs("summary", { children: [visible(title), " ", _jsx("span", { class: "muted", children: keys.length })] }), children] }));
}
function KeyField({ of, value, isFixed, onEdit, }) {
    const { name, type, documentation, defaultValue, isRequired, errors, warnings } = of;
    const id = useId();
    // An input would drop the line breaks of a schema, a query or a certificate.
    const [isLong] = useState(value.includes("\n") || /(?:^query|schema\.string|certificates?|\.chain|keystore\.key)$/.test(name));
    const values = type === "boolean" ? ["true", "false"] : of.values;
    const control = {
        id,
        name,
        value,
        class: "mono",
        readOnly: isFixed,
        spellcheck: false,
        placeholder: defaultValue ?? undefined,
        "aria-required": isRequired,
        "aria-invalid": errors.length > 0,
        "aria-describedby": `${id}-problems ${id}-help`,
        onInput: ({ currentTarget }) => onEdit(currentTarget.value),
    };
    return (_jsxs("div", { class: "key", children: [_jsxs("div", { children: [_jsx("label", { for: id, class: "mono", children: visible(name) }), " ", isRequired && _jsx(Badge, { children: "required" }), _jsx("small", { id: `${id}-help`, children: documentation.split("`").map((part, i) => (i % 2 === 1 ? _jsx("code", { children: part }) : part)) })] }), _jsxs("div", { children: [isLong ? (_jsx("textarea", { ...control, rows: 3 })) : type === "password" && value !== "[hidden]" ? (_jsx("input", { ...control, type: "password", autocomplete: "new-password" })) : (_jsx("input", { ...control, type: "text", autocomplete: "off", list: values.length > 0 ? `${id}-values` : undefined })), values.length > 0 && (_jsx("datalist", { id: `${id}-values`, children: values.map((each) => (_jsx("option", { value: each }))) })), _jsxs("div", { id: `${id}-problems`, children: [errors.map((text) => (_jsx("p", { class: "bad", children: visible(text) }))), warnings.map((text) => (_jsx("p", { class: "warn", children: visible(text) })))] })] })] }));
}
/** For keys that the plug-in does not define, such as those of transforms, converters and clients. */
function AddKey({ add }) {
    const input = useRef(null);
    const submit = (event) => {
        event.preventDefault();
        const { form, value } = input.current;
        const name = value.trim();
        if (name === "")
            return;
        add(name);
        input.current.value = "";
        setTimeout(() => form.querySelector(`[name="${CSS.escape(name)}"]`)?.focus());
    };
    return (_jsxs("div", { class: "toolbar", children: [_jsx("input", { ref: input, class: "mono", "aria-label": "Another key", placeholder: "Another key, such as transforms.mask.type", autocomplete: "off", spellcheck: false, onKeyDown: (event) => event.key === "Enter" && submit(event) }), _jsx("button", { type: "button", onClick: submit, children: "Add key" })] }));
}
//# sourceMappingURL=key-fields.js.map