import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo, Socket } from "node:net";
import { text } from "node:stream/consumers";
import { useStallFreeTime } from "@moldau/e2e-support";
import { HttpClient } from "./http-client";

useStallFreeTime();

const server = createServer(({ url, headers, socket }, response) => {
  if (url === "/endless") response.write("first");
  else if (url === "/cut") response.write("first", () => socket.destroy());
  else if (url === "/moved") response.writeHead(302, { location: "/" }).end();
  else response.end(JSON.stringify({ url, port: socket.remotePort, authorization: headers.authorization }));
});
const http = new HttpClient();
let url: URL;
const get = (path: string) => ({ method: "GET", url, path });

beforeAll(async () => {
  await once(server.listen(0, "127.0.0.1"), "listening");
  url = new URL(`http://ada:p%40ss@127.0.0.1:${(server.address() as AddressInfo).port}`);
});
afterAll(() => {
  http.close();
  server.close();
});

it("sends the path as it is, with the URL's credentials, and reuses the connection", async () => {
  const echo = async () => JSON.parse(String((await http.send(get("/a/../b"))).body)) as unknown;
  const first = await echo();
  expect(first).toMatchObject({ url: "/a/../b", authorization: `Basic ${btoa("ada:p@ss")}` });
  expect(await echo()).toEqual(first);
});

it("does not follow a redirect", async () => {
  expect((await http.send(get("/moved"))).status).toBe(302);
});

it.each([
  ["/endless", { timeoutMs: 20 }, "no response within 20 ms"],
  ["/endless", { stallMs: 20 }, "no data for 20 ms"],
  ["/endless", { responseBytesMax: 4 }, "the response has more than 4 bytes"],
  ["/cut", {}, "the response was cut off"],
])("fails for %s with %j", async (path, limits, reason) => {
  await expect(http.send({ ...get(path), ...limits })).rejects.toThrow(
    `the request to ${url.origin} failed (${reason})`,
  );
});

it("ends a stream when its signal is aborted", async () => {
  const reader = new AbortController();
  const body = text(await http.open({ ...get("/endless"), signal: reader.signal }));
  reader.abort();
  await expect(body).rejects.toThrow("aborted");
});

it.each(["http", "https"])("names a proxy that is down, for %s", async (scheme) => {
  const down = createServer();
  await once(down.listen(0, "127.0.0.1"), "listening");
  const proxy = new URL(`http://127.0.0.1:${(down.address() as AddressInfo).port}`);
  await once(down.close(), "close");
  const request = { method: "GET", url: new URL(`${scheme}://${url.host}`) };
  await expect(new HttpClient({ proxy: () => proxy }).send(request)).rejects.toMatchObject({
    code: "ERR_PROXY_UNREACHABLE",
    reason: `the proxy ${proxy.host} cannot be reached: ECONNREFUSED`,
    isRetriable: true,
  });
});

it("closes the connection to a proxy that does not respond", async () => {
  const caller = new AbortController();
  const request = { method: "GET", url: new URL(`https://${url.host}`), signal: caller.signal };
  const response = new HttpClient({ proxy: () => url }).send(request);
  const [, socket] = (await once(server, "connect")) as [unknown, Socket];
  caller.abort(new Error("stopped"));
  await expect(response).rejects.toThrow("stopped");
  await once(socket.resume(), "end");
  socket.destroy();
});
