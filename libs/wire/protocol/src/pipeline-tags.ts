// Moldau's tagged fields of DescribeCluster for health, the pipeline and mirrors. Apache Kafka ignores them. Their data are JSON.
import type { TaggedField } from "./reader";

/** `{ stages: boolean }` in a request, and a `PipelineDescription` in its response. */
export const PIPELINE_TAG = 77_020;
/** A `ServiceReport` in a request, and `true` in the response of a gateway that has stored it. */
export const SERVICE_REPORT_TAG = 77_021;

/** A `MirrorRequest` in a request, and a `MirrorResponse` in its response. */
export const MIRROR_TAG = 77_022;
/** StreamsGroupHeartbeat from a gateway in a cut-over: `true`, and the missing topics, which the gateway then creates. */
export const MISSING_TOPICS_TAG = 77_023;
/** Metadata: `true` in a request, and the former ids in each topic of the response that a mirror has replaced. */
export const FORMER_TOPIC_IDS_TAG = 77_024;
/** A `WorkloadChange` and `true`, or `{ action: "describe" }` and a `WorkloadsDescription`. */
export const WORKLOADS_TAG = 77_070;

export function jsonTag(tag: number, value: unknown): TaggedField {
  return { tag, data: new TextEncoder().encode(JSON.stringify(value)) };
}

/** Undefined if the tag is absent; null if its data are too long or are not JSON. */
export function readJsonTag(tags: readonly TaggedField[] | undefined, tag: number, bytesMax = Infinity): unknown {
  const field = tags?.find((each) => each.tag === tag);
  if (field === undefined) return undefined;
  try {
    return field.data.length > bytesMax ? null : JSON.parse(new TextDecoder().decode(field.data));
  } catch {
    return null;
  }
}
