// Reads objects that a program supplies. A spread and `Object.entries` see own properties only, so they silently drop
// the getters and methods of a class, and fields that are inherited from defaults.

/** The names of an object's properties, own and inherited, without those that every object has. */
export function namesOf(object: object): string[] {
  const names = new Set(Object.keys(object));
  let level = Object.getPrototypeOf(object) as object | null;
  // Not compared with Object.prototype: each realm, such as a Jest sandbox, has its own.
  while (level !== null && !Object.hasOwn(level, "isPrototypeOf")) {
    for (const name of Object.getOwnPropertyNames(level)) if (name !== "constructor") names.add(name);
    level = Object.getPrototypeOf(level) as object | null;
  }
  return [...names];
}

/**
 * A plain copy of an object's own properties and of the properties `names`, however the object has them. Methods stay
 * bound to the object. Give `names` if the object may have getters for other purposes, which must not run.
 */
export function fieldsOf<T extends object>(object: T, names: readonly string[] = namesOf(object)): T {
  const fields = { ...object } as Record<string, unknown>;
  for (const name of names) {
    const value = Object.hasOwn(fields, name) ? fields[name] : (object as Record<string, unknown>)[name];
    if (value !== undefined) fields[name] = typeof value === "function" ? value.bind(object) : value;
  }
  return fields as T;
}

/** The entries of a Map, or of an object that stands for one. Inherited methods are not entries. */
export function entriesOf<V>(map: Readonly<Record<string, V>> | ReadonlyMap<string, V>): [string, V][];
export function entriesOf(map: object): [string, unknown][];
export function entriesOf(map: object): [string, unknown][] {
  if (Object.getPrototypeOf(map) === Object.prototype) return Object.entries(map);
  if (Object.prototype.toString.call(map) === "[object Map]") return [...(map as Map<string, unknown>)];
  return namesOf(map)
    .map((name): [string, unknown] => [name, (map as Record<string, unknown>)[name]])
    .filter(([name, value]) => typeof value !== "function" || Object.hasOwn(map, name));
}
