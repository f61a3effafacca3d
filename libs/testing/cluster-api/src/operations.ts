// The operations of the HTTP API: the methods of a cluster, those of its faults, and one that returns its properties.
import { testkit } from "./generated/testkit";
import type { Operation, Schema } from "./definition";

export type ApiOperation = Operation &
  (
    | { readonly target: "cluster" }
    | { readonly target: "fault"; readonly method: string }
    | { readonly target: "properties" }
  );

const FURTHER_PROPERTIES: Record<string, Schema> = {
  apiUrl: { type: "string", description: "The address of this API." },
  bootstrapServers: { type: "string", description: "`bootstrap` with commas, as `bootstrap.servers` takes it." },
};

const describe: ApiOperation = {
  target: "properties",
  name: "describe",
  description: "Returns the addresses, credentials and nodes of the cluster.",
  parameters: [],
  request: { type: "object", properties: {}, additionalProperties: false },
  response: {
    type: "object",
    properties: { ...FURTHER_PROPERTIES, ...testkit.properties.properties },
    required: [...Object.keys(FURTHER_PROPERTIES), ...(testkit.properties.required ?? [])],
  },
};

/**
 * Adapts a method of the testkit's fault objects to the HTTP API, which names a fault by its id. For example, `hits` becomes
 * `faultHits`.
 */
function withFaultId(method: Operation): ApiOperation {
  const faultId: Schema = { type: "integer", description: "The result of `failRequests` or `delayRequests`." };
  return {
    ...method,
    target: "fault",
    method: method.name,
    name: `fault${method.name.replace(/^./, (first) => first.toUpperCase())}`,
    parameters: [{ field: "faultId" }],
    request: { ...method.request, properties: { faultId }, required: ["faultId"] },
  };
}

export const operations: readonly ApiOperation[] = [
  describe,
  ...testkit.clusterMethods.map((method): ApiOperation => ({ ...method, target: "cluster" })),
  ...testkit.faultMethods.map(withFaultId),
];

/** The first sentence of a description. */
export function summaryOf({ description }: Operation): string {
  return description.split(/\.(?: |$)/)[0]!;
}
