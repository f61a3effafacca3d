import { fileURLToPath, pathToFileURL } from "node:url";
import { splitList } from "@moldau/config-keys";

/**
 * The value of `log.dirs` for these directories. Kafka's lists have no escape character, so a path with a comma is written as a `file:` URL,
 * in which the comma is `%2C`.
 */
export function joinDirectories(paths: readonly string[]): string {
  return paths.map((path) => (path.includes(",") ? pathToFileURL(path).href.replaceAll(",", "%2C") : path)).join(",");
}

/** The paths in a value of `log.dirs`. Throws a TypeError for a URL that names no local path. */
export function splitDirectories(value: string): string[] {
  return splitList(value).map((item) => (item.startsWith("file://") ? fileURLToPath(item) : item));
}

/** What is wrong with a value of `log.dirs`; undefined if nothing is. */
export function directoriesProblem(value: string): string | undefined {
  try {
    return void splitDirectories(value);
  } catch (error) {
    return `"${value}" has a file: URL that is not a local path (${(error as Error).message})`;
  }
}
