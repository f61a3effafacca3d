import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { useRef, useState } from "preact/hooks";
import { Dialog } from "../parts/forms";
import { useEvent } from "../state/hooks";
import { href } from "../state/route";
import { sections } from "./sections";
const keys = [
    ["/", "Filter, search or edit SQL"],
    ["f", "Filter records on fields"],
    ["l .", "Follow a topic live, and pause"],
    ["p", "Produce a record"],
    ["n", "New topic, schema or version"],
    ["j k", "Next and previous row"],
    ["Enter", "Open the row"],
    ["[ ]", "Previous and next page"],
    ["Esc", "Close, or stop a search or a query"],
    ["Ctrl Enter", "Submit a form, or run the SQL script"],
    ...sections.map(({ key, title }) => [`g ${key}`, title]),
];
/** The shortcuts, and the button that lists them. A control gets a key by naming it in `aria-keyshortcuts`. */
export function Keyboard() {
    const [isOpen, setOpen] = useState(false);
    const isAfterG = useRef(false);
    const act = (key) => {
        const section = isAfterG.current ? sections.find((each) => each.key === key) : undefined;
        const control = document.querySelector(`[aria-keyshortcuts="${CSS.escape(key)}"]`);
        isAfterG.current = key === "g" && section === undefined;
        if (section !== undefined)
            location.hash = href([section.path]);
        else if (key === "j" || key === "k")
            moveFocus(key === "j" ? 1 : -1);
        else if (control?.matches("input, textarea"))
            control.focus();
        else if (control !== null)
            control.click();
        else
            return false;
        return true;
    };
    useEvent(document, "keydown", (event) => {
        // Many layouts need Alt or AltGr for brackets.
        if (event.metaKey || (event.ctrlKey && !event.altKey) || document.querySelector("dialog[open]") !== null)
            return;
        const field = event.target.closest("input, select, textarea");
        if (field !== null && event.key !== "Escape")
            return;
        field?.blur();
        if (act(event.key) || field !== null)
            event.preventDefault();
    });
    return (_jsxs(_Fragment, { children: [_jsx("button", { class: "quiet minor", "aria-keyshortcuts": "?", onClick: () => setOpen(true), children: "Keys" }), isOpen && (_jsx(Dialog, { title: "Keyboard", onClose: () => setOpen(false), children: _jsx("dl", { class: "pairs", children: keys.map(([typed, meaning]) => (_jsxs(_Fragment, { children: [_jsx("dt", { children: typed.split(" ").map((key) => (_jsx("kbd", { children: key }))) }), _jsx("dd", { children: meaning })] }))) }) }))] }));
}
function moveFocus(by) {
    const rows = [...document.querySelectorAll("main tbody tr:has(a, button)")];
    const at = rows.findIndex((row) => row.contains(document.activeElement));
    rows[Math.max(0, at + by)]?.querySelector("a, button")?.focus();
}
//# sourceMappingURL=keyboard.js.map