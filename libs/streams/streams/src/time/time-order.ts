// Records that several tasks write to one partition are not in timestamp order, so the backlog of one task would make its
// records late. A reader can therefore merge a topic by time: it waits for all tasks that write the topic (its writers), and
// takes their records in timestamp order. This file decides which inputs of a topology are merged, and finds their writers,
// in this topology or in others.

import { addTo } from "@moldau/base";
import {
  firstWriterIdOf,
  OUTPUT_WRITERS_MAX,
  type SubtopologyPlan,
  type TopologyPlan,
  type Upstream,
  WRITERS_MAX,
} from "@moldau/topology";
import type { TopologyOptions } from "../api/options";
import { taskCount } from "../topics/partition-counts";

/** A topology whose topics are known. */
export interface Link {
  readonly plan: TopologyPlan;
  readonly options: TopologyOptions;
  readonly partitionCounts: ReadonlyMap<string, number>;
}

export interface TimeOrder {
  /** The topics that the topology merges, with the ids of the writers that it waits for. */
  readonly writers: ReadonlyMap<string, readonly number[]>;
  /** The writers of these topics, and of all topics before them. */
  readonly upstreams: ReadonlyMap<string, readonly Upstream[]>;
  /** The partition counts of the topics that the topology or one of these writers reads. */
  readonly partitionCounts: ReadonlyMap<string, number>;
  /** The number of tasks of each subtopology whose output records carry the `__writer` header. */
  readonly outputWriters: ReadonlyMap<number, number>;
  /** The subtopologies whose every update matters, because a later topology depends on time. They have no cache. */
  readonly eager: ReadonlySet<number>;
  /** The subtopologies that write a topic whose readers wait for them. */
  readonly awaited: ReadonlySet<number>;
  /** The subtopologies in `awaited` whose watermarks close windows in later tasks. */
  readonly feedingWindows: ReadonlySet<number>;
  /** The topics that would be merged if fewer tasks wrote them. */
  readonly beyondLimit: ReadonlySet<string>;
  /** What makes the order incomplete, and what to do about it. */
  readonly warnings: readonly string[];
}

/** One subtopology of a linked topology, with its number of tasks. */
interface Part {
  readonly link: Link;
  readonly subtopology: SubtopologyPlan;
  readonly tasks: number;
}

const merges = ({ options }: Link): boolean => options.streamTime !== "java" && options.taskIdleMsMax !== -1;

const isInternal = ({ plan }: Link, topic: string): boolean =>
  plan.repartitionTopics.some(({ name }) => name === topic);

function partsOf(link: Link): Part[] {
  return link.plan.subtopologies.map((subtopology) => {
    return { link, subtopology, tasks: taskCount(subtopology, link.partitionCounts) };
  });
}

/** The topologies that may read each other's output, indexed by their topics. */
export class Chain {
  private readonly writers = new Map<string, Part[]>();
  private readonly readers = new Map<string, Part[]>();

  constructor(links: Iterable<Link>) {
    const add = (index: Map<string, Part[]>, topic: string, part: Part) => {
      addTo(index, topic, part);
    };
    const sorted = [...links].sort((a, b) => (a.plan.applicationId < b.plan.applicationId ? -1 : 1));
    for (const part of sorted.filter(merges).flatMap(partsOf)) {
      for (const topic of part.subtopology.sinkTopics) add(this.writers, topic, part);
      for (const topic of part.subtopology.sourceTopics) add(this.readers, topic, part);
    }
  }

