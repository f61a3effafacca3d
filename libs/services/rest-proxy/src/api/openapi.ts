import { isOptional, Type } from "@moldau/validation";
import { formats, mediaTypeOf } from "../v2/media-types";
import { type Operation, statusesOf, versionOf } from "./operation";
import { integer, text } from "./fields";

const error = Type.Object({ error_code: integer, message: text });

/** The OpenAPI description of these operations. */
export function describe(
  operations: readonly Operation[],
  { requiresAuthentication }: { requiresAuthentication: boolean },
): object {
  const paths: Record<string, Record<string, object>> = {};
  for (const each of operations) (paths[each.path] ??= {})[each.method.toLowerCase()] = described(each);
  return {
    openapi: "3.1.0",
    info: { title: "Moldau REST proxy", version: "3", description: "Versions 2 and 3 of Confluent's REST API." },
    security: requiresAuthentication ? [{ password: [] }, { token: [] }] : [],
    paths,
    components: {
      schemas: { Error: error },
      securitySchemes: {
        password: { type: "http", scheme: "basic" },
        token: { type: "http", scheme: "bearer", bearerFormat: "JWT" },
      },
    },
  };
}

function described(operation: Operation): object {
  const { path, summary, query = {}, body, responseBody, formatIn } = operation;
  const version = versionOf(operation);
  const content = (schema: object, hasFormat = false): object => {
    const v2Types = hasFormat ? formats.map(mediaTypeOf) : [mediaTypeOf()];
    const types = version === "v3" ? ["application/json"] : v2Types;
    return Object.fromEntries(types.map((type) => [type, { schema }]));
  };
  const success = (status: number): object => ({
    description: "Success",
    content: status === 204 ? undefined : responseBody && content(responseBody, formatIn === "response"),
  });
  return {
    operationId: `${version} ${summary}`.replace(/\W+(\w)/g, (_, first: string) => first.toUpperCase()),
    summary,
    tags: [version],
    parameters: [
      ...[...path.matchAll(/\{(\w+)\}/g)].map(([, name]) => ({ name, in: "path", required: true, schema: text })),
      ...Object.entries(query).map(([name, description]) => ({ name, in: "query", description, schema: text })),
    ],
    requestBody: body && { required: !isOptional(body), content: content(body, formatIn === "request") },
    responses: {
      ...Object.fromEntries(statusesOf(operation).map((status) => [status, success(status)])),
      default: { description: "Failure", content: content({ $ref: "#/components/schemas/Error" }) },
    },
  };
}
