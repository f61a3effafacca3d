import { define, type ConfigDefinition } from "./definition";

/** API names with a number each. */
function limitsByApi(value: string): string | undefined {
  const wrong = value
    .split(",")
    .map((item) => item.trim())
    .find((item) => item !== "" && !/^[A-Za-z]+:[1-9]\d{0,8}$/.test(item));
  return wrong === undefined ? undefined : `"${wrong}" is not an API and its limit, e.g. DescribeGroups:200000`;
}

/** Limits on the cost of a decoded request. Kafka has fixed limits instead. */
export const requestRows: readonly ConfigDefinition[] = [
  define(
    "list",
    "moldau.request.max.elements",
    "",
    "Per-API overrides of the maximum number of array elements in a request: " +
      "API:number, e.g. DescribeGroups:200000. Default: 1000000 for requests that " +
      "name partitions, 100 before authentication, otherwise 100000.",
    { mode: "cluster-wide", check: limitsByApi },
  ),
  define(
    "long",
    "moldau.request.max.memory.bytes",
    134_217_728,
    "Maximum memory that a decoded request may use, in addition to its size on the wire.",
    { mode: "cluster-wide", min: 1_048_576 },
  ),
];
