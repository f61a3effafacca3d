// Decides whether a topology fits the state that an earlier version has left in the cluster.
import { resetAdvice } from "@moldau/problems";
import type { StreamsWarning } from "../api/status";
import { StreamsRuntimeError } from "../errors";
import type { StoreEntry } from "./store-manifest";
import type { TopicIds } from "./topic-ids";

export interface TopicFacts extends TopicIds {
  readonly partitions: number;
}

export interface WantedTopic {
  readonly name: string;
  readonly partitions: number;
  readonly configs: Readonly<Record<string, string>>;
  /** Set for a changelog. */
  readonly store?: { readonly name: string; readonly layout: string };
}

export interface ClusterState {
  /** The topics whose names begin with the application id, without those of other known applications. */
  readonly topics: ReadonlyMap<string, TopicFacts>;
  /** The stores that the last commits have recorded, each with its layout and the id of its changelog topic. */
  readonly manifest: readonly StoreEntry[];
  /** The topics for which the application has committed offsets. */
  readonly committedTopics: ReadonlySet<string>;
}

/**
 * Compares the internal topics and stores that the topology wants with those in the cluster. Returns warnings for what is
 * already lost or unused.
 * @throws StreamsRuntimeError if starting would lose or misread state
 */
export function checkStateFit(
  applicationId: string,
  wanted: readonly WantedTopic[],
  { topics, manifest, committedTopics }: ClusterState,
): Pick<StreamsWarning, "code" | "message">[] {
  const mismatch = (message: string): StreamsRuntimeError =>
    new StreamsRuntimeError("STATE_MISMATCH", `${message} ${resetAdvice(applicationId)}`);
  const byName = new Map(wanted.map((topic) => [topic.name, topic]));
  for (const { name, partitions } of wanted) {
    const found = topics.get(name)?.partitions ?? partitions;
    if (found === partitions) continue;
    throw mismatch(
      `The internal topic ${name} has ${found} partitions, but the topology needs ${partitions}. ` +
        "The partition count of an input has changed, so keys no longer belong to the tasks that hold their state.",
    );
  }

  const warnings = new Map<string, Pick<StreamsWarning, "code" | "message">>();
  const isCurrent = ({ store, topicId }: StoreEntry): boolean =>
    topics.get(`${applicationId}-${store}-changelog`)?.topicId === topicId;
  for (const entry of manifest) {
    const changelog = `${applicationId}-${entry.store}-changelog`;
    const layout = byName.get(changelog)?.store?.layout;
    if (!isCurrent(entry)) {
      if (layout === undefined || manifest.some((other) => other.store === entry.store && isCurrent(other))) continue;
      const message = `The changelog ${changelog} was deleted, so store ${entry.store} has lost its earlier contents.`;
      warnings.set(changelog, { code: "STATE_LOST", message });
    } else if (layout === undefined) {
      throw mismatch(
        `The topology no longer has the logged store ${entry.store}, whose state is in ${changelog}. ` +
          "If the store was renamed, restore its name. If its state is no longer needed, delete that topic.",
      );
    } else if (layout !== entry.layout) {
      throw mismatch(
        `Store ${entry.store} was written as ${entry.layout}, but the topology defines it as ${layout}. ` +
          `Restore the definition, or delete the topic ${changelog} and call cleanUp() to start with an empty store.`,
      );
    }
  }

  const unused = [...topics.keys()].filter((name) => !byName.has(name));
  // Without a manifest, as after a move from Java, only the names can tell that a store was renamed.
  const abandoned = unused.filter((name) => name.endsWith("-changelog"));
  const created = wanted.filter(({ name, store }) => store !== undefined && !topics.has(name));
  if (manifest.length === 0 && committedTopics.size > 0 && abandoned.length > 0 && created.length > 0) {
    throw mismatch(
      `The topology does not use ${abandoned.join(", ")}, and would start with an empty ${created[0]!.name}. ` +
        "Give each store the name that its changelog has, or delete the changelogs that are no longer needed.",
    );
  }
  for (const name of unused.filter((each) => each.endsWith("-repartition") && committedTopics.has(each))) {
    const message = `The topology no longer reads ${name}, so records that remain in it are not processed. Delete the topic.`;
    warnings.set(name, { code: "TOPICS", message });
  }
  return [...warnings.values()];
}
