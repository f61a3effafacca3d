import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { parseQuantity, printQuantity } from "@moldau/console-api";
import { useState } from "preact/hooks";
import { Choice, Field } from "./forms";
/** The field for a key's value: a choice among its allowed values, or a text that may have a unit. */
export function ConfigField({ of: key, name, label = key.key, initial = "", isOptional }) {
    const { allowed, documentation } = key;
    const [text, setText] = useState(printQuantity(initial, key) ?? initial);
    if (key.isSecret)
        return _jsx(Field, { label: label, name: name, type: "password", hint: documentation, required: true });
    if (allowed.length > 0 && key.isList) {
        const chosen = text.split(",").filter((item) => item !== "");
        const toggle = (item) => setText((chosen.includes(item) ? chosen.filter((each) => each !== item) : [...chosen, item]).join());
        return (_jsxs("fieldset", { class: "field", children: [_jsx("legend", { children: label }), _jsxs("div", { class: "buttons", children: [allowed.map((item) => (_jsxs("label", { class: "check", children: [_jsx("input", { type: "checkbox", checked: chosen.includes(item), onChange: () => toggle(item) }), item] }, item))), isOptional && text === "" && _jsx("small", { children: "(the default applies)" })] }), _jsx("input", { type: "hidden", name: name, value: text }), _jsx("small", { children: documentation })] }));
    }
    if (allowed.length > 0) {
        const options = initial === "" || allowed.includes(initial) ? allowed : [initial, ...allowed];
        return (_jsx(Choice, { label: label, name: name, hint: documentation, options: isOptional ? [["", "default"], ...options] : options, value: isOptional ? text : text || options[0], onChoose: setText }));
    }
    return (_jsx(Field, { label: label, name: name, value: text, placeholder: isOptional ? "default" : undefined, onInput: ({ currentTarget }) => setText(currentTarget.value), hint: _jsxs(_Fragment, { children: [_jsx("output", { children: meaningOf(text, key) }), documentation] }) }));
}
/** The plain number of a text with a unit; otherwise, what the key accepts. */
function meaningOf(text, key) {
    const { unit, unlimited, min, max } = key;
    const parsed = parseQuantity(text, key);
    if ("value" in parsed && parsed.value !== text)
        return `= ${parsed.value} ${unit ?? ""}`;
    const examples = unit === "bytes" ? ["500 MB", "1 GiB"] : ["12h", "3d"];
    return [
        unit && `A number of ${unit}, or a value like ${[...examples, ...(unlimited ? ["no limit"] : [])].join(", ")}.`,
        min !== null && min >= 0 && `At least ${min}.`,
        max !== null && `At most ${max}.`,
    ]
        .filter(Boolean)
        .join(" ");
}
//# sourceMappingURL=config-field.js.map