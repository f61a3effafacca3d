import type { MirrorNote } from "@moldau/extensions";
import { listed } from "@moldau/problems";
import type { Source } from "../source/source";

const NAMES_SHOWN = 5;

/** One note of the level `info` about all subjects; none if there are none. The catalog declares the other notes. */
export function infoAbout(
  subjects: readonly string[],
  kind: MirrorNote["kind"],
  messageOf: (names: string) => string,
): MirrorNote[] {
  if (subjects.length === 0) return [];
  return [
    { level: "info", kind, subject: subjects.length === 1 ? subjects[0]! : "", message: messageOf(listed(subjects)) },
  ];
}

/** Lowers a note from the catalog to the level `info`, for a case in which its cause is harmless. */
export function asInfo({ kind, subject, message }: MirrorNote): MirrorNote {
  return { level: "info", kind, subject, message };
}

type Resource = "cluster" | { type: "topic" | "group"; names: readonly string[] };

/** The sentence with the command that gives the mirror's user permissions at the source. */
export function grantRemedy({ user }: Pick<Source, "user">, operations: readonly string[], resource: Resource): string {
  const listed = resource === "cluster" ? [] : resource.names;
  const names = listed.length > NAMES_SHOWN ? ["*"] : listed;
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
