import { hasCode } from "@moldau/base";

/** An expected failure; the message names cause and remedy. */
export class BackupError extends Error {
  override readonly name = "BackupError";
}

/** Resolves with undefined if the cluster responds with one of these error codes. */
export function unless<T>(call: Promise<T>, ...codes: readonly number[]): Promise<T | undefined> {
  return call.catch((error: unknown) => {
    if (hasCode(error, ...codes)) return undefined;
    throw error;
  });
}

/** A list for a message of one line. */
export function some(names: readonly string[]): string {
  return names.slice(0, 5).join(", ") + (names.length > 5 ? ` and ${names.length - 5} more` : "");
}
