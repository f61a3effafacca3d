import type { Uuid } from "@moldau/base";
import { readMetadataRecord, writeMetadataRecord } from "./codec";
import { unpackEntry } from "./entry";
import type { MetadataImage } from "./image";
import type { MetadataRecord } from "./records";
import type { QuorumHistory } from "./stored/schemas";
import { storedDocuments } from "./stored/stored-documents";

const { quorum } = storedDocuments;

/** Returns undefined for an empty image, and for one that only releases before 0.7 have written. */
export function historyIdOf(image: Pick<MetadataImage, "configs">): Uuid | undefined {
  return quorum.history.readShared(image)?.id;
}

/** Gives a metadata log its id, unless it has one. A new log must get these records in its first entry. */
export function historyRecords(image: MetadataImage, newId: () => Uuid): MetadataRecord[] {
  if (historyIdOf(image) !== undefined) return [];
  return [quorum.history.record({ id: newId(), isMigrated: image.offset >= 0 })];
}

/** The history that a packed entry or snapshot contains. Only its configuration records are decoded. */
export function historyIn(payload: Uint8Array): QuorumHistory | undefined {
  // The second byte of a framed record is its type.
  const configType = writeMetadataRecord(quorum.history.record(undefined))[1];
  for (const bytes of unpackEntry(payload)) {
    if (bytes[1] !== configType) continue;
    const { name, value } = readMetadataRecord(bytes);
    if (name !== "ConfigRecord" || value.name !== "history" || value.value === null) continue;
    if (quorum.idOf({ type: value.resourceType, name: value.resourceName }) !== undefined)
      return JSON.parse(value.value) as QuorumHistory;
  }
  return undefined;
}
