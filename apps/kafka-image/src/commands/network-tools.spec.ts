import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { curl, netcat, wget } from "./network-tools";

test("nc, curl and wget have the exit statuses of the originals", async () => {
  const requests: unknown[] = [];
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      requests.push([request.method, request.headers["content-type"], body]);
      response.writeHead(request.url === "/ready" ? 204 : 503).end();
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  const statusesOf = async (path: string) => [
    await netcat(["-zw60", "127.0.0.1", String(port)]),
    await curl(["-sf", `127.0.0.1:${port}${path}`]),
    await wget(["-q", "--spider", `http://127.0.0.1:${port}${path}`]),
  ];

  expect(await curl(["-H", "Content-Type: application/json", "-d", "{}", `127.0.0.1:${port}/other`])).toBe(0);
  expect(requests).toEqual([["POST", "application/json", "{}"]]);
  expect(await statusesOf("/ready")).toEqual([0, 0, 0]);
  expect(await statusesOf("/other")).toEqual([0, 22, 8]);
  await once(server.close(), "close");
  expect(await statusesOf("/ready")).toEqual([1, 7, 4]);
});
