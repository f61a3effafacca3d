import type { RegistryClient } from "@moldau/serdes";
import { CliError, type Session } from "@moldau/admin-kit";
import { lineDiff } from "./line-diff";
import { type FileOptions, readable, readSchemaFile, versionIn } from "./schema-file";

/**
 * `moldau schema diff`. It compares two versions or files (`sides`) in their canonical text, so that layout makes no
 * difference.
 */
export async function diffSchemas(
  session: Session,
  registry: RegistryClient,
  { subject, sides, ...options }: FileOptions & { subject: string; sides: readonly string[] },
): Promise<void> {
  const { compareSchemas } = await import("@moldau/serdes");
  const load = async (word: string) => {
    const version = versionIn(word);
    const registered = version === undefined ? undefined : await registry.version(subject, version);
    const found = registered ?? (await readSchemaFile(session.terminal, registry, word, options));
    const source = await registry.withReferences(found, subject);
    const used = (found.references ?? []).map((each) => `reference ${each.name}=${each.subject}@${each.version}`);
    const linesOf = (schema: string) => [...used, ...readable({ ...found, schema }).split("\n")];
    return { name: registered ? `${subject} version ${registered.version}` : word, source, linesOf };
  };
  const [oldWord, newWord] = await bothSides(registry, subject, sides);
  const [before, after] = await Promise.all([load(oldWord), load(newWord)]);
  const { backward, forward, ...texts } = compareSchemas({ before: before.source, after: after.source });
  const lines = await lineDiff(before.linesOf(texts.before), after.linesOf(texts.after));
  const verdict = (what: string, found: readonly string[]) =>
    [`${what}: ${found.length === 0 ? "yes" : "no"}`, ...found].join("\n  ");
  const text = [
    `--- ${before.name}`,
    `+++ ${after.name}`,
    ...lines,
    "",
    verdict("the new schema reads old records (BACKWARD)", backward),
    verdict("the old schema reads new records (FORWARD)", forward),
  ];
  await session.print({
    data: { old: before.name, new: after.name, lines, problems: { backward, forward } },
    text: () => (lines.length === 0 ? `${before.name} and ${after.name} are the same` : text.join("\n")),
  });
}

/**
 * Returns the old and the new side. A single version or file is compared with the latest version, and none means the last two
 * versions.
 */
async function bothSides(
  registry: RegistryClient,
  subject: string,
  [first, second]: readonly string[],
): Promise<[string, string]> {
  if (first !== undefined && second !== undefined) return [first, second];
  if (first !== undefined) return versionIn(first) === undefined ? ["latest", first] : [first, "latest"];
  const previous = (await registry.versions(subject)).at(-2);
  if (previous === undefined) throw new CliError(`${subject} has only one version; name a file to compare it with`);
  return [String(previous), "latest"];
}
