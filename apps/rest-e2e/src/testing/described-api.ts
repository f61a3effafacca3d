import Ajv from "ajv";
import type { Ask } from "@moldau/e2e-support";

interface Described {
  operationId: string;
  responses: Record<string, { content?: Record<string, { schema: object }> }>;
}

/** Wraps `ask` so that each success is checked against the OpenAPI description that the service serves. */
export async function describedApi(ask: Ask): Promise<{ ask: Ask; unused: Set<string> }> {
  const { paths } = (await ask<{ paths: Record<string, Record<string, Described>> }>("GET /openapi.json")).body;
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
    async ask<T>(...asked: Parameters<Ask>) {
      const answer = await ask<T>(...asked);
      if (answer.status >= 300) return answer;
      const { operationId, responses } = operations.find(({ pattern }) => pattern.test(asked[0]))!;
      const { content } = responses[answer.status]!;
      const isValid = content ? ajv.validate(content[answer.type!]!.schema, answer.body) : answer.text === "";
      if (!isValid) throw new Error(`${asked[0]}: ${ajv.errorsText()}: ${answer.text}`);
      unused.delete(operationId);
      return answer;
    },
  };
}
