import { type Exchange, HttpError, type Method } from "@moldau/services-kit";
import type { Herder } from "../herder/herder";
import type { ConnectorOperation, Permissions } from "../security/permissions";
import type { StoredConnector } from "../state/config-state";

/** An authenticated request. */
export interface Call extends Pick<Exchange, "params" | "query"> {
  readonly herder: Herder;
  readonly permissions: Permissions;
  readonly body: Buffer;
  /** What the request is about, for the audit log. It begins with the parameters of the path. */
  readonly names: string[];
  /** Sends a GET request with the caller's credentials to another worker, and resolves with its JSON. */
  getFrom(this: void, worker: string, path: string): Promise<unknown>;
}

export interface WorkerRoute {
  readonly method: Method;
  readonly path: string;
  /** The permission that the caller needs for the connector in the path. Routes without one check for themselves. */
  readonly needs?: ConnectorOperation;
  /** Marks a route that changes nothing although its method is not GET. */
  readonly isReadOnly?: true;
  /** How long a forwarded request may take, if that is longer than usual. */
  readonly timeoutMs?: number;
  /** If the handler throws `Elsewhere`, the request is forwarded to the worker that the error names. */
  handle(call: Call): unknown;
}

/** Returns the connector in the path, or throws status 404. The message differs between routes, as in Kafka. */
export function connectorOf(
  { herder, params }: Call,
  message = `Connector ${params.connector} not found`,
): StoredConnector {
  const connector = herder.store.config.connectors.get(params.connector!);
  if (connector === undefined) throw new HttpError(404, message);
  return connector;
}

export const flagOf = ({ query }: Call, name: string, otherwise = false): boolean =>
  query.has(name) ? query.get(name)!.toLowerCase() === "true" : otherwise;
