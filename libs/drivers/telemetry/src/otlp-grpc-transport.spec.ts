import { once } from "node:events";
import { createServer, type IncomingHttpHeaders, type ServerHttp2Session } from "node:http2";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";
import { openGrpcTransport } from "./otlp-grpc-transport";

const UNAVAILABLE = 14;
const UNAUTHENTICATED = 16;
/** gRPC's flag for compression, and the length. */
const PREFIX_BYTES = 5;

afterEach(() => jest.restoreAllMocks());

/** Sends one request to a server that responds with these statuses in turn, and with an empty message on success. */
async function send(statuses: number[], headers = "x-team=shop") {
  jest.replaceProperty(process, "env", { OTEL_EXPORTER_OTLP_HEADERS: headers });
  const requests: (IncomingHttpHeaders & { body: string })[] = [];
  const sessions: ServerHttp2Session[] = [];
  const server = createServer((request, response) => {
    void buffer(request).then((body) => {
      requests.push({ ...request.headers, body: body.subarray(PREFIX_BYTES).toString() });
      response.setHeader("content-type", "application/grpc");
      response.addTrailers({ "grpc-status": statuses.shift() });
      response.end(Buffer.alloc(PREFIX_BYTES));
    });
  }).on("session", (session) => sessions.push(session));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const transport = openGrpcTransport<string>({
    signal: "metrics",
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    contentType: "",
    serialize: (text) => Buffer.from(text),
    deserialize: () => ({ partialSuccess: { rejectedDataPoints: 2, errorMessage: "too old" } }),
  });
  const result = await transport.send("report").catch((error: Error) => error.message);
  transport.close();
  for (const session of sessions) session.destroy();
  server.close();
  return { result, requests };
}

it("retries while the collector is unavailable, and reports a partial success", async () => {
  const path = "/opentelemetry.proto.collector.metrics.v1.MetricsService/Export";
  const request = { ":path": path, "x-team": "shop", body: "report" };
  expect(await send([UNAVAILABLE, 0])).toMatchObject({
    result: { rejected: 2, message: "too old" },
    requests: [request, request],
  });
});

it("reports other statuses, and invalid headers, without a retry", async () => {
  expect(await send([UNAUTHENTICATED])).toMatchObject({ result: expect.stringContaining("UNAUTHENTICATED") });
  expect(await send([], "key=caf%C3%A9")).toEqual({ result: expect.stringContaining("_HEADERS"), requests: [] });
});
