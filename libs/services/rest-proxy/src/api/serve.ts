// The steps around every operation: authentication, media type, body validation and error translation.
import type { IncomingMessage } from "node:http";
import { KafkaClientError } from "@moldau/client";
import {
  type Exchange,
  type Authenticator,
  parseJson,
  readBody,
  Reply,
  type Route,
  validateBody,
} from "@moldau/services-kit";
import type { ClientPool } from "../clients";
import type { Instances } from "../consumers/instances";
import type { Limits } from "../options";
import { responseTypeFor } from "../v2/media-types";
import { found, httpErrorOf } from "./errors";
import type { Lease, Memory } from "./memory";
import { type RequestContext, type Operation, statusesOf, versionOf } from "./operation";

export interface Dependencies {
  readonly authenticator: Authenticator;
  readonly pool: ClientPool;
  readonly instances: Instances;
  readonly memory: Memory;
  readonly limits: Limits;
}

const TOPIC_LENGTH_MAX = 249;

export function routeOf(operation: Operation, parts: Dependencies): Route {
  return {
    method: operation.method,
    // OpenAPI's `{name}` becomes the router's `:name`, and a literal colon is doubled.
    path: operation.path.replaceAll(":", "::").replace(/\{(\w+)\}/g, ":$1"),
    async handle(exchange) {
      const memory = parts.memory.lease();
      try {
        const result = await serve(operation, exchange, memory, parts);
        return result instanceof Reply ? result : Reply.json(statusesOf(operation)[0]!, result);
      } catch (error) {
        throw error instanceof KafkaClientError ? httpErrorOf(error, versionOf(operation)) : error;
      } finally {
        memory.release();
      }
    },
  };
}

async function serve(operation: Operation, exchange: Exchange, memory: Lease, parts: Dependencies): Promise<unknown> {
  const { request, response, params } = exchange;
  const { instances, limits } = parts;
  const caller = await parts.authenticator.authenticate(request);
  if (params.topic_name)
    exchange.trace?.span?.setAttribute("messaging.destination.name", params.topic_name.slice(0, TOPIC_LENGTH_MAX));
  if (versionOf(operation) === "v2") response.setHeader("content-type", responseTypeFor(request.headers.accept));
  const { body, raw } = await bodyOf(operation, () => readBody(request, limits.requestBytesMax, memory.take));
  // The body may have taken any time to arrive.
  await caller.confirm();
  return parts.pool.use(caller, async (clients) => {
    const { cluster_id: id } = params;
    if (id !== undefined) found(id === (await clients.clusterId()) || undefined, `Cluster ${id}`);
    const origin = originOf(request);
    return operation.handle({ caller, clients, instances, limits, memory, body, raw, origin, ...exchange });
  });
}

async function bodyOf(
  operation: Operation,
  read: () => Promise<Buffer>,
): Promise<Pick<RequestContext, "body" | "raw">> {
  const schema = operation.isStream ? undefined : operation.body;
  if (schema === undefined) return { body: undefined, raw: { bytes: Buffer.alloc(0), text: "" } };
  const raw = { bytes: await read(), text: "" };
  const value = parseJson(raw.bytes, (text) => JSON.parse((raw.text = text)));
  return { body: validateBody(schema, value), raw };
}

/** Used only for links in the response to the same caller, so the headers need not be trusted. */
function originOf({ headers, socket }: IncomingMessage): string {
  const first = (name: string): string | undefined => headers[name]?.toString().split(",")[0];
  const scheme = first("x-forwarded-proto") ?? ("encrypted" in socket ? "https" : "http");
  return `${scheme}://${first("x-forwarded-host") ?? headers.host ?? `localhost:${socket.localPort}`}`.slice(0, 300);
}
