import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { freePort, useStallFreeTime } from "@moldau/e2e-support";
import { run } from "../run";
import { FakeCluster } from "../testing/fake-cluster";
import { fakeTerminal } from "../testing/fake-terminal";

// A completion has only 1.2 s, in which it also loads the registry's client.
useStallFreeTime();

/** What a registry of Confluent's kind answers, by request. */
const answers: Record<string, [status: number, body: unknown]> = {
  "GET /schemas?latestOnly=true&offset=0&limit=1000": [200, [{ subject: "a/b", version: 2, id: 7, schema: '"int"' }]],
  "GET /subjects/a%2Fb/versions/latest": [200, { subject: "a/b", version: 2, id: 7, schema: '{"type":"int"}' }],
  "GET /subjects/none/versions/latest": [404, { error_code: 40401, message: "there is no subject none" }],
  "POST /subjects/a%2Fb/versions": [200, { id: 7 }],
  "POST /subjects/a%2Fb": [200, { subject: "a/b", version: 2, id: 7, schema: '"int"' }],
  "POST /compatibility/subjects/a%2Fb/versions?verbose=true": [200, { is_compatible: false, messages: ["field x"] }],
  "GET /subjects": [200, ["b", "a/b"]],
  "DELETE /subjects/a%2Fb": [200, [1, 2]],
  "DELETE /subjects/a%2Fb?permanent=true": [200, [1, 2]],
};
let server: Server;

beforeAll(async () => {
  server = createServer((request, response) => {
    const what = `${request.method} ${request.url}`;
    const [status, body] = answers[what] ?? [500, `unexpected: ${what}`];
    response.writeHead(status).end(JSON.stringify(body));
  }).listen(0, "127.0.0.1");
  await new Promise((resolve) => server.once("listening", resolve));
});
afterAll(() => server.close());

async function moldau(...words: string[]): Promise<[code: number, said: string]> {
  const { port } = server.address() as AddressInfo;
  const terminal = fakeTerminal(new FakeCluster(), {
    env: { MOLDAU_SCHEMA_REGISTRY: `127.0.0.1:${port}` },
    files: { "order.avsc": '"int"' },
  });
  const code = await run(["schema", ...words], terminal);
  return [code, `${terminal.out().toString()}${terminal.err()}`];
}

it.each([
  [["list"], 0, "SUBJECT  VERSION  ID  TYPE\na/b            2   7  AVRO\n"],
  [["show", "a/b"], 0, '{\n  "type": "int"\n}\n'],
  [["show", "none"], 1, "moldau: there is no subject none\n"],
  [["register", "a/b", "order.avsc"], 0, "a/b version 2, id 7\n"],
  [["check", "a/b", "order.avsc"], 1, "a/b would reject the schema:\n  field x\n"],
  [["delete", "a/b", "--permanent"], 0, "deleted 2 versions of a/b\n"],
])("moldau schema %j", async (words, code, said) => {
  expect(await moldau(...words)).toEqual([code, said]);
});

it("a registry that does not answer is named, with what to do", async () => {
  const address = `127.0.0.1:${await freePort()}`;
  const [code, said] = await moldau("list", "--registry", address);
  expect(code).toBe(1);
  expect(said).toMatch(new RegExp(`no registry responds at http://${address} .*moldau registry`));
});

it("completes subjects", async () => {
  const terminal = fakeTerminal(new FakeCluster());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  await run(["__complete", "--", "schema", "show", "--registry", url, "a"], terminal);
  expect(terminal.out().toString()).toBe("a/b\tsubject\n");
});
