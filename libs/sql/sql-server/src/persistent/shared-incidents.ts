// Keeps the incidents of queries in step in two places. An incident reports that a result may be wrong. The command topic is
// their primary store, because it also works with Apache Kafka. A Moldau cluster also has a workload record for each query,
// where operators see and acknowledge incidents. The leader copies new incidents to those records, deletes the acknowledged
// ones from the command topic, and resolves those of replaced views. Every server also learns which topics the cluster's
// incidents affect.
import { timerMs } from "@moldau/base";
import { SERVICE_REPORT_INTERVAL_MS } from "@moldau/extensions";
import { type Admin, createAdmin, type Incident, type WorkloadRecord } from "@moldau/client";
import { quoteName } from "@moldau/sql";
import { incident } from "@moldau/problems";
import type { CommandStore } from "../commands/command-store";
import { INCIDENT_KINDS, incidentKey, type IncidentRecord } from "../commands/records";
import type { StoredQuery } from "../commands/service-state";
import type { NodeSettings } from "../options";
import type { Incidents } from "./incidents";
import { replacedIncidents } from "./replaced-incidents";
import { followsRows, REMEDIES, remedyOutsideGraph } from "./view-faults";

export class SharedIncidents {
  affectedTopics: ReadonlySet<string> = new Set();
  private readonly admin: Admin;
  private readonly timer: NodeJS.Timeout;
  private round: Promise<void> | undefined;

  constructor(
    private readonly store: CommandStore,
    private readonly incidents: Incidents,
    private readonly settings: Pick<NodeSettings, "client" | "prefix" | "log">,
  ) {
    this.admin = createAdmin({ ...settings.client, traceparent: () => "", onEvent: undefined });
    this.timer = setInterval(() => this.startRound(), timerMs(SERVICE_REPORT_INTERVAL_MS)).unref();
    this.startRound();
  }

  close(): Promise<void> {
    clearInterval(this.timer);
    return this.admin.close();
  }

  private startRound(): void {
    this.incidents.retry();
    this.round ??= this.exchange()
      .catch(({ message }: Error) => this.settings.log("debug", `cannot share incidents, and will retry: ${message}`))
      .finally(() => (this.round = undefined));
  }

  private async exchange(): Promise<void> {
    const described = await this.admin.describeWorkloads({ withIncidents: true });
    if (described === undefined) return;
    this.affectedTopics = new Set(described.affectedTopics);
    if (!this.store.election.isLeader) return;
    const service = `${this.settings.prefix}servers`;
    const records = new Map(
      described.workloads.filter((each) => each.service === service).map((each) => [each.name, each]),
    );
    const queries = [...this.store.state.queries.values()];
    for (const query of queries) await this.reconcile(query, service, records.get(query.id));
    for (const { name, key } of replacedIncidents([...records.values()], queries))
      await this.admin.changeWorkload({ action: "resolve", workload: { kind: "query", name, service }, key });
  }

  private async reconcile(query: StoredQuery, service: string, record: WorkloadRecord | undefined): Promise<void> {
    const workload = { kind: "query", name: query.id, service } as const;
    for (const key of INCIDENT_KINDS) {
      const own = this.incidents.find(query, key);
      const shared = record?.incidents.find((each) => each.key === key);
      if (shared && shared.atMs === own?.timestampMs) {
        if (shared.isAcknowledged && !followsRows(query, key))
          await this.store.writeIncident(incidentKey(query.applicationId, key), null);
        continue;
      }
      if (shared && !shared.isAcknowledged) await this.admin.changeWorkload({ action: "resolve", workload, key });
      if (own) await this.admin.changeWorkload({ action: "open-incident", workload, incident: incidentOf(query, own) });
    }
  }
}

function incidentOf(query: StoredQuery, { kind, message, timestampMs }: IncidentRecord): Incident {
  const { id, sink } = query;
  const facts = { message, query: quoteName(id), sink: quoteName(sink.name) };
  const own = followsRows(query, kind) && {
    message: `${facts.sink} cannot be read. ${message}`,
    repair: REMEDIES[kind],
  };
  const repair = remedyOutsideGraph(query, kind);
  return { ...incident(kind, facts), ...(repair !== undefined && { repair }), ...own, atMs: timestampMs };
}
