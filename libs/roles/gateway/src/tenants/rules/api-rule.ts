import { KafkaError } from "@moldau/base";
import type { MetadataImage } from "@moldau/metadata";
import type { MappingOptions } from "../name-mapping";
import type { TenantNames } from "../tenant-names";

/** The tenant that a request comes from. */
export interface Scope {
  readonly tenant: string;
  readonly names: TenantNames;
  readonly image: MetadataImage;
  /** Whether a principal such as `User:ada` belongs to the tenant, even if it has no credentials yet. */
  isMember(principal: string): boolean;
  /** Whether the client may describe the tenant as a whole. */
  describesCluster(): boolean;
  /** Permissions on the cluster do not apply to this request, so that whatever needs them is denied. */
  withholdCluster(): void;
  /** Responds without calling the handler. */
  respond(response: object): void;
}

/**
 * An adapter maps what the schema's `entityType` marks cannot express. It changes a request before its marked fields are mapped,
 * and may return a function that changes the response after they are mapped back.
 */
export type Adapter<Request, Response> = (request: Request, scope: Scope) => ((response: Response) => void) | undefined;

export interface ApiRule extends MappingOptions {
  /** The API affects the whole cluster. It is denied, because a tenant's user has no permission on that. */
  readonly isRejected?: boolean;
  /**
   * An alias stands for its topic. Set it only if the handler authorizes each topic that it changes, also for a caller with
   * permissions on the cluster. In other APIs, an alias is a name within the tenant, for which everything is denied.
   */
  readonly resolvesAliases?: boolean;
  /** The response has the records of a fetch. */
  readonly waitsForRecords?: boolean;
  /** Clients use it to create something that a limit of the tenant counts, and are paused after a rejection. */
  readonly createsCounted?: boolean;
  /** Older requests are handled in this version, which can express the mapped request. */
  readonly versionMin?: number;
  readonly adapt?: Adapter<never, never>;
}

/** The error for a part of a request that reaches beyond the tenant. It must not depend on what exists there. */
export function outsideTenant(errorMessage: string) {
  return { errorCode: KafkaError.CLUSTER_AUTHORIZATION_FAILED, errorMessage };
}

export function notAMember({ tenant, names }: Scope, user: string) {
  return outsideTenant(
    `${user} is no user of the tenant ${tenant}. The names of its new users begin with ${names.prefix}`,
  );
}
