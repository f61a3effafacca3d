// The URL fragment holds the whole state of a page, so each view can be bookmarked and shared.
import { useState } from "preact/hooks";
import { queryText } from "./api";
import { useEvent } from "./hooks";
export function href(path, query = {}) {
    return `#/${path.map(encodeURIComponent).join("/")}${queryText(query)}`;
}
function current() {
    const [path = "", query] = location.hash.slice(2).split("?");
    try {
        return { path: path.split("/").map(decodeURIComponent), query: Object.fromEntries(new URLSearchParams(query)) };
    }
    catch {
        return { path: [path], query: {} };
    }
}
export function useRoute() {
    const [, setHash] = useState(location.hash);
    useEvent(window, "hashchange", () => setHash(location.hash));
    return current();
}
/** The current page with other parameters. */
export function hrefWith(changes) {
    const { path, query } = current();
    return href(path, { ...query, ...changes });
}
/** Adds no entry to the browser's history. */
export function setQuery(changes) {
    location.replace(hrefWith(changes));
}
//# sourceMappingURL=route.js.map