import { createTestTelemetry, ServiceTracing, startTracing } from "@moldau/telemetry";
import { HttpError } from "./http-error";
import { listen } from "./listen";
import { createHandler } from "./routes";

it("logs and traces an unexpected failure, but not a caller's mistake", async () => {
  const tracing = startTracing({ ...createTestTelemetry(), service: "test", nodeId: 0, url: "", sampleRatio: 0 });
  const log = jest.fn();
  const errors: Record<string, Error> = { unknown: new HttpError(404, "no such item"), broken: new TypeError("bug") };
  const handle = createHandler({
    telemetry: { log, tracing: new ServiceTracing(tracing, "items") },
    routes: [{ method: "GET", path: "/items/:id", handle: ({ params }) => Promise.reject(errors[params.id!]) }],
  });
  const listener = await listen({ host: "127.0.0.1", port: 0, handle });
  for (const id of Object.keys(errors)) await fetch(`${listener.url}/items/${id}`);
  await listener.close();
  expect(log.mock.calls).toEqual([
    ["error", "a request failed: TypeError: bug", { err: errors.broken, method: "GET", route: "/items/:id" }],
  ]);
  expect(tracing.recent()).toMatchObject([
    { name: "GET /items/:id", error: "HTTP 500", attributes: { "http.response.status_code": 500 } },
  ]);
});
