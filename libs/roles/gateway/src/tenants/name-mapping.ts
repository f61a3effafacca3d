// Maps the fields that the schemas mark with `entityType`: to full names in a request, and to the tenant's names in a response.
// A full name is the tenant's prefix followed by the local name, which is the name that the tenant's clients use.
import { randomUuid, type Uuid, ZERO_UUID } from "@moldau/base";
import { ConfigResourceType } from "@moldau/metadata";
import type { EntityField, EntityType } from "@moldau/protocol";
import type { Gateway } from "../gateway";
import { mapAssignment, mapSubscription, toFullName, toLocalName } from "./consumer-protocol";
import type { TenantNames } from "./tenant-names";

type Struct = Record<string, unknown>;

export interface MappingOptions {
  /** The gateway handles the decoded request itself, so a topic id need not be a UUID. */
  readonly isInPlace?: boolean;
  /** The API rejects an empty group id, which therefore stays empty. Other APIs accept it as the id of a group. */
  readonly rejectsEmptyGroupId?: boolean;
  /** Ids that this gateway does not know are hidden too, because the role that receives them may know them already. */
  readonly hidesUnknownIds?: boolean;
}

/**
 * This prefix makes the id of another tenant's topic unknown to the handler. Fetch sessions keep such ids beyond one
 * request, so the original must be recoverable from the id itself.
 */
const HIDDEN = "?";

/** The mapping of one request and its response. Messages are changed in place. */
export class NameMapping {
  /** The ids of other tenants' topics in the request, and the random ids that stand in for them. */
  #standIns: { readonly of: Map<Uuid, Uuid>; readonly originals: Map<Uuid, Uuid> } | undefined;
  #hasEmptyId = false;
  /** The request names the group whose id is empty, and whose full name is therefore the prefix. */
  #hasBarePrefix = false;

  constructor(
    readonly names: TenantNames,
    private readonly gateway: Pick<Gateway, "image" | "context">,
    private readonly options: MappingOptions,
  ) {}

  /** Replaces the tenant's names in a request by full names, in all nested structures. */
  toFull(struct: object, fields: readonly EntityField[], version: number): void {
    const values = struct as Struct;
    for (const { name, from, to, isArray, type } of fields) {
      if (version < from || version > to) continue;
      const value = values[name];
      if (value === null) continue;
      if (typeof type === "string") {
        values[name] = isArray
          ? (value as unknown[]).map((each) => this.#full(type, each, values))
          : this.#full(type, value, values);
      } else if (isArray) for (const each of value as object[]) this.toFull(each, type, version);
      else this.toFull(value as object, type, version);
    }
  }

  /**
   * An entry that names something outside the tenant is removed from its list, which confines the requests that list everything.
   * Returns false if `struct` itself must be removed.
   */
  toLocal(struct: object, fields: readonly EntityField[], version: number): boolean {
    const values = struct as Struct;
    for (const { name, from, to, isArray, type } of fields) {
      if (version < from || version > to) continue;
      const value = values[name];
      if (value === null || value === undefined) continue;
      if (typeof type !== "string") {
        if (isArray) values[name] = this.#localStructs(value as object[], type, version);
        else if (!this.toLocal(value, type, version)) values[name] = null;
      } else if (isArray) values[name] = (value as unknown[]).flatMap((each) => this.#local(type, each, values) ?? []);
      else if ((values[name] = this.#local(type, value, values)) === undefined) return false;
    }
    return true;
  }

  /**
   * Maps a topic id in a tenant's request. The id of a topic outside the tenant is replaced by one that no topic has, so it
   * gets the response to an unknown id.
   */
  fullTopicId(id: Uuid): Uuid {
    const name = this.gateway.image.topicsById.get(id)?.name;
    const isVisible =
      name === undefined ? !this.options.hidesUnknownIds || id === ZERO_UUID : this.names.namesTopic(name);
    if (isVisible) return id;
    if (this.options.isInPlace) return HIDDEN + id;
    const { of, originals } = (this.#standIns ??= { of: new Map(), originals: new Map() });
    let standIn = of.get(id);
    if (standIn === undefined) {
      of.set(id, (standIn = randomUuid(this.gateway.context.random)));
      originals.set(standIn, id);
    }
    return standIn;
  }

  #localTopicId(id: Uuid): Uuid | undefined {
    if (id.startsWith(HIDDEN)) return id.slice(HIDDEN.length);
    const name = this.gateway.image.topicsById.get(id)?.name;
    if (name === undefined) return this.#standIns?.originals.get(id) ?? id;
    return this.names.namesTopic(name) ? id : undefined;
  }

  #localStructs(structs: readonly object[], fields: readonly EntityField[], version: number): readonly object[] {
    let kept: object[] | undefined;
    for (let at = 0; at < structs.length; at++) {
      if (this.toLocal(structs[at]!, fields, version)) kept?.push(structs[at]!);
      else kept ??= structs.slice(0, at);
    }
    return kept ?? structs;
  }

  #full(type: EntityType, value: unknown, struct: Struct): unknown {
    const { names } = this;
    const text = value as string;
    switch (type) {
      case "topicName":
        return names.fullTopic(text);
      case "topicId":
        return this.fullTopicId(text);
      case "groupId":
        if (this.options.rejectsEmptyGroupId) return this.#fullUnlessEmpty(text);
        this.#hasBarePrefix ||= text === "";
        return names.full(text);
      case "transactionalId":
        return this.#fullUnlessEmpty(text);
      case "coordinatorKey":
        return names.full(text);
      case "configResource":
        if (struct["resourceType"] === ConfigResourceType.TOPIC) return names.fullTopic(text);
        return struct["resourceType"] === ConfigResourceType.GROUP ? this.#fullUnlessEmpty(text) : text;
      case "pattern":
        return names.fullPattern(text);
      case "subscription":
        return mapSubscription(value as Uint8Array, toFullName(names));
      case "assignment":
        return mapAssignment(value as Uint8Array, toFullName(names));
      case "message":
        return text;
    }
  }

  #fullUnlessEmpty(id: string): string {
    if (id !== "") return this.names.full(id);
    this.#hasEmptyId = true;
    return id;
  }

  /** Returns undefined if the value is outside the tenant. */
  #local(type: EntityType, value: unknown, struct: Struct): unknown {
    const { names } = this;
    const text = value as string;
    switch (type) {
      case "topicName":
        // An error for the whole request, or for an unknown id, has an empty name.
        return text === "" ? text : names.localTopic(text);
      case "topicId":
        return this.#localTopicId(text);
      case "groupId":
      case "transactionalId":
      case "coordinatorKey":
        return text === "" && this.#hasEmptyId ? text : names.local(text);
      case "configResource":
        if (struct["resourceType"] === ConfigResourceType.TOPIC) return names.localTopic(text);
        return struct["resourceType"] === ConfigResourceType.GROUP ? this.#local("groupId", text, struct) : text;
      case "pattern":
        return names.localPattern(text);
      case "subscription":
        return mapSubscription(value as Uint8Array, toLocalName(names));
      case "assignment":
        return mapAssignment(value as Uint8Array, toLocalName(names));
      case "message": {
        const message = names.localMessage(this.#hasBarePrefix ? text.replace(` ${names.prefix} `, "  ") : text);
        const originals = this.#standIns?.originals;
        return originals ? message.replace(/[\w-]{22}/g, (id) => originals.get(id) ?? id) : message;
      }
    }
  }
}
