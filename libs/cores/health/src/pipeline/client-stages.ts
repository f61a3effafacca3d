// A stage is a node in the graph of a cluster's pipeline, such as a group, a query or a connector. A flow is the traffic of one
// client id with one topic, as gateways count it. This file attributes each flow to a known stage by its client id. The
// remaining clients become producer or consumer stages of their own.

import { kafkaErrorName } from "@moldau/base";
import type { ClientFlow } from "./pipeline-facts";
import { mark, newStage, type Stage } from "./stage";

/** Unrelated programs share the default id of their library. */
const DEFAULT_ID = /^(?:|rdkafka|kafkajs|sarama|kgo|moldau-(?:client|cli)|(?:aiokafka|kafka-python)-[\d.]+)$/;
/** Kafka Streams derives the ids of its clients from one prefix. */
const STREAMS_SUFFIX = /(?:-[0-9a-f-]{36})?-(?:StreamThread-|StateUpdater-|global-consumer).*$/;
/** Each task of a sink appends its number. */
const SINK_TASK = /^(connector-consumer-.+)-\d+$/;
/** The console's client id. Its fetches are ignored, because it reads whatever its visitors look at. */
const CONSOLE = "moldau-console";

/** Adds the topics of flows to the `known` stages that they belong to, and returns new stages for all other flows. */
export function clientStages(flows: readonly ClientFlow[], known: readonly Stage[]): Stage[] {
  const claims = known.flatMap((stage) => {
    const topics = { fetch: new Set(stage.view.reads), produce: new Set(stage.view.writes) };
    return [...new Set(stage.clientIds.map(programOf))].map((program) => ({ program, stage, topics }));
  });
  const claimsByProgram = Map.groupBy(claims, ({ program }) => program);
  const clients = new Map<string, Stage>();
  for (const flow of flows) {
    const { direction, topic, principal } = flow;
    const program = programOf(flow.clientId);
    const candidates = claimsByProgram.get(program) ?? [];
    if (direction === "fetch" && program === CONSOLE) continue;
    if (candidates.some(({ topics }) => topics[direction].has(topic))) continue;
    let stage = ownerOf(
      flow,
      candidates.map((each) => each.stage),
    );
    if (stage === undefined) {
      const key = JSON.stringify([direction, principal, program]);
      stage = clients.get(key) ?? newClient(flow, program);
      clients.set(key, stage);
    }
    addFlow(stage, flow);
  }
  return [...clients.values()];
}

/** Removes the suffixes that distinguish the threads or tasks of one program from a client id. */
function programOf(clientId: string): string {
  return clientId.replace(STREAMS_SUFFIX, "").replace(SINK_TASK, "$1");
}

/** Chooses among the stages that use the flow's client id: a service, or else the only candidate. */
function ownerOf({ clientId, direction, topic }: ClientFlow, candidates: readonly Stage[]): Stage | undefined {
  if (DEFAULT_ID.test(clientId)) return undefined;
  const service = candidates.find(({ view }) => view.kind === "service");
  if (service !== undefined || candidates.length !== 1) return service;
  // A program that fills its own queue is clearer as two stages than as a loop.
  return direction === "produce" && candidates[0]!.view.reads.includes(topic) ? undefined : candidates[0];
}

function newClient({ direction, principal }: ClientFlow, program: string): Stage {
  const kind = direction === "produce" ? "producer" : "consumer";
  const stage = newStage(kind, program || "(no client id)", { type: "cluster", orPrincipal: principal });
  if (principal !== "User:ANONYMOUS") stage.view.detail = principal;
  return stage;
}

function addFlow(stage: Stage, { direction, topic, rate, errors, errorCode }: ClientFlow): void {
  const { view } = stage;
  const isWrite = direction === "produce";
  (isWrite ? view.writes : view.reads).push(topic);
  // Only services and plain clients have this guard. Groups, queries and connectors get their rates and errors from other
  // sources.
  if (stage.guard.type !== "cluster") return;
  if (isWrite || view.kind === "consumer") view.rate = (view.rate ?? 0) + rate;
  view.errors = (view.errors ?? 0) + errors;
  if (view.kind !== "service" && errors > 0 && rate === 0 && errorCode !== 0)
    mark(stage, "failed", `the requests of ${view.kind} ${view.name} fail with ${kafkaErrorName(errorCode)}`);
}
