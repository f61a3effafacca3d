import { execFile } from "node:child_process";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { promisify } from "node:util";

interface Response {
  status?: number;
  retryAfter?: string;
  body?: string | Uint8Array;
}

/** Exports batches of two spans to a collector that gives these responses in turn. */
async function exportWith(batches: number, responses: readonly Response[], variables: NodeJS.ProcessEnv) {
  const arrivalsMs: number[] = [];
  const collector = createServer((request, response) => {
    request.resume().on("end", () => {
      const { status = 200, retryAfter, body = "" } = responses[arrivalsMs.length] ?? {};
      arrivalsMs.push(performance.now());
      response.writeHead(status, retryAfter === undefined ? {} : { "Retry-After": retryAfter }).end(body);
    });
  });
  await new Promise<void>((resolve) => collector.listen(0, "127.0.0.1", resolve));
  const url = `http://127.0.0.1:${(collector.address() as AddressInfo).port}/v1/traces`;
  const program = [
    "--require",
    "tsx/cjs",
    "--conditions",
    "@moldau/source",
    join(__dirname, "testing/export-in-turn.ts"),
  ];
  const env = { ...process.env, OTEL_BSP_MAX_EXPORT_BATCH_SIZE: "2", ...variables };
  try {
    const { stdout } = await promisify(execFile)(process.execPath, [...program, url, String(batches)], { env });
    const lines = stdout
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line) as object);
    return { arrivalsMs, outcomes: lines.pop(), logged: lines };
  } finally {
    collector.closeAllConnections();
    collector.close();
  }
}

it.concurrent("retries only what OTLP calls retryable, and counts the spans that a collector rejects", async () => {
  const partial = { partialSuccess: { rejectedSpans: "1", errorMessage: "too old" } };
  const warning = { partialSuccess: { errorMessage: "deprecated" } };
  const { arrivalsMs, outcomes, logged } = await exportWith(
    3,
    [
      { status: 500 },
      { status: 503, retryAfter: "0" },
      { body: JSON.stringify(partial) },
      { body: JSON.stringify(warning) },
    ],
    {},
  );
  expect([arrivalsMs.length, outcomes]).toEqual([4, { sent: 3, failed: 3 }]);
  expect(logged).toMatchObject([
    { msg: "traces do not arrive at the collector", reason: "HTTP 500 Internal Server Error" },
    { msg: "traces are rejected by the collector", reason: "too old" },
    { msg: "the collector warns about traces", reason: "deprecated" },
    { msg: "traces arrive at the collector again", lost: 3 },
  ]);
});

it.concurrent("delays the next batch by a Retry-After that exceeds the timeout, and reads protobuf responses", async () => {
  // partial_success { rejected_spans: 1, error_message: "no" }
  const partial = Uint8Array.of(0x0a, 6, 0x08, 1, 0x12, 2, 0x6e, 0x6f);
  const { arrivalsMs, outcomes, logged } = await exportWith(2, [{ status: 429, retryAfter: "11" }, { body: partial }], {
    OTEL_EXPORTER_OTLP_TIMEOUT: "10000",
    OTEL_EXPORTER_OTLP_PROTOCOL: "http/protobuf",
  });
  expect(outcomes).toEqual({ sent: 1, failed: 3 });
  expect(arrivalsMs[1]! - arrivalsMs[0]!).toBeGreaterThanOrEqual(11_000);
  expect(logged).toMatchObject([{ reason: expect.stringContaining("HTTP 429") as string }, { reason: "no" }]);
});
