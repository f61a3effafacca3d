// An incident is a reason why the result of a query may be permanently wrong. Incidents are stored in the command topic,
// so every server warns of them, also after a restart.
import { Condition } from "@moldau/services-kit";
import type { CommandStore } from "../commands/command-store";
import { causeKey, incidentKey, type IncidentKind, type IncidentRecord } from "../commands/records";
import type { StoredQuery } from "../commands/service-state";
import type { NodeSettings } from "../options";
import { followsRows } from "./view-faults";

/** All queries of a server share a commit, so an unavailable command topic must not stop it. */
const COMMIT_DELAY_MS_MAX = 5_000;

/** A loss that each start of a query finds again. */
export interface Cause {
  /** A topic or a partition. */
  readonly place: string;
  /** Distinguishes this loss from a later one in the same place. */
  readonly identity: string;
}

export class Incidents {
  /** The incidents that this server has written but not yet read back from the topic, by key. */
  private readonly unconfirmed = new Map<string, IncidentRecord>();
  /** The timestamps of the incidents that this server has ended, by key, until it has read their deletion from the topic. */
  private readonly ended = new Map<string, number>();
  private readonly writing = new Set<IncidentRecord>();
  private readonly written = new Condition();

  constructor(
    private readonly store: Pick<CommandStore, "state" | "incidents" | "writeIncident">,
    private readonly log: NodeSettings["log"],
  ) {}

  /** Undefined if there was none, or if it has been dismissed. */
  find(query: StoredQuery, kind: IncidentKind): IncidentRecord | undefined {
    const { id, applicationId } = query;
    const { incidents, state } = this.store;
    if (incidents.size + this.unconfirmed.size === 0) return undefined;
    const key = incidentKey(applicationId, kind);
    const dismissedAt = followsRows(query, kind) ? -1 : (state.dismissals.get(id) ?? -1);
    const stored = this.hasEnded(key) ? undefined : incidents.get(key);
    return [stored, this.unconfirmed.get(key)].find((each) => each && each.sequence >= dismissedAt);
  }

  /** Only the first incident of each kind is kept. */
  add(query: StoredQuery, kind: IncidentKind, message: string): void {
    if (this.find(query, kind)) return;
    const { applicationId } = query;
    this.put(incidentKey(applicationId, kind), { applicationId, kind, message });
  }

  /** Like `add`, but replaces an incident that has another message. */
  set(query: StoredQuery, kind: IncidentKind, message: string): void {
    if (this.find(query, kind)?.message !== message) this.end(query, kind);
    this.add(query, kind, message);
  }

  /** Ends an incident whose cause has gone. */
  end(query: StoredQuery, kind: IncidentKind): void {
    const key = incidentKey(query.applicationId, kind);
    const incident = this.find(query, kind);
    if (!incident) return;
    this.ended.set(key, Math.max(incident.timestampMs, this.unconfirmed.get(key)?.timestampMs ?? 0));
    this.unconfirmed.delete(key);
    this.erase(key);
  }

  /** Whether a server has already reported this cause, even if the incident has been dismissed since. */
  knows({ applicationId }: StoredQuery, { place, identity }: Cause): boolean {
    const key = causeKey(applicationId, place);
    return [this.store.incidents.get(key), this.unconfirmed.get(key)].some((each) => each?.message === identity);
  }

  remember({ applicationId }: StoredQuery, { place, identity }: Cause): void {
    this.put(causeKey(applicationId, place), { applicationId, kind: "lost_input", message: identity });
  }

  /** Repeats the writes that have failed. */
  retry(): void {
    const { incidents, state } = this.store;
    for (const [key, incident] of this.unconfirmed) {
      const isStored = !this.hasEnded(key) && (incidents.get(key)?.sequence ?? -1) >= incident.sequence;
      if (isStored || state.terminated.has(incident.applicationId)) this.unconfirmed.delete(key);
      else if (!this.writing.has(incident)) this.write(key, incident);
    }
    for (const key of this.ended.keys()) {
      if (!this.hasEnded(key)) this.ended.delete(key);
      else if (!this.unconfirmed.has(key)) this.erase(key);
    }
  }

  /**
   * Waits for the writes in flight. A commit calls it first, because a query never sees the cause of an incident again after the
   * commit.
   */
  async flush(): Promise<void> {
    if (this.writing.size > 0) await this.written.until(() => this.writing.size === 0, COMMIT_DELAY_MS_MAX);
  }

  private hasEnded(key: string): boolean {
    return (this.store.incidents.get(key)?.timestampMs ?? Infinity) <= (this.ended.get(key) ?? -1);
  }

  private erase(key: string): void {
    this.store
      .writeIncident(key, null)
      .catch(({ message }: Error) => this.log("warn", `cannot end the warning ${key}, and will retry: ${message}`));
  }

  private put(key: string, facts: Omit<IncidentRecord, "timestampMs" | "sequence">): void {
    const timestampMs = Math.max(Date.now(), (this.ended.get(key) ?? 0) + 1);
    const incident = { timestampMs, sequence: this.store.state.sequence, ...facts };
    this.unconfirmed.set(key, incident);
    this.write(key, incident);
  }

  private write(key: string, incident: IncidentRecord): void {
    this.writing.add(incident);
    void this.store
      .writeIncident(key, incident)
      .catch(({ message }: Error) =>
        this.log("warn", `cannot store a warning about ${incident.applicationId}, and will retry: ${message}`),
      )
      .finally(() => {
        this.writing.delete(incident);
        this.written.notify();
      });
  }
}
