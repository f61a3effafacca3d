import { Budget, NAME_LENGTH_MAX, SchemaError, shortened } from "@moldau/schema-language";
import {
  type Extension,
  type Field,
  fieldsOf,
  type Key,
  type Message,
  messagesIn,
  type Option,
  type ProtoFile,
  qualified,
  scalars,
  type Type,
  type TypeName,
  type Value,
} from "./proto-file";

/**
 * The types and extensions of some files. As in Confluent's registry, a file sees all of them, whether it imports their
 * files or not.
 */
export class Names {
  private readonly types = new Map<string, Type>();
  private readonly extensions = new Map<string, Extension>();
  private readonly extensionsByNumber = new Map<string, Extension>();

  constructor(
    private readonly outer?: () => Names,
    private readonly budget = new Budget("resolving the names"),
  ) {}

  /** Returns a temporary scope, whose definitions do not change this one. */
  inner(): Names {
    return new Names(() => this, this.budget);
  }

  type(fullName: string): Type | undefined {
    return this.types.get(fullName) ?? this.outer?.().type(fullName);
  }

  extension(fullName: string): Extension | undefined {
    return this.extensions.get(fullName) ?? this.outer?.().extension(fullName);
  }

  extensionOf(extendee: string, number: number): Extension | undefined {
    return this.extensionsByNumber.get(`${extendee} ${number}`) ?? this.outer?.().extensionOf(extendee, number);
  }

  /** Adds the definitions of a file, and sets the `target` of each name in it. */
  link(path: string, file: ProtoFile): Links {
    const scopes = scopesOf(file, file.package);
    const extensions: Extension[] = [];
    for (const [scope, container] of scopes) {
      const definition = (name: string) => ({ fullName: this.fullName(scope, name), path, file });
      const define = (type: Type) => this.types.set(type.fullName, type);
      for (const message of messagesIn(container)) define({ message, ...definition(message.name) });
      for (const each of container.enums) define({ enum: each, ...definition(each.name) });
      for (const { extendee, fields } of container.extends) {
        for (const field of fields) extensions.push({ field, extendee, ...definition(field.name) });
      }
    }
    for (const extension of extensions) this.extensions.set(extension.fullName, extension);
    const links: Links = { used: new Set(), undefinedTypes: [] };
    for (const [scope, container] of scopes) this.linkScope(scope, container, links);
    for (const each of extensions)
      this.extensionsByNumber.set(`${each.extendee.target?.fullName} ${each.field.number}`, each);
    links.used.delete(path);
    return links;
  }

  private linkScope(scope: string, container: ProtoFile | Message, links: Links): void {
    const { types, keys } = namesIn(container);
    for (const type of types) {
      type.target = this.resolve(type.name, scope, (name) => this.type(name));
      if (type.target === undefined) links.undefinedTypes.push(type);
    }
    for (const key of keys) key.target = this.resolve(key.name, scope, (name) => this.extension(name));
    for (const { target } of [...types, ...keys]) if (target !== undefined) links.used.add(target.path);
  }

  /** Resolves a name from the innermost scope outwards. */
  private resolve<T>(name: string, innermost: string, find: (fullName: string) => T | undefined): T | undefined {
    if (name.startsWith(".")) return find(name.slice(1));
    for (let scope = innermost; ; scope = scope.slice(0, Math.max(0, scope.lastIndexOf(".")))) {
      this.budget.spend(1 + (scope.length + name.length) / 16);
      const found = find(qualified(scope, name));
      if (found !== undefined || scope === "") return found;
    }
  }

  private fullName(scope: string, name: string): string {
    const fullName = qualified(scope, name);
    this.budget.spend(fullName.length / 16);
    if (fullName.length <= NAME_LENGTH_MAX) return fullName;
    throw new SchemaError(`the name ${shortened(fullName)} has more than ${NAME_LENGTH_MAX} characters`);
  }
}

export interface Links {
  /** Paths of the other files whose definitions are used. */
  readonly used: Set<string>;
  readonly undefinedTypes: TypeName[];
}

/** A file or a message, and all messages inside it, with their full names. */
export function scopesOf(container: ProtoFile | Message, scope: string): [string, ProtoFile | Message][] {
  return [
    [scope, container],
    ...messagesIn(container).flatMap((message) => scopesOf(message, qualified(scope, message.name))),
  ];
}

/** The names of types and extensions that stand directly in a scope. */
function namesIn(container: ProtoFile | Message): { types: TypeName[]; keys: Key[] } {
  const isFile = "services" in container;
  const fields: Field[] = [...(isFile ? [] : fieldsOf(container)), ...container.extends.flatMap((each) => each.fields)];
  const methods = isFile ? container.services.flatMap((service) => service.methods) : [];
  const withOptions: { options: Option[] }[] = [
    container,
    ...fields,
    ...methods,
    ...container.enums.flatMap((each) => [each, ...each.values]),
    ...(isFile ? container.services : [...container.oneofs, ...container.extensionRanges]),
  ];
  const keys = withOptions.flatMap(({ options }) => options.flatMap(({ path, value }) => [...path, ...keysIn(value)]));
  const types = [
    ...fields.map(({ type }) => type).filter(({ name }) => !scalars.has(name)),
    ...container.extends.map(({ extendee }) => extendee),
    ...methods.flatMap(({ request, response }) => [request.type, response.type]),
  ];
  return { types, keys: keys.filter((key) => key.isExtension) };
}

function keysIn(value: Value): Key[] {
  if (value.kind === "list") return value.items.flatMap(keysIn);
  return value.kind === "message" ? value.entries.flatMap((entry) => [entry.key, ...keysIn(entry.value)]) : [];
}
