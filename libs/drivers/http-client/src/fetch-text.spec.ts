import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import { fetchText } from "./fetch-text";

const servers = [0, 1].map(() =>
  createServer((request, response) => {
    const { url, method, headers } = request;
    const [, status, location] = /^\/(\d+)\?(.*)/.exec(url!) ?? [];
    if (status) response.writeHead(Number(status), { location: location === "itself" ? url : location }).end();
    else if (url === "/zipped")
      response.writeHead(200, { "content-encoding": "gzip" }).end(gzipSync(`\ufeff${"a".repeat(999)}`));
    else
      void text(request).then((body) =>
        response.end([method, headers.authorization, headers["content-type"], body].join()),
      );
  }),
);
const at = (path: string, server = 0) =>
  new URL(`http://127.0.0.1:${(servers[server]!.address() as AddressInfo).port}${path}`);
const post = { method: "POST", headers: { authorization: "secret", "content-type": "text/plain" }, body: "form" };

beforeAll(() => Promise.all(servers.map((server) => once(server.listen(0, "127.0.0.1"), "listening"))));
afterAll(() => servers.forEach((server) => server.close()));

it.each([301, 302, 303, 307, 308])("follows status %i as fetch does, with followsRedirects", async (status) => {
  for (const location of ["/", at("/", 1).href]) {
    const url = at(`/${status}?${location}`);
    const expected = await (await fetch(url, post)).text();
    expect(expected.includes("secret")).toBe(location === "/");
    expect(await fetchText({ url, followsRedirects: true, ...post })).toEqual({ status: 200, text: expected });
    expect(await fetchText({ url, ...post })).toEqual({ status, text: "" });
  }
});

it.each([
  ["/307?itself", "more than 20 times"],
  ["/307?file:///absent", "file:"],
])("rejects the redirect %s", async (path, message) => {
  await expect(fetchText({ url: at(path), followsRedirects: true, ...post })).rejects.toThrow(message);
});

it("decompresses within the limit, and omits a byte order mark", async () => {
  const request = { method: "GET", url: at("/zipped") };
  expect((await fetchText(request)).text).toBe("a".repeat(999));
  await expect(fetchText({ responseBytesMax: 100, ...request })).rejects.toThrow("100 bytes");
});
