import { loadConfig } from "@moldau/config";
import { createTestTelemetry } from "@moldau/telemetry";
import { startAdminServer } from "../admin-server";
import { type LoadConsole, mountConsole } from "./mount-console";

const none = () => Promise.resolve([]);

it.each([
  ["loopback", false, "open"],
  ["loopback", true, "only with moldau.console.access=network"],
  ["network", true, "with logins"],
  ["off", false, "disabled"],
])("access=%s, beyond loopback: %s", async (access, isGuarded, expected) => {
  const load = jest.fn<ReturnType<LoadConsole>, []>().mockResolvedValue({
    openConsole: ({ settings }) => ({
      handle: (_, response) => void response.end(settings.requiresLogin ? "with logins" : "open"),
      close: () => Promise.resolve(),
    }),
  });
  const config = loadConfig({ overrides: new Map([["moldau.console.access", access]]) });
  const console = mountConsole(load, {
    config,
    log: createTestTelemetry().log,
    cluster: { nodes: none, reports: none, traces: none },
  });
  const source = { notReady: none, traces: none, metrics: () => Promise.resolve("") };
  const server = await startAdminServer({ host: "127.0.0.1", port: 0, isGuarded, source, console });
  const ask = (path: string) => fetch(`http://127.0.0.1:${server.port}${path}`);
  try {
    expect([(await ask("/readyz")).status, (await ask("/")).status, (await ask("/consoles")).status]).toEqual([
      200, 404, 404,
    ]);
    expect(load).not.toHaveBeenCalled();
    const [answer] = await Promise.all([ask("/console/"), ask("/console/")]);
    expect(await answer.text()).toContain(expected);
    expect(load).toHaveBeenCalledTimes(answer.ok ? 1 : 0);
  } finally {
    await server.close();
  }
});
