import { toStoreKey } from "../bytes/text";

/** A primitive that is the same for equal keys, where no serde is at hand. */
export function identityOf(key: unknown): unknown {
  if (typeof key !== "object" || key === null) return key;
  if (ArrayBuffer.isView(key)) return toStoreKey(key as Uint8Array);
  return JSON.stringify(key, (_name, value: unknown) => {
    if (typeof value === "bigint") return String(value);
    return Symbol.iterator in Object(value) && typeof value === "object" ? [...(value as Iterable<unknown>)] : value;
  });
}
