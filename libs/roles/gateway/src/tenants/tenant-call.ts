// One request of a tenant's user. Handlers and the other roles see only full names.
import { KafkaError } from "@moldau/base";
import type { MetadataImage } from "@moldau/metadata";
import {
  apis,
  chunksOf,
  type EntityFields,
  entityFields,
  Reader,
  readResponseHeader,
  type TaggedField,
  Writer,
} from "@moldau/protocol";
import { AclOperation, AclResourceType, CLUSTER_NAME } from "@moldau/security";
import { aliasTableOf, tenantOf } from "@moldau/tenants";
import type { Gateway } from "../gateway";
import { type Call, decode, encodeResponse, type ResponseFrame } from "../requests/call";
import { CloseConnection } from "../requests/channel";
import { NameMapping } from "./name-mapping";
import { denyRevokedTopics } from "./revoked-reads";
import type { Adapter, ApiRule, Scope } from "./rules/api-rule";
import { apiRules } from "./rules/api-rules";
import { callsOf, mapCalls } from "./rules/call-rules";
import type { TenantNames } from "./tenant-names";
import { type TenantMapping, TenantUser } from "./tenant-user";

let table: Map<number, EntityFields> | undefined;

/** Returns the marked fields, by API key. The table is built for the first tenant. */
export function markedFields(): Map<number, EntityFields> {
  return (table ??= entityFields());
}

/**
 * Confines a call to the tenant of its user. Most requests are decoded, mapped and encoded again before the handler runs, and their
 * responses afterwards, so a handler needs to know nothing of tenants. Those with records are mapped in `decode` and `encodeResponse`.
 */
export class TenantCall implements Scope, TenantMapping {
  readonly #rule: ApiRule;
  readonly #fields: EntityFields;
  readonly #mapping: NameMapping;
  readonly #clientVersion: number;
  /** The functions that change the response after its names are mapped. */
  #responseAdapters: ((response: object) => void)[] | undefined;
  /** A response from the API's rule, which replaces that of the handler. */
  #ownResponse: object | undefined;
  readonly #imageAtStart: MetadataImage;

  /** @throws CloseConnection if the API has no rule */
  constructor(
    private readonly call: Call,
    private readonly gateway: Gateway,
    private readonly user: TenantUser,
  ) {
    const rule = apiRules.get(call.apiKey);
    if (rule === undefined)
      throw new CloseConnection(`API key ${call.apiKey} is not served for tenants`, "unsupported");
    this.#rule = rule;
    this.#fields = markedFields().get(call.apiKey)!;
    this.#mapping = new NameMapping(rule.resolvesAliases ? user.namesWithAliases : user.names, gateway, rule);
    this.#imageAtStart = gateway.image;
    this.#clientVersion = call.version;
  }

  get tenant(): string {
    return this.user.membership.name;
  }

  get names(): TenantNames {
    return this.#mapping.names;
  }

  get image(): MetadataImage {
    return this.gateway.image;
  }

  isMember(principal: string): boolean {
    const membership = tenantOf(this.image, principal);
    return membership?.name === this.tenant && !membership.isBlocked;
  }

  describesCluster(): boolean {
    const { access } = this.gateway;
    return access.allows(this.user.confined, AclOperation.DESCRIBE, AclResourceType.CLUSTER, CLUSTER_NAME, {
      quiet: true,
    });
  }

  /** Removes the user's permissions on the cluster for this call, whose handler would otherwise expose the whole cluster. */
  withholdCluster(): void {
    this.call.requester = this.user.requester;
  }

  respond(response: object): void {
    this.#ownResponse = response;
  }

