import { type Clock, KafkaError, type KafkaErrorCode, type Random } from "@moldau/base";
import type { Config } from "@moldau/config";
import type { KafkaCall } from "@moldau/contracts";
import type { ControlSettings, MayUseTopic, NewUuid } from "@moldau/control";
import type { AuditLog } from "@moldau/host";
import type { DelegationTokenImage, MetadataImage } from "@moldau/metadata";
import type { PolicyRules } from "@moldau/policies";
import type { QuotaClient } from "@moldau/quotas";
import {
  type Access,
  type AclOperation,
  AclResourceType,
  CLUSTER_NAME,
  denialFor,
  type Requester,
} from "@moldau/security";
import { type Draft, ProtocolError, Reader, Writer } from "@moldau/protocol";
import type { Logger } from "@moldau/telemetry";
import { aliasReserving, tenantOf, tenantOwning } from "@moldau/tenants";
import type { Balancer } from "../balancer/start-balancer";
import type { DelegationTokens } from "../delegation-tokens";
import type { ControllerQueue } from "../metadata/controller-queue";
import type { Quorum, VoterChanges } from "../quorum";
import type { WantedLevel } from "../nodes/unsupported-levels";
import type { surveyLogs, SurveyRequest } from "../replicas/survey-logs";
import { runInTurns, nextTurn } from "../turns";
import { recordChange } from "./audited-changes";
import { writeInSteps } from "./write-in-steps";

/** The objects that request handlers use. */
export interface ControllerContext {
  readonly queue: Pick<ControllerQueue, "decide">;
  readonly settings: ControlSettings;
  /** The static configuration of this process, which is part of effective configurations. */
  readonly config: Pick<Config, "given">;
  readonly policyRules: PolicyRules;
  readonly log: Pick<Logger, "warn">;
  readonly quorum: Pick<Quorum, "describe" | "controllers" | "convertStaticVoters">;
  readonly voterChanges: Pick<VoterChanges, "add" | "remove">;
  /** Returns "" until the metadata log contains the cluster id. */
  clusterId(): string;
  readonly access: Access;
  readonly audit?: AuditLog | undefined;
  readonly tokens: DelegationTokens;
  readonly clock: Pick<Clock, "nowMs">;
  readonly random: Random;
  readonly newUuid: NewUuid;
  readonly mutations: Mutations;
  readonly balancer: Pick<Balancer, "active">;
  /** The committed metadata. */
  image(): MetadataImage;
  surveyLogs(request: SurveyRequest): ReturnType<typeof surveyLogs>;
  /** Why some node cannot work with these feature levels; undefined if all can. */
  unsupportedLevels(wanted: readonly WantedLevel[]): Promise<string | undefined>;
  /** Whether a name is an IP address or can be resolved. */
  isHost(name: string): Promise<boolean>;
}

/** The client that sent a request. */
export interface Client extends QuotaClient, Requester {
  /** The client has authenticated with a delegation token, which gives fewer permissions than a password (KIP-48). */
  readonly byDelegationToken: boolean;
}

/** The controller mutation quotas (KIP-599). */
export interface Mutations {
  of(client: QuotaClient & Pick<Requester, "tenant">, version: RequestVersion): RequestMutations;
}

/** From `strictSince` on, a request above the quota gets an error. Older versions do not know that error, and are only throttled. */
export interface RequestVersion {
  readonly version: number;
  readonly strictSince: number;
}

/** The quota of the client that sent a request. */
export interface RequestMutations {
  /** Counts the partitions that the request creates or deletes. Returns false if the quota rejects them. */
  readonly admit: (partitions: number) => boolean;
  /** How long the client must wait now before its next request. Unit: ms. */
  throttleTimeMs(): number;
}

/** A response, and the offset of the changes; undefined if there are none. */
export interface Answered<S> {
  readonly response: Draft<S>;
  readonly offset: number | undefined;
  /** The delegation token that has changed, for the audit log. Most responses do not name it. */
  readonly token?: DelegationTokenImage | undefined;
}

export interface AnsweredBytes {
  readonly body: Uint8Array;
  readonly offset: number | undefined;
}

/** Handles the requests of one API. Called only on the active controller. */
export type ControllerApi = (call: KafkaCall, context: ControllerContext) => Promise<AnsweredBytes>;

