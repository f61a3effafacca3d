import { type Clock, timerMs } from "@moldau/base";
import type { ClientDescription, ClientRates } from "@moldau/extensions";
import { type GatewayClients, mapInTurns, type RoleContext } from "@moldau/host";
import type { GaugeReading } from "@moldau/telemetry";
import { ClientTable } from "./client-table";
import { type GatheredClients, gatherClients } from "./gather-clients";
import { addRates, countedSeconds, noRates, rounded } from "./recent-counts";

/** Bounds how often callers can make all gateways describe their clients. The time grows with the cost. */
const REUSE = { baseMs: 500, perClientMs: 0.2 };
/** The gauges of one scrape share a pass over the clients. */
const SCRAPE_MS = 500;
const NAMED_MAX = 10;
/** A client with a smaller share of a rate gets no series, so that ids that change do not create new series at each scrape. */
const NAMED_SHARE_MIN = 0.01;
const OTHER = "(other)";

type Context = Pick<RoleContext<"gateway">, "activity" | "nodeId" | "telemetry"> & {
  clock: Pick<Clock, "monotonicMs">;
};

/** A gateway's clients: counts them, exports the busiest as metrics, and collects those of the whole cluster. */
export class ClientMonitor {
  readonly table = new ClientTable();
  readonly #startedMs: number;
  #gathered: Promise<GatheredClients> | undefined;
  #scraped: { atMs: number; busiest: Record<keyof ClientRates, GaugeReading[]> } | undefined;

  constructor(private readonly context: Context) {
    this.#startedMs = context.clock.monotonicMs();
  }

  start(): void {
    const { activity, telemetry } = this.context;
    activity?.provideClients((limit) => this.own(limit));
    const gauge = (name: string, rate: keyof ClientRates, help: string) =>
      telemetry.metrics.gauge(
        `moldau_client_${name}`,
        `${help} of the ten connected clients with the most, if they have 1 % of the total. The rest is summed as (other).`,
        ["principal", "client_id"],
        () => this.#busiest()[rate],
      );
    gauge("bytes_in_rate", "bytesIn", "Bytes per second in the requests");
    gauge("bytes_out_rate", "bytesOut", "Bytes per second in the responses");
    gauge("request_rate", "requests", "Requests per second");
    gauge("error_rate", "errors", "Responses with an error per second");
    gauge("throttle_rate", "throttleMs", "Milliseconds of throttling per second");
  }

  async own(limit = Infinity): Promise<GatewayClients> {
    const { clock, nodeId } = this.context;
    const nowMs = clock.monotonicMs();
    const seconds = countedSeconds(nowMs, this.#startedMs);
    const all = await mapInTurns(clock, this.table.all(nowMs), (each) =>
      this.table.describe(each, nodeId, nowMs, seconds),
    );
    const clients = all.length <= limit ? all : busiestOf(all, limit);
    return { nodeId, clients, omitted: all.length - clients.length, omitsTopics: !this.table.hasRoomForTopics };
  }

  /** Returns undefined if the role runs without a host. */
  gather(): Promise<GatheredClients> | undefined {
    const { activity, clock } = this.context;
    if (activity === undefined || this.#gathered !== undefined) return this.#gathered;
    const forget = () => (this.#gathered = undefined);
    this.#gathered = gatherClients(activity, clock);
    this.#gathered.then(
      ({ clients }) =>
        setTimeout(forget, timerMs(Math.round(REUSE.baseMs + REUSE.perClientMs * clients.length))).unref(),
      forget,
    );
    return this.#gathered;
  }

  #busiest(): Record<keyof ClientRates, GaugeReading[]> {
    const atMs = this.context.clock.monotonicMs();
    if (this.#scraped !== undefined && atMs - this.#scraped.atMs < SCRAPE_MS) return this.#scraped.busiest;
    const seconds = countedSeconds(atMs, this.#startedMs);
    const total = noRates();
    const byName = new Map<string, ClientRates & { labels: string[] }>();
    for (const known of this.table.all(atMs)) {
      const rates = known.rates(atMs, seconds);
      addRates(total, rates);
      if (known.connections === 0 || rates.requests === 0) continue;
      const labels = [known.principal, known.clientId!];
      const key = labels.join("\0");
      const sum = byName.get(key);
      if (sum === undefined) byName.set(key, Object.assign(rates, { labels }));
      else addRates(sum, rates);
    }
    const readings = (rate: keyof ClientRates): GaugeReading[] => {
      const named = [...byName.values()]
        .filter((each) => each[rate] > 0 && each[rate] >= NAMED_SHARE_MIN * total[rate])
        .sort((a, b) => b[rate] - a[rate])
        .slice(0, NAMED_MAX);
      const rest = named.reduce((left, each) => left - each[rate], total[rate]);
      return [
        ...named.map((each): GaugeReading => [each.labels, each[rate]]),
        [[OTHER, OTHER], Math.max(0, rounded(rest))],
      ];
    };
    const busiest = {
      bytesIn: readings("bytesIn"),
      bytesOut: readings("bytesOut"),
      requests: readings("requests"),
      errors: readings("errors"),
      throttleMs: readings("throttleMs"),
    };
    this.#scraped = { atMs, busiest };
    return busiest;
  }
}

/** Ranks the clients by their largest share of any rate, so that one with only errors is kept too. */
function busiestOf(clients: readonly ClientDescription[], limit: number): ClientDescription[] {
  const total = clients.reduce(addRates, noRates());
  const rates = (Object.keys(total) as (keyof ClientRates)[]).filter((rate) => total[rate] > 0);
  return clients
    .map((client) => ({ client, share: Math.max(0, ...rates.map((rate) => client[rate] / total[rate])) }))
    .sort((a, b) => b.share - a.share)
    .slice(0, limit)
    .map(({ client }) => client);
}