  /** Gives the call its full names. Returns a response if the handler must not run. */
  begin(): ResponseFrame | undefined {
    const { call } = this;
    const rule = this.#rule;
    if (!rule.isRejected) call.requester = this.user.confined;
    // Requests with records are not encoded again. Their handlers call the mapping on the decoded messages.
    if (rule.isInPlace) return void (call.mapping = this);
    const api = apis.get(call.apiKey)!;
    if (this.#fields.request.length === 0 && rule.adapt === undefined && !isCarrier(api.name)) return undefined;
    const request = decode(call, api.readRequest) as { unknownTags?: TaggedField[] };
    const adapted = (rule.adapt as Adapter<object, object> | undefined)?.(request, this);
    if (adapted !== undefined) this.#responseAdapters = [adapted];
    if (request.unknownTags !== undefined)
      (this.#responseAdapters ??= []).push(mapCalls(api.name, request, this, this.#mapping));
    if (this.#ownResponse !== undefined) return encodeResponse(call, api.writeResponse, this.#ownResponse);
    this.mapRequest(request);
    const writer = new Writer();
    call.version = Math.max(call.version, rule.versionMin ?? 0);
    api.writeRequest(writer, request, call.version);
    call.body = writer.toBytes();
    return undefined;
  }

  /** Gives the handler's response the tenant's names. */
  finish(frame: ResponseFrame): ResponseFrame {
    if (this.#rule.isInPlace || frame === null || this.#ownResponse !== undefined) return frame;
    const { call } = this;
    const traffic = call.client.tenantTraffic;
    const mayBeRejected = this.#rule.createsCounted && traffic?.pausesRejections;
    if (this.#fields.response.length === 0 && this.#responseAdapters === undefined && !mayBeRejected) return frame;
    const api = apis.get(call.apiKey)!;
    const reader = new Reader(Buffer.concat(chunksOf(frame)));
    readResponseHeader(reader, call.apiKey, call.version);
    const response = api.readResponse(reader, call.version) as object;
    if (mayBeRejected && hasPolicyViolation(response)) traffic.countRejection(call.channel);
    this.mapResponse(response);
    for (const adapt of this.#responseAdapters ?? []) adapt(response);
    call.version = this.#clientVersion;
    return encodeResponse(call, api.writeResponse, response);
  }

  mapRequest(request: object): void {
    this.#mapping.toFull(request, this.#fields.request, this.call.version);
  }

  mapResponse(response: object): void {
    const { image } = this;
    if (this.#rule.waitsForRecords && image !== this.#imageAtStart) denyRevokedTopics(response, this.names, image);
    this.#mapping.toLocal(response, this.#fields.response, this.call.version);
  }
}

function hasPolicyViolation(part: object): boolean {
  if ((part as { errorCode?: number }).errorCode === KafkaError.POLICY_VIOLATION) return true;
  return Object.values(part).some(
    (value) =>
      Array.isArray(value) && value.some((each) => typeof each === "object" && hasPolicyViolation(each as object)),
  );
}

const carriers = new Map<string, boolean>();

/** Whether the API can carry one of Moldau's extension calls in a tagged field. */
function isCarrier(api: string): boolean {
  if (!carriers.has(api)) carriers.set(api, callsOf(api).length > 0);
  return carriers.get(api)!;
}

/**
 * Returns undefined for a user of the cluster, which costs one comparison while the metadata are unchanged.
 * @throws CloseConnection if the user may not send requests here
 */
export function tenantCallOf(call: Call, gateway: Gateway, forControllers: boolean): TenantCall | undefined {
  const { client, requester } = call;
  const { image } = gateway;
  let known = client.tenancy;
  if (known?.offset !== image.offset || known.requester !== requester) {
    const membership = tenantOf(image, requester.principal);
    known = client.tenancy = {
      offset: image.offset,
      requester,
      user: membership && new TenantUser(membership, requester, aliasTableOf(image, membership.name)),
    };
  }
  const { user } = known;
  if (user === undefined) return undefined;
  const { name, isBlocked } = user.membership;
  if (isBlocked)
    throw new CloseConnection(`${requester.principal} no longer has access to the tenant ${name}`, "login");
  if (forControllers)
    throw new CloseConnection(`the users of the tenant ${name} cannot use a listener of controllers`, "login");
  return new TenantCall(call, gateway, user);
}
