// Relates the cuts of shared views to the captures whose tables they read, also through other views.
import { type Cut, showOneCommit } from "@moldau/sql";
import type { CommitMarks } from "../captures/commit-marks";
import type { ServiceState, StoredQuery } from "../commands/service-state";

export class ViewLineage {
  private known = { sequence: -1, topics: new Map<string, readonly string[]>() };

  constructor(
    private readonly state: ServiceState,
    private readonly marks: Pick<CommitMarks, "markOf">,
  ) {}

  /** Whether the views show one commit of each database. Tables without a capture count as one database. */
  areAligned(views: readonly { query: StoredQuery; cut: Cut | undefined }[]): boolean {
    const databaseOf = (topic: string) => this.marks.markOf(topic)?.capture ?? "";
    return showOneCommit(
      views.map(({ query, cut }) => ({ cut, topics: Map.groupBy(this.topicsOf(query), databaseOf) })),
    );
  }

  /** Whether a capture has committed changes of the view's tables after the cut. */
  isBehind(query: StoredQuery, cut: Cut | undefined): boolean {
    return this.topicsOf(query).some((topic) => (this.marks.markOf(topic)?.ends[0] ?? 0) > (cut?.ends.get(topic) ?? 0));
  }

  /** The topics of the tables that a view reads, also through other shared views. */
  private topicsOf({ id, sources }: StoredQuery): readonly string[] {
    const { sequence, queries } = this.state;
    if (this.known.sequence !== sequence) this.known = { sequence, topics: new Map() };
    let topics = this.known.topics.get(id);
    if (topics) return topics;
    const writerOf = (topic: string) =>
      queries.values().find(({ sink }) => sink.view?.isShared && sink.topic === topic);
    const reached = sources.flatMap(({ topic }) => {
      const writer = writerOf(topic);
      return writer ? this.topicsOf(writer) : topic;
    });
    topics = [...new Set(reached)];
    this.known.topics.set(id, topics);
    return topics;
  }
}
