// What a row of `extensionCalls` declares.

/** An ACL that the caller must have. */
export interface NeededAcl {
  readonly operation: "READ" | "DESCRIBE" | "ALTER";
  readonly type: "CLUSTER" | "GROUP";
  /** The name of the group; absent for the cluster. */
  readonly name?: string;
  /** A denial is not logged, because it is expected in normal operation. */
  readonly quiet?: boolean;
}

export interface NeededAcls {
  /** A denial has the error code for the type of the last one. */
  readonly anyOf: readonly NeededAcl[];
  /** The message of a denial. Without one, the carrier is handled as if it had no tag. */
  readonly denial?: string;
}

/**
 * - `carrier`: the call only changes the Kafka request that carries it, and needs the ACLs of that request.
 * - `filtered`: any client may make the call. The handler omits what the client may not describe.
 */
export type CallPermission = "carrier" | "filtered" | NeededAcls;

/** Undefined if the carrier is handled as if it had no tag. A problem is returned as INVALID_REQUEST. */
export type ReadRequest<Request> = { readonly request: Request } | { readonly problem: string } | undefined;

export interface ExtensionCall<Request, Response> {
  /** The Kafka requests that carry the call. A tag identifies a call only within one request. */
  readonly carriers: readonly string[];
  readonly tag: number;
  /** The size limit of the request. Longer data are not decoded. */
  readonly bytesMax: number;
  readonly encoding: "json" | "text" | "empty";
  /** The schema of the request. `value` is null if the data are too long or cannot be decoded. */
  readonly read: (value: unknown) => ReadRequest<Request>;
  readonly permission: (request: Request) => CallPermission;
  /** The schema of the response, which is JSON. Undefined if another system uses the tag for something else. */
  readonly readResponse: (value: unknown) => Response | undefined;
}

export function call<Request, Response>(
  row: Omit<ExtensionCall<Request, Response>, "encoding" | "readResponse"> & Partial<ExtensionCall<Request, Response>>,
): ExtensionCall<Request, Response> {
  return { encoding: "json", readResponse: (value) => (value ?? undefined) as Response | undefined, ...row };
}

/** Declares a call without arguments. A client makes it by sending its tag. */
export const MARKER = { bytesMax: 0, read: () => ({ request: true as const }) };
