// Plain JavaScript can pass any option. One that is unknown is reported when the topology starts, and does not prevent the start.

/** Has a property for each option of `O`, so that the compiler keeps the list complete. */
export type OptionNames<O> = Record<keyof O, 1>;

/** Serdes are never reported, because one `{ key, value }` object is commonly spread into many calls. */
export function unknownOptions(call: string, options: unknown, names: object): string[] {
  if (typeof options !== "object" || options === null) return [];
  return Object.entries(options)
    .filter(([name, value]) => value !== undefined && !Object.hasOwn(names, name) && name !== "key" && name !== "value")
    .map(
      ([name]) =>
        `${name} is not an option of ${call}, and has no effect. Its options are ${Object.keys(names).join(", ")}.`,
    );
}

const messages = new WeakMap<object, readonly string[]>();

/** Remembers the unknown options of a window or store, which is created before it belongs to a topology. */
export function createdBy<T extends object>(call: string, options: object, names: object, created: T): T {
  messages.set(created, unknownOptions(call, options, names));
  return created;
}

export function unknownOptionsOf(created: object): readonly string[] {
  return messages.get(created) ?? [];
}
