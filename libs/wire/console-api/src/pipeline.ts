// The page with the pipeline's graph.

/** A stage as a gateway describes it; libs/wire/extensions/src/pipeline.ts explains the fields. */
export interface PipelineStage
  extends
    Record<"id" | "name" | "detail", string>,
    Record<"rate" | "lagSeconds" | "errors", number | null>,
    Record<"reads" | "writes" | "internalTopics" | "internalGroups", string[]> {
  kind: "producer" | "topic" | "query" | "streams" | "connector" | "queue" | "group" | "consumer" | "service";
  /** A stage in the state `incident` has lost or skipped data, and may still be running. */
  state: "ok" | "paused" | "behind" | "unknown" | "incident" | "stuck" | "failed";
  problem: string | null;
}

export interface PipelineQuery {
  /** Only what lies before and after this topic. */
  topic?: string;
  /** Only the stages whose name contains this text, with what lies before and after them. */
  q?: string;
}

export interface Pipeline {
  /** A bounded selection. `reads` and `writes` name only topics that are in it. `instances` counts the clients of a merged stage. */
  stages: (PipelineStage & { /** Neighbors that the bound has left out. */ omitted: number; instances?: number })[];
  /** The number of stages that match the query. */
  total: number;
  /** Topics that nothing reads or writes, and that are therefore not drawn. */
  unusedTopics: number;
  omitsClients: boolean;
}

/** The query, connector, application or service to which an internal topic or group belongs. */
export type Owner = Pick<PipelineStage, "kind" | "name">;

/** What would be affected if a topic were emptied or deleted. */
export type Dependents = Record<"readers" | "writers" | "owners", Owner[]>;

/** What the pipeline finds wrong with a query, a connector or a group, whose own state may still be "running". */
export interface Trouble {
  state: PipelineStage["state"];
  problem: string;
}
