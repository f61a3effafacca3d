// Turns the graph of steps into the plan that a runtime executes for one application id: subtopologies with their topics and
// stores, the repartition topics, and a factory of tasks. The plan also says how each subtopology depends on event time. Its
// lanes are groups of inputs that a task reads at a position of their own (see time/lanes.ts).

import { topicNameProblem } from "@moldau/base";
import { TopologyError, UsageError } from "../errors";
import type { ByteStore, LanePlan, StorePlan, SubtopologyPlan, TopologyPlan } from "../ports";
import { Codec, type Format, type TopicRef } from "../serdes/codec";
import { NO_HEADERS, type RecordScope, type StoreDefinition } from "../stores/definition";
import { changelogOf } from "../stores/definitions";
import { HostStore } from "../stores/host-store";
import { stagesOf } from "../task/stages";
import { StreamTask } from "../task/stream-task";
import type { Application } from "../task/task-scope";
import { descendantsOf, type Feed, lanesOf, leadingTablesOf, leadsOf } from "../time/lanes";
import { reachesHeldResults, type TimePlan, timePlanOf } from "../time/time-plan";
import type { Graph, Node } from "./graph";
import { connectedGroups, subtopologiesOf, usersOfStores } from "./subtopologies";

/** The application deletes the records of a repartition topic when it has committed them. Source: RepartitionTopicConfig. */
const REPARTITION_CONFIGS = {
  "cleanup.policy": "delete",
  "message.timestamp.type": "CreateTime",
  "retention.ms": "-1",
  "segment.bytes": "52428800",
};

class PlannedApplication implements Application {
  readonly globalStores: ReadonlyMap<string, StoreDefinition>;
  private readonly codecs = new Map<Format, Codec>();

  constructor(
    private readonly graph: Graph,
    readonly applicationId: string,
  ) {
    this.globalStores = new Map(graph.globalStores.map(({ definition }) => [definition.name, definition]));
  }

  topicName({ name, isInternal }: TopicRef): string {
    return isInternal ? `${this.applicationId}-${name}` : name;
  }

  codec(format: Format): Codec {
    if (!this.codecs.has(format)) {
      this.codecs.set(format, new Codec(format.serde, { topic: this.topicName(format.topic), isKey: format.isKey }));
    }
    return this.codecs.get(format)!;
  }

  prepareSerdes(): PromiseLike<unknown>[] {
    const nodes = [...this.graph.nodes.values()];
    const pairs = [
      ...nodes.flatMap((node) => node.source?.formats ?? []),
      ...[...this.graph.stores.values()].map((store) => store.formats),
    ];
    const formats = [
      ...pairs.flatMap(({ key, value }) => [key, value]),
      ...nodes.flatMap((node) => node.formats ?? []),
    ];
    return formats.flatMap((format) => {
      const { serde, isKey, use } = format;
      if (!serde.prepare) return [];
      const source = formats.find((other) => other.serde === serde && other.use !== "sink" && !other.topic.isInternal);
      const context = { topic: this.topicName(format.topic), isKey, use, sourceTopic: source?.topic.name };
      return [serde.prepare(context).then((prepared) => (this.codec(format).serde = prepared))];
    });
  }
}

function checkedTopic(name: string): string {
  const problem = topicNameProblem(name);
  if (problem) throw new TopologyError(`The topology cannot use topic ${name}. ${problem}.`);
  return name;
}

function viewOf(application: Application, store: StoreDefinition, bytes: ByteStore) {
  const readOnly = (): never => {
    throw new UsageError(`store ${store.name} is read-only here`);
  };
  const scope: RecordScope = {
    record: undefined,
    timestampMs: 0,
    headers: NO_HEADERS,
    cache: { bytes: 0, bytesMax: 0 },
    horizonMs: Infinity,
    usesWatermarks: false,
    acceptTime() {},
    codec: (format) => application.codec(format),
    mark: (_name, value) => ({ value }),
  };
  return store.open({ scope, bytes: new HostStore(store.name, bytes, true), log: readOnly }).api;
}

function storePlan(application: Application, store: StoreDefinition): StorePlan {
  const { name, kind, layout, storage, changelogConfigs: configs, restore, dump } = store;
  const keys = application.codec(store.formats.key);
  const values = application.codec(store.formats.value);
  return {
    name,
    kind,
    layout,
    storage,
    changelog: configs && { name: checkedTopic(application.topicName(changelogOf(name))), configs },
    changelogKeptMs: store.changelogKeptMs,
    restore,
    dump,
    load(records) {
      if (kind === "internal" || !(keys.serde.load || values.serde.load)) return undefined;
      for (const { key, value } of records) {
        // The key of a window or session has a suffix, which its serde does not expect.
        const loading = values.load(value) ?? (kind === "window" || kind === "session" ? undefined : keys.load(key));
        if (loading) return loading;
      }
      return undefined;
    },
    view: (bytes) => viewOf(application, store, bytes),
    encodeKey: (key) => keys.bytes(key),
    decodeKey: (bytes) => keys.decode(bytes),
  };
}

