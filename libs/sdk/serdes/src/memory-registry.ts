// The registry behind a `mock://SCOPE` URL, for tests. Like Confluent's MockSchemaRegistry, it checks no compatibility.
import { randomUUID } from "node:crypto";
import type { Schema, SchemaVersion } from "./api";
import { SchemaRegistryError } from "./registry-error";

const scopes = new Map<string, MemoryRegistry>();

/** Clients with the same URL share their schemas. Undefined for the URL of a real registry. */
export function memoryRegistryAt(urls: string | readonly string[]): MemoryRegistry | undefined {
  const url = String(urls);
  if (!url.startsWith("mock://")) return undefined;
  if (!scopes.has(url)) scopes.set(url, new MemoryRegistry());
  return scopes.get(url);
}

export class MemoryRegistry {
  private readonly versions: SchemaVersion[] = [];

  request(method: string, path: string, body?: object): Promise<unknown> {
    return new Promise((resolve) => resolve(this.respond(method, path, body as Schema)));
  }

  close(): void {}

  private respond(method: string, path: string, schema: Schema): unknown {
    const parts = path.split("?")[0]!.split("/").slice(1).map(decodeURIComponent);
    const [root, subject = "", id, version] = parts;
    // The parts of the path at these positions are parameters, which the route shows as `*`.
    const variables = root === "schemas" ? [2] : [1, 3];
    const route = `${method} ${parts.map((part, i) => (variables.includes(i) ? "*" : part)).join("/")}`;
    const ofSubject = this.versions.filter((each) => each.subject === subject);
    const existing = () => (ofSubject.length > 0 ? ofSubject : missing(`Subject '${subject}'`, 40401));
    const isSame = (each: Schema): boolean => contentOf(each) === contentOf(schema);
    switch (route) {
      case "GET subjects":
        return [...new Set(this.versions.map((each) => each.subject))];
      case "GET subjects/*/versions":
        return existing().map((each) => each.version);
      case "GET subjects/*/versions/*": {
        const found = version === "latest" || version === "-1" ? existing().at(-1) : existing()[Number(version) - 1];
        return found ?? missing(`Version ${version}`, 40402);
      }
      case "GET schemas/ids/*":
      case "GET schemas/guids/*":
        return (
          this.versions.find((each) => String(each.id) === id || each.guid === id) ?? missing(`Schema ${id}`, 40403)
        );
      case "POST subjects/*":
        return existing().find(isSame) ?? missing("Schema", 40403);
      case "POST subjects/*/versions":
        return (
          ofSubject.find(isSame) ??
          this.add({ ...schema, subject, version: ofSubject.length + 1 }, this.versions.find(isSame))
        );
      default:
        throw new SchemaRegistryError(
          `A mock:// registry does not support ${method} ${path}. Use the registry of a test cluster.`,
          { status: 405 },
        );
    }
  }

  private add(version: Omit<SchemaVersion, "id">, same: SchemaVersion | undefined): SchemaVersion {
    const added = { ...version, id: same?.id ?? this.versions.length + 1, guid: same?.guid ?? randomUUID() };
    this.versions.push(added);
    return added;
  }
}

function contentOf({ schemaType = "AVRO", schema, references = [], metadata, ruleSet }: Schema): string {
  return JSON.stringify([schemaType, schema, references, metadata, ruleSet]);
}

function missing(what: string, code: number): never {
  throw new SchemaRegistryError(`${what} not found.`, { status: 404, code });
}
