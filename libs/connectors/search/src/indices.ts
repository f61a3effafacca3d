import { createHash } from "node:crypto";
import { BoundedMap } from "@moldau/base";
import { ConfigError, type Log, reportIncident } from "@moldau/connect";
import { incident } from "@moldau/problems";
import { additionOf, type Fit } from "./documents";
import { describe, type Failure, verdictOf } from "./failures";
import type { Mapping } from "./field-types";
import type { Operation } from "./operations";
import { errorOf, type SearchClient } from "./search-client";
import type { Target } from "./targets";

interface Index {
  /** Undefined if the user may not read it. */
  readonly mapping: Mapping | undefined;
  readonly readMs: number;
  /** Whether an ingest pipeline can change the documents. It is read before the first addition. */
  hasPipeline?: boolean;
}

/** Routing by time produces new names forever. */
const KNOWN_MAX = 1000;
/** An alias or a data stream can move to another index. */
const REFRESH_MS = 30_000;

/** Creates indices and data streams, and maps a field before its first value. It never changes the type of a field. */
export class Indices {
  private readonly known = new BoundedMap<string, Index>(KNOWN_MAX);
  /** The warnings and the failed additions, which are not repeated. */
  private readonly onceOnly = new BoundedMap<string, true>(10 * KNOWN_MAX);

  constructor(
    private readonly client: SearchClient,
    private readonly log: Log,
  ) {}

  mappingOf({ name }: Target): Mapping | undefined {
    return this.known.get(name)?.mapping;
  }

  isReady({ target, action }: Operation): boolean {
    if (action === "delete" && !target.isExternal) return true;
    return performance.now() - (this.known.get(target.name)?.readMs ?? -Infinity) < REFRESH_MS;
  }

  /** Reads the mapping, of a new index if necessary. @throws RetriableError, ConfigError */
  async open(target: Target): Promise<void> {
    const { name, isDataStream } = target;
    if (await this.read(target)) return;
    const path = `${isDataStream ? "_data_stream/" : ""}${encodeURIComponent(name)}`;
    const response = await this.client.send({ method: "PUT", path });
    // The bulk request reports a name that the cluster rejects, for each document.
    if (response.failure?.type === "invalid_index_name_exception") return;
    if (response.failure && response.failure.type !== "resource_already_exists_exception")
      throw errorOf(`Creating the ${isDataStream ? "data stream" : "index"} ${name}`, response);
    // An index template may have supplied a mapping.
    await this.read(target);
  }

  /** Maps the fields that the index does not leave to its own rules. Returns whether it has read the mapping again. */
  async extend({ target, fit, hasSchema }: Operation): Promise<boolean> {
    const { name } = target;
    const index = this.known.get(name);
    if (!index?.mapping || this.onceOnly.has(`${name} forbidden`)) return false;
    const isFirst = hasSchema && index.mapping.properties === undefined;
    const missing = isFirst ? fit.missing : withoutTemplated(fit.missing, index.mapping);
    if (missing.length === 0) return false;
    if (!isFirst) {
      index.hasPipeline ??= await this.hasPipeline(name);
      if (index.hasPipeline) return false;
    }
    const body = JSON.stringify(additionOf(missing, index.mapping));
    const attempt = `${name} ${createHash("sha256").update(body).digest("base64")}`;
    if (this.onceOnly.has(attempt)) return false;

    const response = await this.client.send({ method: "PUT", path: `${encodeURIComponent(name)}/_mapping`, body });
    const { failure } = response;
    if (failure && failure.type !== "index_not_found_exception") {
      // A field that cannot be mapped must not stop the records without it.
      if (!isForbidden(failure) && verdictOf(failure) !== "document")
        throw errorOf(`Setting the mapping of ${name}`, response);
      this.onceOnly.set(isForbidden(failure) ? `${name} forbidden` : attempt, true);
      if (this.isFirstTime(`${name} failed`))
        this.log.warn(
          `The cluster infers new fields of ${name}, because mapping them failed with ${describe(failure)}.`,
        );
    }
    await this.open(target);
    return true;
  }

