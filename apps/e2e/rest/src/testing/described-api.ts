import Ajv from "ajv";
import type { Ask } from "@moldau/e2e-support";

interface Described {
  operationId: string;
  responses: Record<string, { content?: Record<string, { schema: object }> }>;
}

/** Wraps `send` so that each successful response is checked against the service's OpenAPI description. */
export async function describedApi(send: Ask): Promise<{ send: Ask; unused: Set<string> }> {
  const { paths } = (await send<{ paths: Record<string, Record<string, Described>> }>("GET /openapi.json")).body;
  const operations = Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, described]) => ({
      pattern: new RegExp(`^${method} ${path.replace(/\{\w+\}/g, "(?!-/)[^/?]+")}(\\?|$)`, "i"),
      ...described,
    })),
  );
  const unused = new Set(operations.map(({ operationId }) => operationId));
  expect(unused.size).toBe(operations.length);
  const ajv = new Ajv({ allowUnionTypes: true });
  return {
    unused,
    async send<T>(...sent: Parameters<Ask>) {
      const response = await send<T>(...sent);
      if (response.status >= 300) return response;
      const { operationId, responses } = operations.find(({ pattern }) => pattern.test(sent[0]))!;
      const { content } = responses[response.status]!;
      const isValid = content ? ajv.validate(content[response.type!]!.schema, response.body) : response.text === "";
      if (!isValid) throw new Error(`${sent[0]}: ${ajv.errorsText()}: ${response.text}`);
      unused.delete(operationId);
      return response;
    },
  };
}
