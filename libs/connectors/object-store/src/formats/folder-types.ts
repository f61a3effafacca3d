// A query fails, or misreads a column, if the files of a table disagree on its type. Logical types are therefore converted only
// for a topic whose folder began that way, which is recorded by a marker file in the store (TOPIC.types).
import { BoundedMap } from "@moldau/base";
import type { SinkRecord } from "@moldau/connect";
import type { Layout } from "../layout/layout";
import type { FileStore } from "../stores/file-store";

/** Routing by time produces new topics forever. */
const TOPICS_MAX = 100_000;
const MARKER = Buffer.from('{"version":1,"logical.types":"convert"}');

export class FolderTypes {
  private readonly converted = new BoundedMap<string, boolean>(TOPICS_MAX);

  constructor(
    private readonly store: FileStore,
    private readonly layout: Layout,
    private readonly options: { readonly convertsNewFolders: boolean },
  ) {}

  /** Whether logical types are converted for the record's topic. The record must have been passed to `prepare`. */
  converts({ topic }: SinkRecord): boolean {
    return this.converted.get(topic) === true;
  }

  async prepare(records: readonly SinkRecord[]): Promise<void> {
    for (const record of records) {
      if (!this.converted.has(record.topic)) this.converted.set(record.topic, await this.decide(record));
    }
  }

  /**
   * Decides whether logical types are converted in a topic's folder. Each marker is read after the files are listed, because
   * another task writes it before its first file.
   */
  private async decide({ topic, originalTopic }: SinkRecord): Promise<boolean> {
    const { store, layout } = this;
    const isMarked = async (name: string) => (await store.getVersioned(layout.typesKey(name))) !== undefined;
    const folder = layout.topicFolderOf(topic);
    if (folder === undefined) return false;
    if (await isMarked(topic)) return true;
    if (await store.hasFiles(folder)) return isMarked(topic);
    if (!this.options.convertsNewFolders) return false;
    // Another program may have moved the files.
    if ((await store.hasFiles(layout.commitsOf(originalTopic))) && !(await isMarked(originalTopic))) return false;
    for (const name of new Set([originalTopic, topic])) await store.swap(layout.typesKey(name), MARKER, null);
    return true;
  }
}
