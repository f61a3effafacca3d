import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { useContext, useLayoutEffect, useRef, useState } from "preact/hooks";
import { AllowsWrites } from "../state/hooks";
import { visible } from "../text/layout";
import { Problem } from "./basics";
export const READ_ONLY = "This console is read-only; moldau.console.writes=true allows changes.";
/** The browser's own modal dialog, which keeps the focus inside, closes on Escape and gives the focus back. */
export function Dialog({ title, look, onClose, children, }) {
    const dialog = useRef(null);
    useLayoutEffect(() => {
        dialog.current.showModal();
        const first = (selector) => dialog.current.querySelector(selector);
        (first("[type=radio]:checked") ?? first(":is(input, select, textarea):enabled"))?.focus();
        // Typing replaces a proposed value, instead of adding digits to it.
        first("input:focus")?.select();
    }, []);
    return (_jsx("dialog", { ref: dialog, class: look, "aria-label": title, onClose: onClose, onMouseDown: ({ target }) => look === "drawer" && target === dialog.current && closeDialog(), children: _jsxs("div", { children: [_jsxs("header", { children: [_jsx("h2", { children: visible(title) }), _jsx("button", { class: "quiet", "aria-label": "Close", onClick: closeDialog, children: "\u2715" })] }), children] }) }));
}
export function closeDialog() {
    document.querySelector("dialog")?.close();
}
export function fieldsOf(form) {
    const data = new FormData(form);
    return (name) => String(data.get(name) ?? "");
}
/** Keeps the input if the server rejects it. Ctrl+Enter submits it from any field. */
export function Form({ action, isDangerous, status, submit, children }) {
    const [{ isBusy, error }, setState] = useState({});
    const footer = useRef(null);
    useLayoutEffect(() => void (error && footer.current.scrollIntoView({ block: "nearest" })), [error]);
    const onSubmit = (event) => {
        event.preventDefault();
        if (isBusy)
            return;
        setState({ isBusy: true });
        const form = event.currentTarget;
        submit(fieldsOf(form), new FormData(form)).then(() => setState({}), (error) => setState({ error }));
    };
    const onKeyDown = (event) => {
        if (event.key !== "Enter" || !(event.ctrlKey || event.metaKey))
            return;
        event.preventDefault();
        event.currentTarget.requestSubmit();
    };
    return (_jsxs("form", { class: "form", onSubmit: onSubmit, onKeyDown: onKeyDown, "aria-busy": isBusy, children: [children, _jsx(Problem, { error: error }), _jsxs("footer", { ref: footer, children: [status !== undefined && _jsx("span", { role: "status", children: status }), _jsx("button", { class: isDangerous ? "danger" : "primary", children: action })] })] }));
}
export function Field({ label, hint, ...input }) {
    return (_jsxs("label", { class: "field", children: [_jsx("span", { children: label }), _jsx("input", { autocomplete: "off", spellcheck: false, ...input }), hint && _jsx("small", { children: hint })] }));
}
export function Select({ label, name, options, value, onChoose, }) {
    return (_jsx("select", { name: name, "aria-label": label, value: value, onChange: ({ currentTarget }) => onChoose?.(currentTarget.value), children: options.map((option) => typeof option === "string" ? (_jsx("option", { value: option, children: option }, option)) : (_jsx("option", { value: option[0], children: option[1] }, option[0]))) }));
}
export function Choice({ hint, ...props }) {
    return (_jsxs("label", { class: "field", children: [_jsx("span", { children: props.label }), _jsx(Select, { ...props }), hint && _jsx("small", { children: hint })] }));
}
/** Why a change is impossible; undefined if it is possible. */
export function useObstacle(denial) {
    return useContext(AllowsWrites) ? denial : READ_ONLY;
}
/**
 * A button that opens a form for a change. The form keeps its initial values while the page refreshes. If the change is
 * impossible, a row's button is omitted, and a page's button explains why it is disabled.
 */
export function Change(props) {
    const { label, title = label, action = label, isMain, isOnPage, denial, shortcut, submit, ...form } = props;
    const obstacle = useObstacle(denial);
    const [dialog, setDialog] = useState(null);
    if (obstacle !== undefined)
        return isMain || isOnPage ? (_jsx("button", { disabled: true, title: obstacle, children: label })) : null;
    const open = () => setDialog(_jsx(Dialog, { title: title, onClose: () => setDialog(null), children: _jsx(Form, { ...form, action: action, submit: (...given) => submit(...given).then(closeDialog) }) }));
    const look = isMain ? "primary" : !isOnPage ? "quiet" : form.isDangerous ? "risky" : undefined;
    return (_jsxs(_Fragment, { children: [_jsx("button", { class: look, "aria-keyshortcuts": shortcut, onClick: open, children: label }), dialog] }));
}
//# sourceMappingURL=forms.js.map