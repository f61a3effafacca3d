import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { request } from "node:http";
import { connect, type Socket } from "node:net";
import { until } from "@moldau/e2e-support";
import { ListenError, startAdminServer } from "./admin-server";

const traces = () => Promise.resolve([]);

it("answers readyz with its reasons until there are none, and metrics", async () => {
  let reasons = ["broker 1: not registered yet"];
  const admin = await startAdminServer({
    host: "127.0.0.1",
    port: 0,
    source: { notReady: () => reasons, metrics: async () => "up 1\n", traces },
  });
  const get = async (path: string) => {
    const response = await fetch(`http://127.0.0.1:${admin.port}${path}`);
    return [response.status, await response.text()];
  };
  try {
    expect(await get("/livez")).toEqual([200, "ok\n"]);
    expect(await get("/readyz")).toEqual([503, "broker 1: not registered yet\n"]);
    reasons = [];
    expect(await get("/readyz")).toEqual([200, "ok\n"]);
    expect(await get("/metrics")).toEqual([200, "up 1\n"]);
    expect(await get("/traces?ms=10")).toEqual([200, "[]"]);
    expect((await get("/nothing"))[0]).toBe(404);
  } finally {
    await admin.close();
  }
});

it("renders metrics once for concurrent requests, and again for later ones", async () => {
  let rendered = 0;
  const onRequest = jest.fn();
  subscribe("http.server.request.start", onRequest);
  const metrics = async () => {
    const text = `renderings ${++rendered}\n`;
    await until("all requests have arrived", () => onRequest.mock.calls.length >= 20);
    return text;
  };
  const admin = await startAdminServer({ host: "127.0.0.1", port: 0, source: { notReady: () => [], metrics, traces } });
  const scrape = async () => (await fetch(`http://127.0.0.1:${admin.port}/metrics`)).text();
  try {
    const all = await Promise.all(Array.from({ length: 20 }, scrape));
    expect(rendered).toBeLessThan(10);
    expect(all).toContain("renderings 1\n");
    expect(await scrape()).toBe(`renderings ${rendered}\n`);
  } finally {
    unsubscribe("http.server.request.start", onRequest);
    await admin.close();
  }
});

it("answers a probe while more clients than the limit stay silent", async () => {
  const source = { notReady: () => [], metrics: async () => "", traces };
  const admin = await startAdminServer({ host: "127.0.0.1", port: 0, source });
  const silent: Socket[] = [];
  let closed = 0;
  try {
    for (let i = 0; i < 100; i++) {
      const socket = connect(admin.port, "127.0.0.1");
      socket.on("error", () => undefined).on("close", () => closed++);
      silent.push(socket);
      await new Promise((resolve) => socket.once("connect", resolve));
    }
    expect((await fetch(`http://127.0.0.1:${admin.port}/livez`)).status).toBe(200);
    expect(closed).toBeGreaterThan(30);
  } finally {
    for (const socket of silent) socket.destroy();
    await admin.close();
  }
});

it("names the port that is in use", async () => {
  const source = { notReady: () => [], metrics: async () => "", traces };
  const first = await startAdminServer({ host: "127.0.0.1", port: 0, source });
  await expect(startAdminServer({ host: "127.0.0.1", port: first.port, source })).rejects.toThrow(
    new ListenError(
      `admin port 127.0.0.1:${first.port} is in use: stop the process that listens on it, or choose another port (--admin-port, moldau.admin.listener)`,
    ),
  );
  await first.close();
});

it("every route rejects a foreign Host, and accepts those of probes and scrapes", async () => {
  const source = { notReady: () => [], metrics: () => Promise.resolve(""), traces };
  const admin = await startAdminServer({ host: "127.0.0.1", port: 0, names: ["metrics.example"], source });
  const statusOf = (path: string, host: string) =>
    new Promise((resolve, reject) => {
      const options = { host: "127.0.0.1", port: admin.port, path, headers: { host }, agent: false };
      request(options, (response) => resolve(response.resume().statusCode))
        .on("error", reject)
        .end();
    });
  try {
    for (const path of ["/livez", "/readyz", "/metrics", "/traces"]) {
      const hosts = ["rebound.example", "10.1.2.3:9644", "[fd00::7]:9644", "broker.streams.svc", "metrics.example"];
      expect(await Promise.all(hosts.map((host) => statusOf(path, host)))).toEqual([403, 200, 200, 200, 200]);
    }
  } finally {
    await admin.close();
  }
});
