// The URL fragment holds the whole state of a page, so each view can be bookmarked and shared.
import { useState } from "preact/hooks";
import { type Query, queryText } from "./api";
import { useEvent } from "./hooks";

export interface Route {
  path: string[];
  query: Partial<Record<string, string>>;
}

export function href(path: readonly (string | number)[], query: Query = {}): string {
  return `#/${path.map(encodeURIComponent).join("/")}${queryText(query)}`;
}

function current(): Route {
  const [path = "", query] = location.hash.slice(2).split("?");
  try {
    return { path: path.split("/").map(decodeURIComponent), query: Object.fromEntries(new URLSearchParams(query)) };
  } catch {
    return { path: [path], query: {} };
  }
}

export function useRoute(): Route {
  const [, setHash] = useState(location.hash);
  useEvent(window, "hashchange", () => setHash(location.hash));
  return current();
}

/** The current page with other parameters. */
export function hrefWith(changes: Query): string {
  const { path, query } = current();
  return href(path, { ...query, ...changes });
}

/** Adds no entry to the browser's history. */
export function setQuery(changes: Query): void {
  location.replace(hrefWith(changes));
}
