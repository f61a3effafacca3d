// Chooses the "stages" (topics, clients, queries and connectors) that the pipeline graph shows. The "seeds" are the stages that
// match the search or the focused topic, or else all that are in use. The graph shows them with everything upstream and
// downstream. If that is too much, problems come first, and then the busiest pipelines.
import type { Pipeline, PipelineQuery, PipelineStage } from "@moldau/console-api";

export const STAGES_MAX = 120;
/** In a picture that cannot show everything, one producer with thousands of topics must leave room for the rest. */
const NEIGHBORS_MAX = 12;
const INTERNAL_NAMES_MAX = 100;
const URGENCY = { failed: 5, stuck: 4, incident: 3, unknown: 2, behind: 1, paused: 0, ok: 0 };

interface Vertex {
  stage: PipelineStage;
  before: Vertex[];
  after: Vertex[];
}

export function selectStages(stages: readonly PipelineStage[], query: PipelineQuery): Omit<Pipeline, "omitsClients"> {
  const { topic } = query;
  const wanted = query.q?.trim().toLowerCase();
  const all = graphOf(stages);
  const isUsed = (vertex: Vertex) =>
    neighborsOf(vertex).length > 0 || urgencyOf(vertex) > 0 || Boolean(vertex.stage.rate);
  let seeds = all.filter((vertex) => isUsed(vertex) || !["topic", "service"].includes(vertex.stage.kind));
  if (topic) seeds = all.filter(({ stage }) => stage.id === `topic:${topic}` || stage.internalTopics.includes(topic));
  else if (wanted) seeds = all.filter(({ stage }) => stage.name.toLowerCase().includes(wanted));
  const matching = new Set([...reach(seeds, "before"), ...reach(seeds, "after")]);
  const shown = matching.size <= STAGES_MAX ? matching : mostImportant(matching, seeds);
  const namesOf = (vertices: readonly Vertex[]) =>
    vertices.filter((each) => each.stage.kind === "topic" && shown.has(each)).map(({ stage }) => stage.name);
  // Rates change all the time, and must not move the boxes.
  const ordered = [...shown].sort((a, b) => urgencyOf(b) - urgencyOf(a) || a.stage.id.localeCompare(b.stage.id));
  return {
    stages: ordered.map((vertex) => ({
      ...vertex.stage,
      reads: namesOf(vertex.before),
      writes: namesOf(vertex.after),
      internalTopics: vertex.stage.internalTopics.slice(0, INTERNAL_NAMES_MAX),
      internalGroups: vertex.stage.internalGroups.slice(0, INTERNAL_NAMES_MAX),
      omitted: neighborsOf(vertex).filter((each) => matching.has(each) && !shown.has(each)).length,
    })),
    total: matching.size,
    unusedTopics: topic || wanted ? 0 : all.filter((each) => each.stage.kind === "topic" && !matching.has(each)).length,
  };
}

function graphOf(stages: readonly PipelineStage[]): Vertex[] {
  const vertices = new Map(stages.map((stage): [string, Vertex] => [stage.id, { stage, before: [], after: [] }]));
  const link = (from: Vertex | undefined, to: Vertex | undefined): void => {
    if (from === undefined || to === undefined) return;
    from.after.push(to);
    to.before.push(from);
  };
  for (const vertex of vertices.values()) {
    for (const name of vertex.stage.reads) link(vertices.get(`topic:${name}`), vertex);
    for (const name of vertex.stage.writes) link(vertex, vertices.get(`topic:${name}`));
  }
  return [...vertices.values()];
}

/**
 * The seeds and all stages in one direction. The walk stops at a service, since what a REST proxy writes is unrelated to what
 * it reads.
 */
function reach(seeds: readonly Vertex[], direction: "before" | "after"): Set<Vertex> {
  const found = new Set([...seeds, ...seeds.flatMap((seed) => seed[direction])]);
  for (const vertex of found)
    if (vertex.stage.kind !== "service") for (const next of vertex[direction]) found.add(next);
  return found;
}

/**
 * Starts with the top seed and the troubled stages, and adds their neighbors breadth first. The other seeds follow until the
 * picture is full.
 */
function mostImportant(matching: ReadonlySet<Vertex>, seeds: readonly Vertex[]): Set<Vertex> {
  const troubled = [...matching].filter((each) => urgencyOf(each) > 0).sort(byImportance);
  const ranked = seeds.toSorted(byImportance);
  const shown = new Set([...ranked.slice(0, 1), ...troubled.slice(0, STAGES_MAX / 3)]);
  const visited = new Set<Vertex>();
  const nextOf = (vertex: Vertex) =>
    [vertex.before, vertex.after].flatMap((side) =>
      side
        .filter((each) => matching.has(each))
        .sort(byImportance)
        .slice(0, NEIGHBORS_MAX),
    );
  for (const starts of [[...shown], ...ranked.map((seed) => [seed])]) {
    // A stage that was left out beside a crowded neighbor does not return as a pipeline of its own.
    const part = new Set(starts.filter((start) => !neighborsOf(start).some((each) => visited.has(each))));
    for (const vertex of part) {
      if (shown.size >= STAGES_MAX) return shown;
      if (visited.has(vertex)) continue;
      shown.add(vertex);
      visited.add(vertex);
      for (const next of nextOf(vertex)) part.add(next);
    }
  }
  return shown;
}

function byImportance(a: Vertex, b: Vertex): number {
  // Orders of magnitude keep the selection stable between two refreshes.
  const loadOf = ({ stage }: Vertex) => (stage.kind === "consumer" ? 0 : Math.ceil(Math.log10(1 + (stage.rate ?? 0))));
  return urgencyOf(b) - urgencyOf(a) || loadOf(b) - loadOf(a) || (a.stage.id < b.stage.id ? -1 : 1);
}

function urgencyOf({ stage }: Vertex): number {
  return URGENCY[stage.state];
}

function neighborsOf({ before, after }: Vertex): Vertex[] {
  return [...before, ...after];
}