  /** `own` must be one of the links. Without `ordersOutput`, only its repartition topics are merged. */
  orderOf(own: Link, ordersOutput: boolean): TimeOrder {
    const writers = new Map<string, number[]>();
    const upstreams = new Map<string, Upstream[]>();
    const partitionCounts = new Map(own.partitionCounts);
    const outputWriters = new Map<number, number>();
    const eager = new Set<number>();
    const awaited = new Set<number>();
    const feedingWindows = new Set<number>();
    const beyondLimit = new Set<string>();
    const warnings: string[] = [];
    // Finds the writers of a topic and, recursively, those of their inputs. It fills `upstreams` and `partitionCounts`.
    // A writer that depends on its own output would wait for itself, so it is left out.
    const trace = (topic: string): Upstream[] => {
      if (upstreams.has(topic)) return upstreams.get(topic)!;
      const found = (this.writers.get(topic) ?? []).flatMap((part) => {
        if (!ordersOutput && !isInternal(part.link, topic)) return [];
        const upstream = upstreamOf(part, topic);
        return upstream.inputs.length === 0 || this.dependsOn(upstream, topic) ? [] : { part, upstream };
      });
      if (found.length === 0) return [];
      const all = found.map(({ upstream }) => upstream);
      upstreams.set(topic, all);
      for (const { part, upstream } of found) traceInputs(part, upstream, []);
      return all;
    };
    // The topics of a foreign-key join form a cycle, and are not merged. Its readers must still wait for the records in them.
    const unmerged = new Map<string, Upstream[]>();
    const traceInputs = ({ link }: Part, { inputs }: Upstream, path: readonly string[]): void => {
      for (const { topic } of inputs) {
        const count = link.partitionCounts.get(topic)!;
        partitionCounts.set(topic, Math.min(count, partitionCounts.get(topic) ?? count));
        if (trace(topic).length > 0 || !isInternal(link, topic) || unmerged.has(topic)) continue;
        const visited = [...path, topic];
        for (const part of this.writers.get(topic) ?? []) {
          const whole = upstreamOf(part, topic);
          const upstream = { ...whole, inputs: whole.inputs.filter((input) => !visited.includes(input.topic)) };
          if (upstream.inputs.length === 0) continue;
          unmerged.set(topic, [...(unmerged.get(topic) ?? []), upstream]);
          traceInputs(part, upstream, visited);
        }
      }
    };
    const merge = (topic: string, limit: number): void => {
      const all = trace(topic);
      const ids = all.flatMap(({ firstId, tasks }) => Array.from({ length: tasks }, (_, index) => firstId + index));
      if (ids.length <= limit) return void writers.set(topic, ids);
      beyondLimit.add(topic);
      warnings.push(
        `${ids.length} tasks write ${topic}, but at most ${limit} can be merged by time. ` +
          "A backlog can therefore make records late. Use a longer grace period, or fewer partitions.",
      );
    };
    for (const part of merges(own) ? partsOf(own) : []) {
      const { subtopology, tasks } = part;
      // Another topology that depends on time reads this subtopology's results.
      const feedsTime = ordersOutput && this.reaches(part, (reader, isOutput) => reader.isTimed && isOutput);
      if (feedsTime && subtopology.stores.length > 0) eager.add(subtopology.id);
      const writesOrdered = own.plan.repartitionTopics.some(
        ({ name, isOrdered }) => isOrdered && subtopology.sinkTopics.includes(name),
      );
      if (feedsTime || writesOrdered) {
        awaited.add(subtopology.id);
        if (this.reaches(part, (reader) => reader.hasWindows === true)) feedingWindows.add(subtopology.id);
      }
      for (const topic of subtopology.sourceTopics) {
        const internal = own.plan.repartitionTopics.find(({ name }) => name === topic);
        if (internal) {
          if (internal.isOrdered || (feedsTime && trace(topic).length > 0)) merge(topic, WRITERS_MAX);
          continue;
        }
        if (!ordersOutput) continue;
        if (subtopology.isTimed || feedsTime) merge(topic, OUTPUT_WRITERS_MAX);
        // A topology that is added later may need the order of the output that has been written by then.
        else if (isPassThrough(part)) writers.set(topic, []);
      }
      if (ordersOutput && tasks <= OUTPUT_WRITERS_MAX) outputWriters.set(subtopology.id, tasks);
      for (const table of subtopology.leadingTables) {
        warnings.push(
          `Table ${table} is used both before and after a repartition, so the join after it can find a row that is newer than its record. ` +
            "Give the table historyRetentionMs to join each record with the version at its time.",
        );
      }
    }
    return {
      writers,
      upstreams: new Map([...upstreams, ...unmerged]),
      partitionCounts,
      outputWriters,
      eager,
      awaited,
      feedingWindows,
      beyondLimit,
      warnings,
    };
  }

  /** Whether the results of `first` reach a subtopology that `matches`. `isOutput` is true if that one reads an output topic. */
  private reaches(first: Part, matches: (reader: SubtopologyPlan, isOutput: boolean) => boolean): boolean {
    const reached = new Set([first]);
    for (const { link, subtopology } of reached) {
      for (const topic of subtopology.sinkTopics) {
        for (const reader of this.readers.get(topic) ?? []) {
          if (matches(reader.subtopology, !isInternal(link, topic))) return true;
          reached.add(reader);
        }
      }
    }
    return false;
  }

  /**
   * Whether the upstream's inputs derive from `target`. `firstId` is 0 if `target` is a repartition topic. A cycle through an
   * output topic does not count then, because it is broken at that output topic.
   */
  private dependsOn({ inputs, firstId }: Upstream, target: string): boolean {
    const reached = new Set(inputs.map(({ topic }) => topic));
    for (const topic of reached) {
      for (const part of this.writers.get(topic) ?? []) {
        if (firstId === 0 && !isInternal(part.link, topic)) continue;
        for (const input of upstreamOf(part, topic).inputs) reached.add(input.topic);
      }
    }
    return reached.has(target);
  }
}

function isPassThrough({ link, subtopology: { stores, sinkTopics } }: Part): boolean {
  return stores.length === 0 && sinkTopics.some((topic) => !isInternal(link, topic));
}

function upstreamOf({ link, subtopology, tasks }: Part, topic: string): Upstream {
  const { applicationId } = link.plan;
  const lanes = subtopology.lanes.filter(({ sinkTopics }) => sinkTopics.includes(topic));
  return {
    applicationId,
    subtopology: subtopology.id,
    tasks,
    firstId: isInternal(link, topic) ? 0 : firstWriterIdOf(applicationId, subtopology.id),
    inputs: lanes.flatMap(({ inputs }) => inputs),
  };
}

/** Equal for two orders if tasks that follow one need no restart to follow the other. */
export function signatureOf({ writers, upstreams, partitionCounts, eager }: TimeOrder): string {
  return JSON.stringify([[...writers], [...upstreams], [...partitionCounts], [...eager]]);
}
