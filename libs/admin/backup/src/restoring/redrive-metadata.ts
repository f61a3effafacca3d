// A redrive stores its topic's id, and the dead letters that were sent back alone, in the metadata of its position. A restore changes both.
import { decodeOffsets, encodeOffsets, readRedriveNote } from "@moldau/extensions";
import type { translationOf } from "./streams-metadata";

/** The new metadata names no topic, because a redrive ignores a position that has the id of another one. */
export const redriveTranslationOf: typeof translationOf = (commit) => {
  const { sent = "" } = readRedriveNote(commit.metadata).note;
  const positions = [...decodeOffsets(sent)].map((offset) => ({ offset }));
  const note = () => JSON.stringify({ sent: encodeOffsets(positions.map(({ offset }) => offset)) });
  return { positions, metadata: () => (positions.length === 0 ? "" : ` ${note()}`) };
};
