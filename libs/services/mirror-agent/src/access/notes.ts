import type { MirrorNote } from "@moldau/extensions";
import type { Source } from "../source/source";

const NAMES_SHOWN = 5;

/** The first few names, so that a note about thousands stays readable. */
export function someOf(names: readonly string[]): string {
  const shown = names.slice(0, NAMES_SHOWN).join(", ");
  return names.length > NAMES_SHOWN ? `${shown} and ${names.length - NAMES_SHOWN} more` : shown;
}

/** One note about all subjects; none if there are none. */
export function noteAbout(
  subjects: readonly string[],
  { level, kind }: Pick<MirrorNote, "level" | "kind">,
  messageOf: (names: string) => string,
): MirrorNote[] {
  if (subjects.length === 0) return [];
  return [{ level, kind, subject: subjects.length === 1 ? subjects[0]! : "", message: messageOf(someOf(subjects)) }];
}

type Resource = "cluster" | { type: "topic" | "group"; names: readonly string[] };

/** The sentence with the command that gives the mirror's user permissions at the source. */
export function grantRemedy({ user }: Pick<Source, "user">, operations: readonly string[], resource: Resource): string {
  const names = resource === "cluster" ? [] : resource.names.length > NAMES_SHOWN ? ["*"] : resource.names;
  const flags = [
    `--allow-principal ${quoted(`User:${user ?? "NAME"}`)}`,
    ...operations.map((operation) => `--operation ${operation}`),
    ...(resource === "cluster" ? ["--cluster"] : names.map((name) => `--${resource.type} ${quoted(name)}`)),
  ];
  return `Grant it at the source with: kafka-acls --add ${flags.join(" ")}`;
}

function quoted(word: string): string {
  return /^[\w.:@-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}
