import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { useEffect } from "preact/hooks";
import { href } from "../state/route";
import { jsonTokens, visible } from "../text/layout";
import { percent } from "../text/units";
/** A page's title. `above`: the list that it belongs to. */
export function Heading({ title, above, note, children }) {
    useEffect(() => void (document.title = `${title} · Moldau`), [title]);
    return (_jsxs("header", { class: "heading", children: [_jsxs("div", { children: [above && _jsxs("a", { href: href([above.toLowerCase()]), children: ["\u2039 ", above] }), _jsx("h1", { children: visible(title) }), note && _jsx("p", { children: note })] }), children] }));
}
export function Badge({ tone, children }) {
    return _jsx("span", { class: `badge ${tone ?? ""}`, children: children });
}
const stateTones = { RUNNING: "good", FAILED: "bad", ERROR: "bad" };
/** The state of a query, a connector or a task. */
export function RunState({ of }) {
    const isIdle = of === "PAUSED" || of === "STOPPED";
    return _jsx(Badge, { tone: stateTones[of] ?? (isIdle ? undefined : "warn"), children: of.toLowerCase() });
}
export function Link({ to }) {
    return _jsx("a", { href: href(to), children: visible(String(to[1])) });
}
export function Meter({ share, title }) {
    return (_jsxs("span", { class: "meter", title: title, children: [typeof share === "number" && _jsx("progress", { value: share, class: share > 0.85 ? "warn" : "accent", "aria-hidden": true }), percent(share)] }));
}
export function Facts({ of }) {
    return (_jsx("dl", { class: "facts", children: Object.entries(of).map(([name, value]) => (_jsxs("div", { children: [_jsx("dt", { children: name }), _jsx("dd", { children: value })] }, name))) }));
}
/** The first tab is the page's own address. */
export function Tabs({ base, current, of, }) {
    const names = Object.keys(of);
    const chosen = names.find((name) => name.toLowerCase() === current) ?? names[0];
    return (_jsxs(_Fragment, { children: [_jsx("nav", { class: "tabs", "aria-label": "Views", children: names.map((name, i) => (_jsx("a", { href: href(i === 0 ? base : [...base, name.toLowerCase()]), "aria-current": name === chosen && "page", children: name }, name))) }), _jsx("div", { children: of[chosen] }, chosen)] }));
}
/** A missing or unauthorized resource is not shown as a failure. */
export function Problem({ error }) {
    if (error === undefined)
        return null;
    const isCalm = error.status === 403 || error.status === 404;
    return (_jsx("p", { class: `notice ${isCalm ? "" : "bad"}`, role: "alert", children: error.message.replace(/\.?$/, ".") }));
}
export function Await({ loaded: { data, error, isBusy }, children, }) {
    return (_jsxs("div", { class: "await", "aria-busy": isBusy, children: [_jsx(Problem, { error: error }), data !== undefined ? children(data) : error === undefined && _jsx("p", { class: "empty", children: "Loading\u2026" })] }));
}
/** Each coloured token is an element. */
const COLOURED_MAX = 3_000;
export function Json({ text }) {
    const tokens = jsonTokens(visible(text));
    return (_jsxs("pre", { children: [tokens.slice(0, COLOURED_MAX).map(([word, kind]) => (kind ? _jsx("span", { class: kind, children: word }) : word)), tokens
                .slice(COLOURED_MAX)
                .map(([word]) => word)
                .join("")] }));
}
//# sourceMappingURL=basics.js.map