// The operator's probes and metrics.
import { once } from "node:events";
import { createServer } from "node:http";
import { isForeignHost } from "@moldau/net";
import { createMetrics } from "@moldau/telemetry";
import { conditionOf, type CustomResource } from "./core/objects";

/** Each request of a pass has a deadline, so a pass that takes this long will not end. */
const STALLED_MS = 30 * 60_000;
const CONNECTIONS_MAX = 64;
const REQUEST_MS = 5_000;

export class Monitor {
  isLeader = false;
  undersizedVolumes = 0;
  /** The resources of this release, by namespace. */
  readonly resources = new Map<string, readonly CustomResource[]>();
  private hasApi = false;
  private readonly startedMs = new Map<string, number>();
  private readonly metrics = createMetrics({ process: true });
  private readonly requests;
  private readonly passes;

  constructor() {
    const { metrics } = this;
    this.requests = metrics.counter("moldau_operator_api_requests_total", "Responses of the Kubernetes API.", [
      "method",
      "status",
    ]);
    this.passes = metrics.counter("moldau_operator_passes_total", "Completed passes of the operator's loops.", [
      "loop",
      "outcome",
    ]);
    metrics.gauge("moldau_operator_leader", "1 if this operator holds the lease.", [], () => [
      [[], Number(this.isLeader)],
    ]);
    metrics.gauge("moldau_operator_undersized_volumes", "Volumes that are smaller than storage.size.", [], () => [
      [[], this.undersizedVolumes],
    ]);
    metrics.gauge(
      "moldau_operator_resources",
      "Custom resources, by the status of their condition Ready.",
      ["resource_namespace", "kind", "ready"],
      () =>
        [...this.resources].flatMap(([namespace, resources]) =>
          resources.map(
            (each) => [[namespace, each.kind, conditionOf(each, "Ready")?.status ?? "Unknown"], 1] as const,
          ),
        ),
    );
  }

  readonly onResponse = (method: string, status: number): void => {
    this.requests.cell(method, String(status)).value++;
    this.hasApi ||= status < 300;
  };

  async during(name: string, pass: () => Promise<void>): Promise<void> {
    this.startedMs.set(name, performance.now());
    let outcome = "failed";
    try {
      await pass();
      outcome = "ok";
    } finally {
      this.passes.cell(name, outcome).value++;
      this.startedMs.delete(name);
    }
  }

  /** Namespaces come and go, so their series must not accumulate. */
  forgetLoop(name: string): void {
    this.metrics.forget("loop", name);
  }

  async listen(port: number): Promise<void> {
    const server = createServer({ requestTimeout: REQUEST_MS, headersTimeout: REQUEST_MS }, (request, response) => {
      if (isForeignHost(request, {}))
        return void response.writeHead(403).end("use the address or the name of this pod\n");
      void this.responseTo(request.url ?? "")
        .catch((error: Error) => [500, error.message] as const)
        .then(([status, text]) =>
          response.writeHead(status, { "content-type": "text/plain; version=0.0.4; charset=utf-8" }).end(text),
        );
    });
    server.maxConnections = CONNECTIONS_MAX;
    await once(server.listen(port), "listening");
  }

  private async responseTo(url: string): Promise<readonly [status: number, text: string]> {
    switch (url.split("?")[0]) {
      case "/livez": {
        const stalled = [...this.startedMs].find(([, atMs]) => performance.now() - atMs > STALLED_MS);
        return stalled ? [503, `the loop for ${stalled[0]} has stalled\n`] : [200, "ok\n"];
      }
      // Readiness depends on neither the lease nor the cluster: the former pod holds the lease until this one is ready, and the
      // cluster may need the operator to start.
      case "/readyz":
        return this.hasApi ? [200, "ok\n"] : [503, "no request to the Kubernetes API has succeeded\n"];
      case "/metrics":
        return [200, await this.metrics.render()];
      default:
        return [404, "one of /livez, /readyz, /metrics\n"];
    }
  }
}
