import { jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { Announcements } from "../parts/announcements";
import { Badge, Heading, Problem } from "../parts/basics";
import { READ_ONLY } from "../parts/forms";
import { events, logOut, readSession } from "../state/api";
import { AllowsWrites, useEvent, RunRights } from "../state/hooks";
import { href, useRoute } from "../state/route";
import { Keyboard } from "./keyboard";
import { Login } from "./login";
import { sections } from "./sections";
import { switchTheme } from "./theme";
const RETRY_MS = 2_000;
export function App() {
    const [{ session, error }, setState] = useState({});
    const load = () => void readSession().then((session) => {
        // Stored statements can contain data that the next user must not see.
        if (session.user === null)
            sessionStorage.clear();
        setState({ session });
    }, (error) => {
        setState({ error });
        setTimeout(load, RETRY_MS);
    });
    useLayoutEffect(load, []);
    useEvent(events, "session", load);
    if (session === undefined && error === undefined)
        return null;
    if (session !== undefined && session.user !== null)
        return _jsx(Shell, { session: session });
    return (_jsxs("main", { class: "card entrance", children: [_jsxs("h1", { class: "brand", children: [_jsx("img", { src: "icon.svg", alt: "" }), "Moldau"] }), error ? _jsx(Problem, { error: error }) : _jsx(Login, {})] }));
}
function Shell({ session }) {
    const [path, name, tab] = useRoute().path;
    const section = sections.find((each) => each.path === path);
    const main = useRef(null);
    // The keyboard and screen readers start at the top, as they do after a page load.
    useLayoutEffect(() => {
        main.current.focus({ preventScroll: true });
        scrollTo(0, 0);
    }, [path, name]);
    return (_jsxs("div", { class: "shell", children: [_jsxs("aside", { children: [_jsxs("a", { class: "brand", href: "#/", children: [_jsx("img", { src: "icon.svg", alt: "" }), "Moldau"] }), _jsx("nav", { "aria-label": "Sections", children: sections.map((each) => (_jsxs("a", { href: href([each.path]), "aria-current": each === section && "page", children: [_jsx("svg", { viewBox: "0 0 20 20", "aria-hidden": true, children: _jsx("path", { d: each.icon }) }), each.title] }, each.path))) }), _jsxs("footer", { children: [_jsxs("p", { class: "minor", title: session.allowsWrites ? undefined : READ_ONLY, children: [session.hasLogins && _jsxs("strong", { children: [session.user, " "] }), _jsx(Badge, { tone: session.allowsWrites ? "accent" : undefined, children: session.allowsWrites ? "changes allowed" : "read-only" })] }), _jsx("button", { class: "quiet", onClick: switchTheme, children: "Theme" }), _jsx(Keyboard, {}), session.hasLogins && (_jsx("button", { class: "quiet", onClick: () => void logOut(), children: "Log out" }))] })] }), _jsx("main", { ref: main, tabIndex: -1, children: _jsx(AllowsWrites.Provider, { value: session.allowsWrites, children: _jsx(RunRights.Provider, { value: session, children: section?.page(name, tab) ?? (_jsx(Heading, { title: "No such page", note: "The address may be cut off, or be from another release." })) }) }, `${path}/${name}`) }), _jsx(Announcements, {})] }));
}
//# sourceMappingURL=app.js.map