const OBJECT_BYTES = 32;
/** Evenly spaced items of a longer array stand for the others. */
const SAMPLES_MAX = 16;
/** Ends the walk through a large or cyclic graph of objects. */
const OBJECTS_MAX = 256;

/** An estimate of the memory that a value of the application occupies. It calls no getter and consumes no iterator. */
export function heapBytesOf(root: unknown): number {
  let seen: Set<object> | undefined;
  const measure = (value: unknown): number => {
    if (typeof value === "string") return OBJECT_BYTES + value.length;
    if (typeof value !== "object" || value === null) return 8;
    if (ArrayBuffer.isView(value) || value instanceof ArrayBuffer) return OBJECT_BYTES + value.byteLength;
    seen ??= new Set();
    if (seen.has(value)) return OBJECT_BYTES;
    seen.add(value);
    if (seen.size > OBJECTS_MAX) return OBJECT_BYTES;
    const isCollection = Array.isArray(value) || value instanceof Map || value instanceof Set;
    const items: unknown[] = isCollection
      ? [...value]
      : Object.keys(value).map((name) => Object.getOwnPropertyDescriptor(value, name)!.value as unknown);
    const stride = isCollection ? Math.ceil(items.length / SAMPLES_MAX) : 1;
    let bytes = OBJECT_BYTES;
    for (let i = 0; i < items.length; i += stride) bytes += stride * measure(items[i]);
    return bytes;
  };
  return measure(root);
}
