import { DataError } from "@moldau/connect";
import { isReservedOnWindows } from "@moldau/disk";

/** File systems allow 255 bytes, and a temporary file adds a suffix. */
const NAME_BYTES_MAX = 200;
/** What Hive escapes in the name of a partition, what Windows rejects, and the final dot or space that it removes. */
const SPECIAL = /[\p{Cc}"#%'*/:<=>?[\\\]^{|}]|[. ]$/gu;

function percentEncoded(character: string): string {
  return Buffer.from(character).toString("hex").toUpperCase().replace(/../g, "%$&");
}

export function withFirstEncoded(text: string): string {
  return text.replace(/^./su, percentEncoded);
}

/** Percent-encodes text so that it is one part of a path on every store. Hive, Spark and DuckDB decode it. */
export function quoted(text: string): string {
  if (/\p{Cs}/u.test(text)) throw new DataError("A value for the name of a folder is not valid Unicode.");
  return text.replace(SPECIAL, percentEncoded);
}

/** @throws DataError if the name is too long */
export function checkedName(name: string): string {
  if (Buffer.byteLength(name) <= NAME_BYTES_MAX) return name;
  throw new DataError(`The name of the record's folder would have more than ${NAME_BYTES_MAX} bytes.`);
}

/** Returns a safe folder name for a topic. The topic is not trusted, because a transform can take it from a record's value. */
export function topicFolder(topic: string): string {
  if (topic === "") throw new DataError("The record's topic is empty.");
  const name = quoted(topic);
  return checkedName(isReservedOnWindows(name) || name === STATE_FOLDER ? withFirstEncoded(name) : name);
}

/** Holds the commit records, beside the folders of the topics. Query engines skip names that start with `_`. */
export const STATE_FOLDER = "_connect_commits";