export interface ControllerApiParts<Q, S> {
  read(reader: Reader, version: number): Q;
  write(writer: Writer, message: Draft<S>, version: number): void;
  /** Decides an authorized request, usually through `context.queue`. */
  answer(request: Q, context: ControllerContext, version: number, client: Client): Promise<Answered<S>>;
  /** The operation on the cluster that the client must be authorized for. */
  readonly needs?: AclOperation;
  /** Builds the response for an error that concerns the whole request. `request` is undefined if it could not be decoded. */
  refuse(errorCode: KafkaErrorCode, errorMessage: string, request?: Q): Draft<S>;
}

/** For larger requests, decoding, decision and encoding run in separate event-loop iterations. */
const LARGE_BYTES = 16 * 1024;

/** Combines the codecs of an API with its decision. A malformed request gets INVALID_REQUEST. */
export function controllerApi<Q, S>(parts: ControllerApiParts<Q, S>): ControllerApi {
  return async (call, context) => {
    const { apiVersion } = call;
    const encode = (response: Draft<S>) => {
      const writer = new Writer();
      parts.write(writer, response, apiVersion);
      return writer.toBytes();
    };
    const answered = async (response: Draft<S>, offset?: number) => ({
      body: await runInTurns(writeInSteps(response, encode)),
      offset,
    });
    const isLarge = call.body.length > LARGE_BYTES;
    if (isLarge) await nextTurn();
    let request: Q;
    try {
      request = parts.read(new Reader(call.body), apiVersion);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      return answered(parts.refuse(KafkaError.INVALID_REQUEST, error.message));
    }
    if (isLarge) await nextTurn();
    const client = clientOf(call);
    if (parts.needs !== undefined && !mayUseCluster(context, client, parts.needs)) {
      const { errorCode, errorMessage } = denialFor[AclResourceType.CLUSTER];
      return answered(parts.refuse(errorCode, errorMessage, request));
    }
    const { response, offset, token } = await parts.answer(request, context, apiVersion, client);
    if (context.audit !== undefined) recordChange(context.audit, call, { request, response, offset, token });
    if (isLarge) await nextTurn();
    return answered(response, offset);
  };
}

/**
 * Whether the client is authorized for `operation` on the cluster. Set `quiet` if another permission may allow the request, so
 * that a denial is not logged.
 */
export function mayUseCluster(
  { access }: Pick<ControllerContext, "access">,
  client: Requester,
  operation: AclOperation,
  options?: { quiet: boolean },
): boolean {
  return access.allows(client, operation, AclResourceType.CLUSTER, CLUSTER_NAME, options);
}

/**
 * Returns the authorization check for topics. A client that is authorized for `ofCluster` on the cluster needs no ACL for a
 * topic.
 */
export function topicRights(
  context: Pick<ControllerContext, "access" | "image">,
  client: Requester,
  ofCluster?: AclOperation,
): MayUseTopic {
  const { access } = context;
  // A tenant's administrator has that permission without an ACL, so it must not override a DENY for the topic.
  const mayUseAll = (operation: AclOperation) =>
    (client.tenant === undefined || !tenantOf(context.image(), client.principal)?.admin) &&
    mayUseCluster(context, client, operation, { quiet: true });
  const mayUse: MayUseTopic = (operation, name) => access.allows(client, operation, AclResourceType.TOPIC, name);
  if (!access.isOn) return () => true;
  if (ofCluster === undefined || !mayUseAll(ofCluster)) return mayUse;
  if (client.tenant === undefined) return () => true;
  // The topology of a streams group may name an offered topic, which a permission on the tenant does not cover.
  const isOwn = (name: string) =>
    tenantOwning(context.image(), name)?.name === client.tenant && !aliasReserving(context.image(), name);
  return (operation, name) => isOwn(name) || mayUse(operation, name);
}

/** Quotas use the name of the principal without its type. */
function clientOf({ principal, clientId, clientHost, byDelegationToken, confinement }: KafkaCall): Client {
  const user = principal.slice(principal.indexOf(":") + 1);
  return { user, clientId, principal, host: clientHost, byDelegationToken, tenant: confinement?.tenant };
}
