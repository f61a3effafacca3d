// Helpers for generating TypeScript types from schemas. They all return source text.

/** The named types of one generated module. */
export class Declarations {
  private readonly names = new Map<unknown, string>();
  private readonly taken = new Set(["Date", "Uint8Array"]);
  private readonly pending: (() => string)[] = [];

  /**
   * Returns a unique type name for `subject`, a part of a schema, based on `wanted`. The first call queues `declare`, which
   * returns the text of the declaration. It runs only in `text()`, so that types can contain themselves.
   */
  nameOf(subject: unknown, wanted: string, declare: (name: string) => string): string {
    const known = this.names.get(subject);
    if (known !== undefined) return known;
    // No keyword begins with a capital.
    const words = wanted.split(/\W+/).map((word) => word.charAt(0).toUpperCase() + word.slice(1));
    const base = words.join("").replace(/^(?![A-Z])/, "Type");
    let name = base;
    for (let count = 2; this.taken.has(name); count++) name = `${base}${count}`;
    this.taken.add(name);
    this.names.set(subject, name);
    this.pending.push(() => declare(name));
    return name;
  }

  text(): string {
    const texts = [];
    // `declare` can add to the list during this loop.
    for (const declare of this.pending) texts.push(declare());
    return texts.join("\n\n");
  }
}

export function comment(doc: unknown): string {
  return typeof doc === "string" && doc !== "" ? `/** ${doc.replace(/\s+/g, " ").replaceAll("*/", "*\\/")} */\n` : "";
}

/** Returns a property such as `id: string;` or `"order-id"?: string;`. */
export function member(name: string, type: string, { isOptional = false } = {}): string {
  return `${/^[A-Za-z_$][\w$]*$/.test(name) ? name : JSON.stringify(name)}${isOptional ? "?" : ""}: ${type};`;
}

export function objectOf(members: readonly string[]): string {
  return members.length === 0 ? "{}" : `{\n  ${members.join("\n").replaceAll("\n", "\n  ")}\n}`;
}

export function unionOf(types: readonly string[]): string {
  return [...new Set(types)].join(" | ") || "never";
}

/** Puts a union or an intersection in parentheses. */
export function grouped(type: string): string {
  return /[|&]/.test(type) ? `(${type})` : type;
}
