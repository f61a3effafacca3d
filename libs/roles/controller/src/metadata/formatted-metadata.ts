import { join } from "node:path";
import { type Disk, isMissing } from "@moldau/disk";
import { type MetadataRecord, record } from "@moldau/metadata";
import { readMetadataRecord } from "@moldau/protocol";
import { checkCrc, cursorOf, HEADER_BYTES, isControl, readBatchHeader } from "@moldau/record-batch";
import { isMoldauSnapshot, METADATA_LOG_DIRECTORY } from "../quorum";

/** Where `kafka-storage format` leaves the first records of a new cluster: the path since Kafka 4.2, and the earlier one. */
const places = [join(METADATA_LOG_DIRECTORY, "00000000000000000000-0000000000.checkpoint"), "bootstrap.checkpoint"];

/**
 * The records that a new cluster is to begin with, if the directory was formatted, by Kafka's tool or `moldau kafka-storage`: feature
 * levels and accounts. Undefined if it was not formatted. Source: KIP-900, BootstrapDirectory.
 * @throws Error if the file is damaged
 */
export async function readFormattedMetadata(
  disk: Disk,
  directory: string,
): Promise<readonly MetadataRecord[] | undefined> {
  for (const place of places) {
    const path = join(directory, place);
    let file: Buffer;
    try {
      file = Buffer.from(await disk.readFile(path));
    } catch (error) {
      if (isMissing(error)) continue;
      throw error;
    }
    if (isMoldauSnapshot(file)) continue;
    try {
      return recordsIn(file);
    } catch (error) {
      throw new Error(`${path}: ${(error as Error).message}. Format the directory again, or remove the file.`);
    }
  }
  return undefined;
}

function recordsIn(file: Buffer): MetadataRecord[] {
  const records: MetadataRecord[] = [];
  for (let position = 0; position + HEADER_BYTES <= file.length;) {
    const header = readBatchHeader(file, position);
    if (!checkCrc(file, position, header)) throw new Error("damaged");
    const cursor = cursorOf(file, position, {}, header);
    while (!isControl(header.attributes) && cursor.next()) {
      const { name, value } = readMetadataRecord(cursor.value() ?? new Uint8Array());
      if (name === "FeatureLevelRecord") records.push(record(name, value));
      else if (name === "UserScramCredentialRecord") records.push(record(name, value));
    }
    position += header.sizeBytes;
  }
  return records;
}