function subtopologyPlan(
  application: Application,
  id: number,
  nodes: readonly Node[],
  time: TimePlan & { readonly leads: ReadonlyMap<Node, number>; readonly isSingleTask: boolean },
): SubtopologyPlan {
  const stores = [...usersOfStores(nodes).keys()];
  const isTimed = time.timed.has(nodes);
  const graceMsMax = isTimed ? time.graceMsMax : undefined;
  const lanes = lanesOf(nodes, time.leads);
  const leadingTables = leadingTablesOf(nodes, lanes);
  const cyclic = new Set([...time.cyclic].map(({ name }) => name));
  const eagerStores = stores.filter((store) => time.eagerStores.has(store));
  const template = {
    id,
    application,
    nodes,
    stores,
    isTimed,
    graceMsMax,
    isSingleTask: time.isSingleTask,
    lanes,
    eagerStores,
    stages: stagesOf(nodes),
  };
  const namesOf = (topics: TopicRef[]) => [
    ...new Set(topics.map((topic) => checkedTopic(application.topicName(topic)))),
  ];
  const sinksOf = (some: Iterable<Node>) => namesOf([...some].flatMap((node) => node.sink?.topic ?? []));
  const releasesResults = ({ source, children }: Feed) =>
    time.ordered.has(source.source!.topics[0]!) && reachesHeldResults(children);
  const laneOf = (feeds: readonly Feed[]): LanePlan => ({
    inputs: feeds.flatMap((feed) =>
      namesOf([...feed.source.source!.topics]).map((topic) => ({
        topic,
        reading: feed.reading,
        releasesResults: releasesResults(feed),
      })),
    ),
    sinkTopics: sinksOf(descendantsOf(feeds.flatMap(({ children }) => children))),
  });
  return {
    id,
    isTimed,
    graceMsMax,
    hasWindows: nodes.some(({ time }) => time?.heldFromMs !== undefined),
    holdsResults: nodes.some(({ time }) => time?.holdsResults),
    lanes: lanes.feeds.map(laneOf),
    leadingTables: leadingTables.filter(({ kind }) => kind !== "versioned").map(({ name }) => name),
    topicsAfterTables:
      leadingTables.length === 0 ? [] : sinksOf(nodes.filter(({ sink }) => sink?.topic && cyclic.has(sink.topic.name))),
    sourceTopics: namesOf(nodes.flatMap((node) => node.source?.topics ?? [])),
    sinkTopics: sinksOf(nodes),
    hasDynamicSinks: nodes.some(({ sink }) => sink !== undefined && sink.topic === undefined),
    stores: stores.map((store) => storePlan(application, store)),
    usesCache: stores.length > 0 || nodes.some(({ usesCache }) => usesCache),
    createTask: (partition, host, options) => new StreamTask(template, partition, host, options),
  };
}

export function planOf(graph: Graph, applicationId: string, singleTask: boolean): TopologyPlan {
  if (graph.nodes.size === 0 && graph.globalStores.length === 0) {
    throw new TopologyError("The topology is empty. Add a stream, a table or a source.");
  }
  const application = new PlannedApplication(graph, applicationId);
  const parts = singleTask ? [{ id: 0, nodes: [...graph.nodes.values()] }] : subtopologiesOf(graph);
  const timePlan = timePlanOf(parts.flatMap(({ nodes }) => (nodes ? [nodes] : [])));
  // The host of a single task passes the records of repartition topics on at once.
  const time = {
    ...timePlan,
    isSingleTask: singleTask,
    leads: leadsOf([...graph.nodes.values()], singleTask ? new Set() : timePlan.cyclic),
  };
  const groups = graph.copartitioned.map((topics) => topics.map((topic) => application.topicName(topic)));
  return {
    applicationId,
    subtopologies: parts.flatMap(({ id, nodes }) => (nodes ? subtopologyPlan(application, id, nodes, time) : [])),
    globalStores: graph.globalStores.map(({ definition, topic }) => ({
      topic: checkedTopic(topic),
      ...storePlan(application, definition),
    })),
    repartitionTopics: [...graph.repartitionTopics].map(([name, partitions]) => ({
      name: application.topicName({ name, isInternal: true }),
      configs: REPARTITION_CONFIGS,
      partitions,
      subtracts: graph.subtractingTopics.has(name),
      hasPartitioner: [...graph.nodes.values()].some(({ sink }) => sink?.hasPartitioner && sink.topic?.name === name),
      isOrdered: [...time.ordered].some((topic) => topic.name === name),
    })),
    copartitionGroups: connectedGroups(groups).filter((topics) => topics.length > 1),
    checksKeyPlacement: graph.checksKeyPlacement,
    offsetResets: graph.offsetResets,
    prepareSerdes: () => application.prepareSerdes(),
  };
}
