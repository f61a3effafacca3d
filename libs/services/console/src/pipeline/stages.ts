// The stages of the pipeline. A gateway has already applied the user's ACLs to them.
import type { Owner, PipelineStage, Trouble } from "@moldau/console-api";
import { validateInput } from "@moldau/services-kit";
import { within } from "@moldau/timers";
import { Type } from "@moldau/validation";
import type { UserContext } from "../access/user-context";
import { text } from "../input";
import { pageOf, type Readers } from "../pages/page";
import { mergeInstances } from "./merge-instances";
import { selectStages } from "./select-stages";

/** A list is still useful without the pipeline, so it does not wait for a process that hangs. */
const STAGES_WAIT_MS = 2_000;
const TROUBLED: readonly PipelineStage["state"][] = ["incident", "stuck", "failed"];

const pipelineInput = Type.Object({ topic: Type.Optional(text), q: Type.Optional(text) });

export const pipelineReads: Readers<"pipeline" | "services"> = {
  async pipeline(input, ctx) {
    const query = validateInput(pipelineInput, input);
    const pipeline = await pipelineOf(ctx);
    return { ...selectStages(mergeInstances(pipeline.stages, query.q), query), omitsClients: pipeline.omitsClients };
  },

  async services(input, ctx) {
    const rows = (await pipelineOf(ctx)).stages
      .flatMap(({ name, processes = [] }) => processes.map((each) => ({ service: name, ...each })))
      .sort((a, b) => a.service.localeCompare(b.service) || a.instance.localeCompare(b.instance));
    return pageOf(input, rows, ({ service, instance, state }) => [service, instance, state]);
  },
};

/** Returns the owners, by the name of an internal topic, or the id of an internal group. */
export async function ownersOf(ctx: UserContext, of: "internalTopics" | "internalGroups"): Promise<Map<string, Owner>> {
  const stages = await stagesIfKnown(ctx);
  return new Map(stages.flatMap(({ kind, name, [of]: owned }) => owned.map((each) => [each, { kind, name }] as const)));
}

/** Returns the troubles of the stages of these kinds, by name. */
export async function troublesOf(ctx: UserContext, ...kinds: PipelineStage["kind"][]): Promise<Map<string, Trouble>> {
  const troubled = (await stagesIfKnown(ctx)).filter(
    ({ kind, state }) => kinds.includes(kind) && TROUBLED.includes(state),
  );
  return new Map(troubled.map(({ name, state, problem }) => [name, { state, problem: problem! }]));
}

async function stagesIfKnown(ctx: UserContext) {
  const pipeline = pipelineOf(ctx).catch(() => undefined);
  return (await within(STAGES_WAIT_MS, pipeline, undefined))?.stages ?? [];
}

/** Only Apache Kafka lacks this call, and the console runs in a node of Moldau. */
export function pipelineOf({ cache, pipelineAdmin }: UserContext) {
  return cache.get("pipeline", async () => (await pipelineAdmin.describePipeline({ stages: true }))!);
}
