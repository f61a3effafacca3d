import type { MirrorNote } from "@moldau/extensions";
import { MIRROR_NOTES } from "./declarations/mirror-notes";
import type { NoteProblem } from "./kinds";
import { type FactsOf, listed } from "./problem";

type Problems = typeof MIRROR_NOTES;
export type MirrorNoteId = keyof Problems;
type Facts<Id extends MirrorNoteId> = FactsOf<Problems[Id]["text"]>;

export function mirrorNote<Id extends MirrorNoteId>(id: Id, facts: Facts<Id> & { subject?: string }): MirrorNote {
  const { level, kind, text, affectsData, isPending }: NoteProblem = MIRROR_NOTES[id];
  const note = { level, kind, subject: facts.subject ?? "", message: text(facts as never), id };
  return Object.assign(note, affectsData && { affectsData }, isPending && { isPending });
}

/** One note about all of the names, which its text gets as `list`; none if there are none. */
export function mirrorNotes<Id extends MirrorNoteId>(
  id: Id,
  facts: Omit<Facts<Id>, "list"> & { names: readonly string[] },
): MirrorNote[] {
  const { names } = facts;
  if (names.length === 0) return [];
  return [mirrorNote(id, { ...facts, list: listed(names), subject: names.length === 1 ? names[0]! : "" } as never)];
}