  /**
   * Warns if older documents lack a new field with a default, which the source's older rows receive without events. Call it
   * before the first document with that field is written.
   */
  async reviewDefaults({ target: { name }, fit, action, hasOwnId }: Operation): Promise<void> {
    if (hasOwnId || action === "create" || !this.known.get(name)?.mapping?.properties) return;
    for (const field of fit.missing.flatMap(({ path, hasDefault }) => (hasDefault ? path.join(".") : []))) {
      if (this.onceOnly.has(`${name} ${field} default`)) continue;
      const body = JSON.stringify({ query: { bool: { must_not: { exists: { field } } } } });
      const path = `${encodeURIComponent(name)}/_count`;
      const response = await this.client.send<{ count?: number }>({ method: "POST", path, body });
      this.onceOnly.set(`${name} ${field} default`, true);
      if (!response.failure && !response.body.count) continue;
      this.log.warn(
        `Older documents of the index ${name} ${response.failure ? "may " : ""}lack the new field ${field}, so queries do not see its default in them. For a captured table, run moldau connect snapshot.`,
      );
    }
  }

  /** Reports the losses of a document that was written. */
  reportLosses({ target: { name }, fit }: Operation): void {
    for (const { field, type, loss } of fit.losses) {
      if (!this.isFirstTime(`${name} ${field} ${loss}`)) continue;
      const subject = `The field ${field} of the index ${name} is mapped as ${type}`;
      const lossy = incident("mapping", { subject: `${name}:${field}`, mapping: subject });
      if (loss === "fraction") reportIncident(this.log, lossy);
      else if (loss === "meaning")
        this.log.warn(`${subject}, so queries do not see the type of its values. ${lossy.repair}`);
      else this.log.warn(`${subject}, so ranges and sums round some of its values. The documents keep all digits.`);
    }
  }

  forget({ name }: Target): void {
    this.known.delete(name);
  }

  /** Returns whether the target exists. @throws ConfigError if it is external and does not */
  async read({ name, isExternal }: Target): Promise<boolean> {
    const path = `${encodeURIComponent(name)}/_mapping`;
    const response = await this.client.send<Record<string, { mappings?: Mapping }>>({ method: "GET", path });
    if (response.failure?.type === "index_not_found_exception") {
      if (!isExternal) return false;
      throw new ConfigError(`${name} does not exist. Create it, or set external.resource.usage=DISABLED.`, {
        key: "topic.to.external.resource.mapping",
      });
    }
    if (response.failure && !isForbidden(response.failure)) throw errorOf(`Reading the mapping of ${name}`, response);
    if (response.failure && this.isFirstTime(`${name} hidden`))
      this.log.warn(`The user may not read the mapping of ${name}, so the connector neither creates nor maps it.`);
    // After a rollover, the write index is the one with the highest number.
    const mapping = response.failure ? undefined : response.body[Object.keys(response.body).sort().at(-1)!]?.mappings;
    this.known.set(name, { mapping, readMs: performance.now() });
    return true;
  }

  private async hasPipeline(name: string): Promise<boolean> {
    const path = `${encodeURIComponent(name)}/_settings/index.*_pipeline?flat_settings`;
    const response = await this.client.send<Record<string, { settings?: object }>>({ method: "GET", path });
    const indices = response.failure ? [] : Object.values(response.body);
    return indices.some(({ settings = {} }) => Object.values(settings).some((pipeline) => pipeline !== "_none"));
  }

  private isFirstTime(key: string): boolean {
    if (this.onceOnly.has(key)) return false;
    this.onceOnly.set(key, true);
    return true;
  }
}

function isForbidden({ status, type }: Failure): boolean {
  return status === 403 && type === "security_exception";
}

/** Removes the fields that one of the index's dynamic templates may map, because the user's template must decide those. */
function withoutTemplated(missing: Fit["missing"], { dynamic_templates: named = [] }: Mapping): Fit["missing"] {
  const templates = named.flatMap((each) => Object.values(each));
  if (templates.length === 0) return missing;
  const areForStrings = templates.every((template) => template.match_mapping_type === "string");
  return areForStrings ? missing.filter(({ mapping }) => mapping.type !== "text") : [];
}
