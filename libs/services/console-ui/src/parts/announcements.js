import { jsx as _jsx } from "preact/jsx-runtime";
import { useEffect, useState } from "preact/hooks";
import { events } from "../state/api";
import { useEvent } from "../state/hooks";
import { visible } from "../text/layout";
const SHOWN_MS = 6_000;
/** Confirms a change whose effect the page does not make obvious. */
export function announce(text) {
    events.dispatchEvent(new CustomEvent("announced", { detail: text }));
}
/** The region always exists, because screen readers report only changes to an existing one. */
export function Announcements() {
    const [shown, setShown] = useState(undefined);
    useEvent(events, "announced", ({ detail: text }) => setShown({ text }));
    useEffect(() => {
        const timer = setTimeout(() => setShown(undefined), SHOWN_MS);
        return () => clearTimeout(timer);
    }, [shown]);
    return (_jsx("div", { class: "announcements", "aria-live": "polite", children: shown && _jsx("p", { children: visible(shown.text) }) }));
}
//# sourceMappingURL=announcements.js.map