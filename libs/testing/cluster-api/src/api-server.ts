import type { IncomingMessage } from "node:http";
import { nearestName } from "@moldau/base";
import {
  createHandler,
  HttpError,
  listen,
  type Listener,
  readJson,
  rejectCrossSiteRequests,
  type Route,
  validateInput,
} from "@moldau/services-kit";
import type { Schema } from "./definition";
import { withoutEnums } from "./json-values";
import { openApiDescription } from "./openapi";
import { type ApiOperation, operations } from "./operations";
import type { RemoteCluster } from "./remote-cluster";

const BODY_BYTES_MAX = 32 * 1024 * 1024;

export interface ApiOptions {
  readonly host: string;
  readonly port: number;
  /** Further host names under which callers reach the API. */
  readonly names?: readonly string[];
  /** The value of the Authorization header that every request must have. */
  readonly authorization?: string;
  readonly keepsProcessAlive?: boolean;
}

/** Opens the API's port. Requests wait for the cluster, so that a caller needs no retries once the port is open. */
export function listenForOperations(
  { names, authorization, ...address }: ApiOptions,
  cluster: Promise<RemoteCluster>,
): Promise<Listener> {
  const routes: Route[] = [
    { method: "GET", path: "/openapi.json", handle: openApiDescription },
    { method: "GET", path: "/readyz", handle: () => cluster.then(() => ({})) },
    ...operations.map((operation) => routeOf(operation, cluster)),
  ];
  const before = (request: IncomingMessage): void => {
    if (authorization !== undefined && request.headers.authorization !== authorization)
      throw new HttpError(401, "this cluster belongs to a test run; reach it with connectCluster()");
    rejectWebPages(request);
    rejectCrossSiteRequests(request, { names }, "pass it with --name");
    rejectUnknownPath(request, routes);
  };
  return listen({ ...address, handle: createHandler({ routes, before }) });
}

/** Throws an `HttpError` that names the first invalid field. */
export function validate(schema: Schema, value: unknown): unknown {
  return validateInput(schema as Parameters<typeof validateInput>[0], value);
}

function routeOf(operation: ApiOperation, cluster: Promise<RemoteCluster>): Route {
  const schema = withoutEnums(operation.request);
  return {
    method: "POST",
    path: `/${operation.name}`,
    async handle({ request }) {
      const fields = validate(schema, (await readJson(request, BODY_BYTES_MAX)) ?? {});
      const started = await cluster;
      return started.call(operation, fields).catch((error: Error) => Promise.reject(httpErrorOf(error)));
    },
  };
}

function httpErrorOf({ code, message }: NodeJS.ErrnoException): HttpError {
  return new HttpError(code === "ERR_INVALID_ARG_VALUE" ? 400 : 409, message);
}

/**
 * Rejects requests that a web page has made. Every operation is a POST, to which a browser always adds `Origin` (Fetch
 * standard, "append a request Origin header").
 */
function rejectWebPages({ headers }: IncomingMessage): void {
  const { origin, "sec-fetch-site": site = "none" } = headers;
  if (origin !== undefined || site !== "none") throw new HttpError(403, "requests from web pages are not allowed");
}

function rejectUnknownPath({ url = "/" }: IncomingMessage, routes: readonly Route[]): void {
  const paths = routes.map(({ path }) => path);
  if (paths.includes(url)) return;
  if (url.includes("?"))
    throw new HttpError(400, "the API has no query parameters; send the arguments as a JSON object");
  const nearest = nearestName(url, paths);
  const remedy = nearest === undefined ? "GET /openapi.json lists the operations" : `did you mean ${nearest}?`;
  throw new HttpError(404, `the API has no ${url}; ${remedy}`);
}
