import { type Admin, KafkaClientError, KafkaError } from "@moldau/client";

const CHECK_MS = 3000;

/** Receives the current state of a topic, or undefined if it does not exist. */
export type TopicListener = (state: { readonly topicId: string; readonly partitionCount: number } | undefined) => void;

/** Reports new partitions and deleted topics to push queries, with one request for each topic. */
export class TopicWatch {
  private readonly topics = new Map<string, { listeners: Set<TopicListener>; timer: NodeJS.Timeout }>();

  constructor(private readonly admin: Pick<Admin, "describeTopics">) {}

  /** Returns the function that ends the watch. */
  add(topic: string, listener: TopicListener): () => void {
    const watch = this.topics.get(topic) ?? this.start(topic);
    watch.listeners.add(listener);
    return () => {
      watch.listeners.delete(listener);
      if (watch.listeners.size > 0) return;
      clearTimeout(watch.timer);
      this.topics.delete(topic);
    };
  }

  private start(topic: string) {
    const listeners = new Set<TopicListener>();
    const check = async (): Promise<void> => {
      // A query that starts during the request may already know a newer state.
      const earlier = [...listeners];
      const notify: TopicListener = (state) => earlier.forEach((each) => listeners.has(each) && each(state));
      try {
        const { topicId, partitions } = (await this.admin.describeTopics([topic]))[0]!;
        notify({ topicId, partitionCount: partitions.length });
      } catch (error) {
        // After any other error, the next check tries again.
        if (error instanceof KafkaClientError && error.code === KafkaError.UNKNOWN_TOPIC_OR_PARTITION)
          notify(undefined);
      }
      if (listeners.size > 0) watch.timer.refresh();
    };
    const watch = { listeners, timer: setTimeout(() => void check(), CHECK_MS).unref() };
    this.topics.set(topic, watch);
    return watch;
  }
}
