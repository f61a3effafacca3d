import type { KeyDeclarations } from "./definition";

/** Validates a list of API names, each with a number. */
function limitsByApi(value: string): string | undefined {
  const wrong = value
    .split(",")
    .map((item) => item.trim())
    .find((item) => item !== "" && !/^[A-Za-z]+:[1-9]\d{0,8}$/.test(item));
  return wrong === undefined ? undefined : `"${wrong}" is not an API and its limit, e.g. DescribeGroups:200000`;
}

/** Limits on the cost of a decoded request. Kafka has fixed limits instead. */
export const requestRows = {
  "moldau.request.max.elements": {
    type: "list",
    default: [],
    documentation:
      "Per-API overrides of the maximum number of array elements in a request: " +
      "API:number, e.g. DescribeGroups:200000. Default: " +
      "1000000 for requests that name partitions, 100 before authentication, otherwise 100000.",
    mode: "cluster-wide",
    check: limitsByApi,
  },
  "moldau.request.max.memory.bytes": {
    type: "long",
    default: 134_217_728,
    documentation: "Maximum memory that a decoded request may use, in addition to its size on the wire.",
    mode: "cluster-wide",
    min: 1_048_576,
  },
} as const satisfies KeyDeclarations;
