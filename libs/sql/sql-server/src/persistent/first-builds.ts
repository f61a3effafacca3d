// A view that does not follow commits has no moment at which its first result appears as a whole. Each server therefore stores when its
// tasks have caught up, and the view counts as built once all live servers have done so. Until then, readers wait, also after a restart.
import type { CommandStore } from "../commands/command-store";
import type { StoredQuery } from "../commands/service-state";
import type { HostedQuery } from "./hosted-query";
import type { Cause, Incidents } from "./incidents";

const BUILT: Cause = { place: "built/", identity: "built" };

const builtOn = (url: string): Cause => ({ ...BUILT, place: BUILT.place + url });

export class FirstBuilds {
  constructor(
    private readonly store: Pick<CommandStore, "liveServers">,
    private readonly incidents: Pick<Incidents, "knows" | "remember">,
    private readonly url: string,
  ) {}

  isUnfinished(query: StoredQuery): boolean {
    return query.recordsFirstBuild === true && !query.hasMoved && !this.incidents.knows(query, BUILT);
  }

  /** The next call repeats an attempt that has failed. */
  record(queries: Iterable<HostedQuery>): void {
    this.write(queries).catch(() => undefined);
  }

  private async write(queries: Iterable<HostedQuery>): Promise<void> {
    const { incidents } = this;
    const isDue = (hosted: HostedQuery) => this.isUnfinished(hosted.query) && hosted.isCaughtUp();
    const due = [...queries].filter(isDue);
    if (due.length === 0) return;
    const own = builtOn(this.url);
    for (const { query } of due) if (!incidents.knows(query, own)) incidents.remember(query, own);
    const servers = await this.store.liveServers();
    for (const { query } of due.filter(isDue))
      if (servers.every(({ url }) => incidents.knows(query, builtOn(url)))) incidents.remember(query, BUILT);
  }
}
