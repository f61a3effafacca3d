// An OpenTelemetry collector that records the metrics reported by clients (KIP-714).
import { createServer } from "node:http";

/** Records client reports sent to `/v1/metrics`; accepts and ignores everything else. */
export class Collector {
  #reports = [];

  constructor(port) {
    this.endpoint = `http://127.0.0.1:${port}`;
    this.#server = createServer((request, response) => {
      const chunks = [];
      request.on("data", (chunk) => chunks.push(chunk));
      request.on("end", () => {
        if (request.url === "/v1/metrics") this.#reports.push(Buffer.concat(chunks).toString("latin1"));
        response.writeHead(200).end();
      });
    });
    this.#server.listen(port, "127.0.0.1");
    this.#server.unref();
  }

  #server;

  /** Distinct names of metrics in reports since `mark` with this software name. */
  metricsOf(software, mark = 0) {
    const own = this.#reports.slice(mark).filter((report) => report.includes(software));
    return {
      reports: own.length,
      names: new Set(own.flatMap((report) => report.match(/org\.apache\.kafka[\w.]+/g) ?? [])),
    };
  }

  get mark() {
    return this.#reports.length;
  }

  close() {
    this.#server.close();
  }
}
