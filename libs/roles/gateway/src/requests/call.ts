import type { NodeId, Piece } from "@moldau/base";
import type { FetchContext } from "@moldau/fetch";
import type { ExchangeMemory } from "@moldau/net";
import {
  apis,
  BudgetError,
  ErrorCounts,
  ProtocolError,
  type ReadBudget,
  Reader,
  UNLIMITED,
  Writer,
  writeResponseHeader,
} from "@moldau/protocol";
import type { CallContext } from "@moldau/rpc";
import type { Requester } from "@moldau/security";
import type { Span } from "@moldau/telemetry";
import type { AdvertisedEndpoint, AdvertisedEndpoints } from "../advertise";
import type { TrackedConnection } from "../clients/client-table";
import type { BatchSampler } from "../pipeline/batch-sampler";
import type { TrafficEntry } from "../pipeline/client-traffic";
import type { AppendOrder } from "../routing/append-order";
import type { FetchingClient } from "../subscriptions/fetching-client";
import type { TenantTraffic } from "../tenants/tenant-traffic";
import type { TenantMapping, TenantUser } from "../tenants/tenant-user";
import type { Fetcher } from "../traces/fetcher";
import { type Channel, CloseConnection } from "./channel";
import type { Hops } from "./hop";
import { remedy } from "./request-budgets";

/** One request of a client, from the decoded header until its response is queued. */
export interface Call extends Hops {
  readonly apiKey: number;
  /** The version, the body and the requester are replaced for a tenant's user; see `TenantCall`. */
  version: number;
  readonly correlationId: number;
  readonly clientId: string | null;
  /**
   * The request body, a view of the frame. If the handler calls `memory.frameIsFree`, it is valid until the response is
   * returned.
   */
  body: Uint8Array;
  /** Bounds what decoding the body may cost. */
  readonly budget: ReadBudget;
  /** The principal and host that the request is authorized as. */
  requester: Requester;
  /** Set if a tenant's names are mapped when the request is decoded and the response is encoded. */
  mapping?: TenantMapping | undefined;
  /** The client has authenticated with a delegation token. */
  readonly byDelegationToken: boolean;
  /** The name of the principal without its type, for quotas. */
  readonly user: string;
  /** One object per connection. */
  readonly client: ClientInformation;
  readonly listener: string;
  /** The node this connection's port stands for; undefined on a bootstrap port. */
  readonly targetNode: NodeId | undefined;
  /** Undefined if the request is not sampled. */
  span: Span | undefined;
  /** The request's header has a trace context, which takes precedence over those of its records. */
  readonly namesTrace?: boolean;
  /** The request's spans in other traces. They end with its own. */
  otherSpans: readonly Span[] | undefined;
  /** The first error in the response. A failed request is traced even if it was not sampled. */
  failure: Failure | undefined;
  /** An error with which the gateway only makes the client retry, here or at another gateway. It is no failure. */
  routineError?: number;
  /** The request has been counted among the slow and failed ones. */
  isListed?: boolean;
  /** The pause that quotas have imposed on the connection since its previous response. Unit: ms. */
  throttleMs: number;
  /** The body as it was first decoded, and the session of a Fetch request, from which a trace takes its topics and group. */
  decoded?: unknown;
  fetchSession: Pick<FetchContext, "partitions"> | undefined;
  /** Earlier than `startedMs` if the request has waited for a quota or a blocked event loop (monotonic ms). */
  readonly arrivedMs: number;
  /** When the gateway began to handle the request (monotonic ms). */
  readonly startedMs: number;
  /** When the request began to wait because its connection was muted (monotonic ms); 0 if it did not wait. */
  readonly heldSinceMs: number;
  /** The wait that the client requested, which does not count towards the slow-request threshold. Unit: ms. */
  requestedWaitMs: number;
  /** The error codes of the response, set when it is encoded or relayed. */
  errors?: ErrorCounts | undefined;
  /** The group of a request that is forwarded to the coordinator of one group. */
  groupId?: string | undefined;
  /** Aborted when the client disconnects. */
  readonly signal: AbortSignal;
  /** The memory of the request and its response; see `ExchangeMemory`. */
  readonly memory: ExchangeMemory;
  /** The client's connection, for throttling. */
  readonly channel: Channel;
  /** Processing time before the first wait; measured only while there are quotas. Unit: ms. */
  workMs: number;
  /** Processing time after the first wait, where it is known. Only the limits of tenants count it. Unit: ms. */
  laterWorkMs: number;
}

interface Failure {
  /** Kafka's name of the error, or the class of the exception that closes the connection. */
  readonly type: string;
  readonly message?: string;
  readonly errorCode?: number;
  readonly topic?: string | undefined;
  /** The leader of the partition with the error; -1 if there is none. */
  readonly leaderId: NodeId;
}

/** The part of a call that is needed to decode the request and encode the response. */
export type Request = Pick<
  Call,
  "apiKey" | "version" | "correlationId" | "body" | "budget" | "mapping" | "errors" | "decoded"
>;

