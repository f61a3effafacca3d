// Finds cuts for views. A cut is one end offset for each source topic, up to which the topics are consistent with each other.
// A capture publishes these offsets as a mark after a commit of its database. Other writers publish no marks, but they write a
// transaction without a pause, so the ends of their topics form a cut once all of them have been quiet for a moment.
// Only views whose sources have one partition follow commits.
import { setTimeout as delay } from "node:timers/promises";
import type { Admin } from "@moldau/client";
import type { CommitMarks } from "./commit-marks";

const MARK_WAIT_MS = 50;
const QUIET_MS = 25;
const QUIET_CHECKS_MAX = 10;

export class CommitCuts {
  private markCountAtLastCut = -1;

  constructor(
    private readonly marks: CommitMarks,
    private readonly admin: Admin,
  ) {}

  /**
   * Returns the next cut of `topics`, of which `changed` have new records. An end is undefined while its topic is stale and its
   * readers must wait. A topic without a mark is omitted unless such a topic has changed.
   */
  async endsOf(topics: readonly string[], changed: readonly string[]): Promise<Map<string, number | undefined>> {
    const { marks } = this;
    await marks.search(topics);
    const isUnmarked = (topic: string) => marks.markOf(topic) === undefined;
    let ends = new Map<string, number | undefined>();
    if (changed.some(isUnmarked)) ends = await this.quietEndsOf(topics.filter(isUnmarked));
    // A mark follows its records, so the mark for the new records may still be on its way.
    else if (changed.length > 0) await marks.changed.until(() => marks.count !== this.markCountAtLastCut, MARK_WAIT_MS);
    this.markCountAtLastCut = marks.count;
    for (const topic of topics) {
      const mark = marks.markOf(topic);
      if (mark) ends.set(topic, mark.stale ? undefined : mark.ends[0]);
    }
    return ends;
  }

  private async quietEndsOf(topics: readonly string[]): Promise<Map<string, number>> {
    const partitions = topics.map((topic) => ({ topic, partition: 0 }));
    const lookUp = async () => {
      const ends = await this.admin.listOffsets(partitions, "latest", { isolation: "read_committed" });
      return new Map(topics.map((topic) => [topic, ends.get(`${topic}-0`)!]));
    };
    let ends = await lookUp();
    for (let checks = 0; checks < QUIET_CHECKS_MAX; checks++) {
      const earlier = ends;
      ends = await delay(QUIET_MS).then(lookUp);
      if ([...ends].every(([topic, end]) => earlier.get(topic) === end)) break;
    }
    return ends;
  }
}
