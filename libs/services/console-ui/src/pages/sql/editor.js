import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { completionAt, sqlTokens } from "../../text/sql";
/** Each coloured word is an element. */
const COLOURED_LENGTH_MAX = 20_000;
export function Sql({ text }) {
    if (text.length > COLOURED_LENGTH_MAX)
        return _jsx(_Fragment, { children: text });
    return _jsx(_Fragment, { children: sqlTokens(text).map(([word, kind]) => (kind ? _jsx("span", { class: kind, children: word }) : word)) });
}
/** Replaces a part of the text as typing does, so that the user can undo it. */
export function replaceText(area, { start, end }, text) {
    area.focus();
    area.setSelectionRange(start, end);
    if (document.execCommand("insertText", false, text))
        return;
    area.setRangeText(text, start, end, "end");
    area.dispatchEvent(new Event("input"));
}
/** A transparent text area on top of a coloured copy of its text. The copy also determines the height. */
export function Editor({ area, text, mistake, catalog, onEdit, onRun }) {
    const [completion, setCompletion] = useState(null);
    const suggest = ({ value, selectionStart: caret }, isRequested) => {
        const found = completionAt(value, caret, catalog);
        setCompletion(found.suggestions.length > 0 && (isRequested || found.start < caret) ? found : null);
    };
    const accept = (index) => {
        const { start, suggestions } = completion;
        replaceText(area.current, { start, end: area.current.selectionStart }, suggestions[index].text);
        setCompletion(null);
    };
    /** Returns whether the key was used. */
    const act = ({ key, ctrlKey, metaKey, shiftKey }) => {
        if (key === "Enter" && (ctrlKey || metaKey)) {
            setCompletion(null);
            onRun();
        }
        else if (key === " " && ctrlKey)
            suggest(area.current, true);
        else if (completion === null)
            return false;
        else if (key === "ArrowDown" || key === "ArrowUp") {
            const { length } = completion.suggestions;
            setCompletion({
                ...completion,
                chosen: ((completion.chosen ?? 0) + (key === "ArrowUp" ? length - 1 : 1)) % length,
            });
        }
        else if ((key === "Tab" && !shiftKey) || (key === "Enter" && completion.chosen !== undefined))
            accept(completion.chosen ?? 0);
        else {
            if (/^(?:Arrow|Home|End|Page|Escape)/.test(key))
                setCompletion(null);
            return key === "Escape";
        }
        return true;
    };
    const onKeyDown = (event) => {
        if (event.isComposing || !act(event))
            return;
        event.preventDefault();
        event.stopPropagation();
    };
    return (_jsxs("div", { class: "editor", children: [_jsxs("pre", { "aria-hidden": true, children: [_jsx(Sql, { text: text }), " "] }), mistake && (_jsxs("pre", { class: "marks", "aria-hidden": true, children: [text.slice(0, mistake.start), _jsx("mark", { children: text.slice(mistake.start, mistake.end) }), text.slice(mistake.end)] })), _jsx("textarea", { ref: area, "aria-label": "SQL script", "aria-keyshortcuts": "/", "aria-invalid": mistake !== undefined, "aria-autocomplete": "list", "aria-controls": completion ? "suggestions" : undefined, "aria-activedescendant": completion ? `suggestion-${completion.chosen ?? 0}` : undefined, placeholder: "SELECT * FROM orders LIMIT 10;", autocapitalize: "off", autocomplete: "off", spellcheck: false, value: text, onInput: (event) => {
                    onEdit(event.currentTarget.value);
                    // Pasted and inserted text is complete already.
                    if (event.data?.length === 1)
                        suggest(event.currentTarget, false);
                    else
                        setCompletion(null);
                }, onKeyDown: onKeyDown, onMouseDown: () => setCompletion(null), onBlur: () => setCompletion(null) }), completion && _jsx(Suggestions, { text: text, completion: completion, accept: accept })] }));
}
/** The list appears below the word, whose position comes from an invisible copy of the text. */
function Suggestions({ text, completion, accept, }) {
    const { start, suggestions, chosen = 0 } = completion;
    const rest = useRef(null);
    const list = useRef(null);
    useLayoutEffect(() => {
        const { style, parentElement } = list.current;
        const editor = parentElement.getBoundingClientRect();
        const word = rest.current.getClientRects()[0];
        style.top = `${word.bottom - editor.top + 4}px`;
        style.setProperty("--word-left", `${word.left - editor.left}px`);
    });
    return (_jsxs(_Fragment, { children: [_jsxs("pre", { class: "marks", "aria-hidden": true, children: [text.slice(0, start), _jsxs("span", { ref: rest, children: [text.slice(start), " "] })] }), _jsx("ul", { ref: list, id: "suggestions", role: "listbox", "aria-label": "Suggestions", onMouseDown: (event) => event.preventDefault(), children: suggestions.map(({ text, note }, i) => (_jsxs("li", { id: `suggestion-${i}`, role: "option", "aria-selected": i === chosen, onClick: () => accept(i), children: [_jsx("span", { class: "mono", children: text }), _jsx("small", { children: note })] }))) })] }));
}
//# sourceMappingURL=editor.js.map