/** The program at the other end of a connection. */
export interface ClientInformation extends TrackedConnection {
  readonly port: number;
  /** The address as Node writes it; `Requester.host` is the form that ACLs use. */
  readonly address?: string;
  /** The name that the client gave with ApiVersions 3 or later. */
  softwareName?: string;
  softwareVersion?: string;
  /** The client id in the requests of its authentication. */
  loginClientId?: string | null;
  /** The group of clients that receive the same addresses from standalone gateways; see `shareOf`. */
  share?: number;
  /** The connection's requests at a standalone gateway since the last load report; see `countLoad`. */
  load?: number;
  carriesRecords?: boolean;
  /** The connection's Produce and Fetch requests are rejected until then, so that it requests metadata. Monotonic ms. */
  redirectedUntilMs?: number;
  /** Keeps the connection's batches in order; undefined until its first Produce request. */
  appendOrder?: AppendOrder;
  /** Set while a Produce request is routed or examined over several event-loop iterations. Resolves when the latest one has been sent on. */
  routing?: Promise<void> | undefined;
  sampler?: BatchSampler;
  /** Set by its first Fetch request, to identify the group of its deliveries. */
  fetcher?: Fetcher;
  /** Set by its first Fetch request. */
  fetching?: FetchingClient;
  /** The client's entry in `ClientTraffic`; undefined until its first Produce or Fetch request. */
  traffic?: TrafficEntry;
  /** Set while the connection counts towards a tenant's limits. */
  tenantTraffic?: TenantTraffic | undefined;
  /** The tenant of the requester in the metadata at `offset`; `user` is undefined if it has none. */
  tenancy?: { readonly offset: number; readonly requester: Requester; readonly user: TenantUser | undefined };
}

/** The pieces of a response frame; null if the protocol has no response (acks=0). */
export type ResponseFrame = Piece[] | null;

/**
 * Decodes the body of a call with the codec of its API, within its budget.
 * @throws CloseConnection if it is malformed or exceeds the budget
 */
export function decode<T>(call: Request, read: (reader: Reader, version: number) => T): T {
  try {
    const request = read(new Reader(call.body, 0, call.budget), call.version);
    call.mapping?.mapRequest(request as object);
    call.decoded ??= request;
    return request;
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    if (error instanceof BudgetError) {
      const what = `request rejected: ${error.message}${remedy(call.apiKey, error.exceeded)}`;
      throw new CloseConnection(what, "over-budget");
    }
    const what = `malformed request, API key ${call.apiKey} version ${call.version}: ${error.message}`;
    throw new CloseConnection(what, "malformed");
  }
}

type Write<T> = (writer: Writer, message: T, version: number) => void;

/** Encodes the response to a call: the header, then the message. */
export function encodeResponse<T>(call: Request, write: Write<T>, message: T): Uint8Array[] {
  return written(call, write, message).chunks();
}

/** Works like `encodeResponse`, for messages with parts that may lie in files. */
export function encodeResponseWithFiles<T>(call: Request, write: Write<T>, message: T): Piece[] {
  return written(call, write, message).pieces();
}

function written<T>(call: Request, write: Write<T>, message: T): Writer {
  const writer = new Writer();
  writeResponseHeader(writer, call.apiKey, call.version, { correlationId: call.correlationId });
  call.mapping?.mapResponse(message as object);
  writer.errors = call.errors = new ErrorCounts();
  write(writer, message, call.version);
  return writer;
}

/** Puts a response header before a body that another role has written in the client's version. */
export function relay(call: Request, body: Uint8Array): Uint8Array[] {
  call.errors = errorsIn(call, body);
  const writer = new Writer();
  writeResponseHeader(writer, call.apiKey, call.version, { correlationId: call.correlationId });
  return [...writer.chunks(), body];
}

/** Decoding this many elements takes a few milliseconds. The error codes after them are not counted. */
const COUNTING_BUDGET: ReadBudget = { ...UNLIMITED, elements: 20_000 };

function errorsIn({ apiKey, version }: Request, body: Uint8Array): ErrorCounts {
  const reader = new Reader(body, 0, COUNTING_BUDGET);
  const errors = (reader.errors = new ErrorCounts());
  try {
    apis.get(apiKey)!.readResponse(reader, version);
  } catch (error) {
    // Counting must not fail a response, which may also have values that only its client can represent.
    if (!(error instanceof ProtocolError)) throw error;
  }
  return errors;
}

/** The endpoints that leader hints name (KIP-951), each node once. */
export function nodeEndpoints(nodeIds: Iterable<NodeId>, endpoints: AdvertisedEndpoints): AdvertisedEndpoint[] {
  return [...new Set(nodeIds)].flatMap((nodeId) => endpoints.of(nodeId) ?? []);
}

/** The context of a call to another role on behalf of a request. */
export function callContext(
  call: Call,
  { context }: { readonly context: { readonly nodeId: NodeId } },
  deadlineMs = 0,
  lingerMs = 0,
): CallContext {
  const { signal, span } = call;
  return { traceparent: span?.traceparent ?? "", deadlineMs, lingerMs, callerNodeId: context.nodeId, signal };
}
