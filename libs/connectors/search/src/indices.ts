import { ConfigError, formatJson } from "@moldau/connect";
import { mappingOf } from "./documents";
import { describe, type Failure, verdictOf } from "./failures";
import type { Operation } from "./operations";
import { errorOf, type SearchClient } from "./search-client";
import type { Target } from "./targets";

type Mappings = Record<string, { mappings?: { properties?: Record<string, unknown> } } | undefined>;

/** Routing by time produces new names for ever. */
const KNOWN_MAX = 10_000;

/** Creates indices and data streams before their first document. It never changes a mapping that has fields. */
export class Indices {
  private readonly known = new Set<string>();

  constructor(
    private readonly client: SearchClient,
    private readonly warn: (message: string) => void,
  ) {}

  /** @throws RetriableError, ConfigError */
  async prepare({ target, mapped, action }: Operation): Promise<void> {
    if (this.known.has(target.name) || (action === "delete" && !target.isExternal)) return;
    const path = encodeURIComponent(target.name);
    let found = await this.mappingsOf(target);
    if (found === "absent") {
      const response = await this.client.send({
        method: "PUT",
        path: target.isDataStream ? `_data_stream/${path}` : path,
      });
      if (response.failure && response.failure.type !== "resource_already_exists_exception") {
        // The bulk request reports a name that the cluster rejects, for each document.
        if (response.failure.type === "invalid_index_name_exception") return;
        throw errorOf(`Creating the ${target.isDataStream ? "data stream" : "index"} ${target.name}`, response);
      }
      // An index template may have supplied a mapping.
      found = await this.mappingsOf(target);
    }
    if (found === "empty" && mapped && !target.isDataStream) {
      const body = formatJson(mappingOf(mapped.schema, mapped.options));
      const response = await this.client.send({ method: "PUT", path: `${path}/_mapping`, body });
      if (response.failure) this.mappingFailed(target, response);
    }
    if (this.known.size >= KNOWN_MAX) this.known.clear();
    this.known.add(target.name);
  }

  forget({ name }: Target): void {
    this.known.delete(name);
  }

  /** @throws ConfigError if the target is external and does not exist */
  async mappingsOf({ name, isExternal }: Target): Promise<"absent" | "empty" | "mapped" | "hidden"> {
    const response = await this.client.send<Mappings>({ method: "GET", path: `${encodeURIComponent(name)}/_mapping` });
    if (!response.failure) {
      const hasFields = Object.values(response.body).some(
        (index) => Object.keys(index?.mappings?.properties ?? {}).length,
      );
      return hasFields ? "mapped" : "empty";
    }
    if (response.failure.status === 403 && response.failure.type === "security_exception") {
      this.warn(`The user may not read the mapping of ${name}, so the connector neither creates nor maps it.`);
      return "hidden";
    }
    if (response.failure.type !== "index_not_found_exception")
      throw errorOf(`Reading the mapping of ${name}`, response);
    if (!isExternal) return "absent";
    throw new ConfigError(`${name} does not exist. Create it, or set external.resource.usage=DISABLED.`, {
      key: "topic.to.external.resource.mapping",
    });
  }

  /** A schema that has no mapping must not stop the records of other schemas. */
  private mappingFailed({ name }: Target, response: { failure: Failure }): void {
    if (verdictOf(response.failure) !== "document") throw errorOf(`Setting the mapping of ${name}`, response);
    this.warn(
      `The cluster infers the mapping of ${name}, because the schema's failed with ${describe(response.failure)}.`,
    );
  }
}
