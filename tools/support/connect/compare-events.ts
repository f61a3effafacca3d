import { inspect } from "node:util";

/**
 * Compares two lists of events in order, and returns a line for each difference. An event is parsed JSON, such as
 * `{ topic, key, value }`. An ignored path matches the end of a field's path, so `source.ts_ms` ignores
 * `value.payload.source.ts_ms`. Only its value is ignored: the field must exist on both sides.
 */
export function compareEvents(
  { expected, actual }: { readonly expected: readonly unknown[]; readonly actual: readonly unknown[] },
  ignoredPaths: readonly string[] = [],
): string[] {
  const differences: string[] = [];
  const show = (value: unknown): string => inspect(value, { depth: 3, breakLength: Infinity }).slice(0, 300);
  const compare = (path: string, left: unknown, right: unknown): void => {
    const isIgnored = ignoredPaths.some((ignored) => path.endsWith(`.${ignored}`));
    if (Object.is(left, right) || (isIgnored && left !== undefined && right !== undefined)) return;
    if (isContainer(left) && isContainer(right) && Array.isArray(left) === Array.isArray(right)) {
      for (const key of new Set([...Object.keys(left), ...Object.keys(right)])) {
        // The name of a schema's field is easier to find than its index.
        const name = Array.isArray(left) ? (left[Number(key)] as { field?: string } | null)?.field : undefined;
        compare(name === undefined ? `${path}.${key}` : `${path}[${name}]`, left[key], right[key]);
      }
    } else differences.push(`${path}: expected ${show(left)}, but got ${show(right)}`);
  };
  if (expected.length !== actual.length)
    differences.push(`expected ${expected.length} events, but got ${actual.length}`);
  for (let i = 0; i < Math.min(expected.length, actual.length); i++) compare(`event ${i}`, expected[i], actual[i]);
  return differences;
}

/** Plain objects and arrays. A bigint or a `Decimal` from `parseJson` is compared as a whole or by its fields. */
function isContainer(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null;
}
