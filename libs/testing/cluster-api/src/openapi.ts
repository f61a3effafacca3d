import { MOLDAU_VERSION } from "@moldau/base";
import type { Schema } from "./definition";
import { type ApiOperation, operations, summaryOf } from "./operations";

const failure: Schema = {
  type: "object",
  properties: { error_code: { type: "integer" }, message: { type: "string" } },
  required: ["error_code", "message"],
};

export function openApiDescription(): object {
  return {
    openapi: "3.1.0",
    info: {
      title: "Moldau test cluster",
      version: MOLDAU_VERSION,
      description: "The methods of moldau/testkit. Each request returns when its operation is complete.",
    },
    security: [],
    paths: Object.fromEntries(operations.map((operation) => [`/${operation.name}`, { post: described(operation) }])),
    components: { schemas: { Error: failure } },
  };
}

function described(operation: ApiOperation): object {
  const { name, description, request, response } = operation;
  const content = (schema: object): object => ({ "application/json": { schema } });
  const error = content({ $ref: "#/components/schemas/Error" });
  const success =
    response === undefined
      ? { 204: { description: "Success" } }
      : { 200: { description: "Success", content: content(response) } };
  return {
    operationId: name,
    summary: summaryOf(operation),
    description,
    requestBody: { required: request.required !== undefined, content: content(request) },
    responses: {
      ...success,
      409: { description: "The operation has failed, or its time limit has passed", content: error },
      default: { description: "The request is invalid", content: error },
    },
  };
}
