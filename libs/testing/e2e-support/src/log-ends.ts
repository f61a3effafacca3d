import { readdirSync, statSync, truncateSync } from "node:fs";
import { basename, dirname, join } from "node:path";

/**
 * Notes the size of the segments of these partitions, such as `orders-0`, anywhere below `directory`. The returned function removes what was
 * appended since, as a power failure does. Call it while the broker is down.
 */
export function markLogEnds(directory: string, partitions: readonly string[]): () => void {
  const sizes = readdirSync(directory, { recursive: true, encoding: "utf8" })
    .filter((path) => path.endsWith(".log") && partitions.includes(basename(dirname(path))))
    .map((path) => [join(directory, path), statSync(join(directory, path)).size] as const);
  return () => sizes.forEach(([path, size]) => truncateSync(path, size));
}
