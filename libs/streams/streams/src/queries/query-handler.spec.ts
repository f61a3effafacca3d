import { once } from "node:events";
import { createServer, get, type IncomingMessage, type RequestListener, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { Serdes, StreamsBuilder, taskKey } from "@moldau/topology";
import type { HostedTopology } from "../runtime/hosted-topology";
import { createQueryHandler, type QueryHandlerOptions } from "./query-handler";

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.close().closeAllConnections();
});

async function listen(listener: RequestListener): Promise<number> {
  const server = createServer(listener).listen(0, "127.0.0.1");
  servers.push(server);
  await once(server, "listening");
  return (server.address() as AddressInfo).port;
}

/** An instance without tasks. The owner of the only partition responds with the path that it has received. */
async function startInstance(options: QueryHandlerOptions) {
  const owner = await listen((request, response) => response.end(request.url));
  const builder = new StreamsBuilder();
  builder.table("in", { name: "counts", key: Serdes.string });
  const topology = {
    plan: builder.build().plan("app"),
    isLive: true,
    tasks: { get: () => undefined, outline: { subtopologies: [{ id: 0, tasks: 1 }] } },
    assignment: {
      hosts: [{ endpoint: `http://127.0.0.1:${owner}/state`, active: [taskKey("app", "0_0")], standby: [] }],
    },
  } as unknown as HostedTopology;
  const port = await listen(createQueryHandler(topology, "http://app.example.com:8080/state", options));
  return async (path: string, host = "localhost") => {
    const request = get({ host: "127.0.0.1", port, path, headers: { host } });
    const [response] = (await once(request, "response")) as [IncomingMessage];
    return { status: response.statusCode, body: await text(response) };
  };
}

test("keys that look like path segments are forwarded unchanged", async () => {
  const query = await startInstance({});
  expect((await query("/state/counts/%2E%2E")).body).toBe("/state/counts/..?");
  expect((await query("/counts/a%2Fb?fromMs=1")).body).toBe("/state/counts/a%2Fb?fromMs=1");
});

test("without authentication, a foreign Host is rejected", async () => {
  const open = await startInstance({});
  expect((await open("/counts/k", "other.example.com")).status).toBe(403);
  expect((await open("/counts/k", "app.example.com:8080")).status).toBe(200);
  const secured = await startInstance({ authenticate: () => true });
  expect((await secured("/counts/k", "other.example.com")).status).toBe(200);
});

test("a misspelled option is rejected", async () => {
  const options = { authentication: () => false } as QueryHandlerOptions;
  await expect(startInstance(options)).rejects.toThrow("authentication is not an option");
});
