import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { Serde } from "@moldau/client";
import { createRegistryClient, readRecord, type RegistryOptions, schemaSerde, writerFor } from ".";

let answer: (path: string) => [status: number, body: object];
let asked: { path: string; login: string | undefined }[];
let host: string;
const server = createServer(({ url, headers }, response) => {
  asked.push({ path: url!, login: headers.authorization });
  const [status, body] = answer(url!);
  response.writeHead(status, { connection: "close" }).end(JSON.stringify(body));
});

beforeAll(async () => {
  await once(server.listen(0, "127.0.0.1"), "listening");
  host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
});
beforeEach(() => (asked = []));
afterAll(() => server.close());

const clientOf = (options: Partial<RegistryOptions> = {}) => createRegistryClient({ url: host, ...options });
const context = { topic: "t", isKey: false };
const one = (id: number) => Buffer.of(0, 0, 0, 0, id, 2);

it("goes on to the next node and stays there", async () => {
  answer = (path) => (path.startsWith("/down") ? [503, {}] : [200, [1]]);
  const registry = clientOf({ url: `${host}/down, ${host}/up/` });
  expect([await registry.versions("a/b"), await registry.versions("..")]).toEqual([[1], [1]]);
  expect(asked.map(({ path }) => path)).toEqual([
    "/down/subjects/a%2Fb/versions",
    "/up/subjects/a%2Fb/versions",
    "/up/subjects/../versions",
  ]);
});

it.each([{ type: "string" }, '"string"'])("names the form of the option schema if it gets %j", async (schema) => {
  const serde = schemaSerde(clientOf(), { schema: schema as never });
  await expect(serde.serialize("a", context)).rejects.toThrow("such as { schema: JSON.stringify(avro) }");
});

it("does not ask again with too little time for an answer", async () => {
  answer = () => [503, {}];
  const now = jest.spyOn(performance, "now").mockReturnValueOnce(0).mockReturnValueOnce(0).mockReturnValue(29_940);
  await expect(
    clientOf()
      .subjects()
      .finally(() => now.mockRestore()),
  ).rejects.toMatchObject({ status: 503 });
  expect(asked).toHaveLength(1);
});

it("sends the password of a URL once, and keeps it out of errors", async () => {
  answer = () => [401, {}];
  const failure = { status: 401, message: `http://${host} responded with status 401` };
  await expect(clientOf({ url: `http://ada:p%40ss@${host}` }).subjects()).rejects.toMatchObject(failure);
  expect(asked).toEqual([{ path: "/subjects", login: `Basic ${btoa("ada:p@ss")}` }]);
});

it("records share one request for a schema, until the full cache has dropped it", async () => {
  answer = () => [200, { schema: '"int"' }];
  const registry = clientOf({ cacheBytesMax: 12_000 });
  await Promise.all([1, 1, 1].map((id) => readRecord(registry, one(id), context)));
  for (const id of [2, 1, 3, 1, 2]) await readRecord(registry, one(id), context);
  expect(asked.map(({ path }) => /\d/.exec(path)![0])).toEqual(["1", "2", "3", "2"]);
});

it("the latest version is asked for again, and serves on while the registry is away", async () => {
  const serde = schemaSerde(clientOf({ latestTtlMs: 0 }));
  for (const id of [1, 2]) {
    answer = () => [200, { id, schema: '"int"' }];
    expect(await serde.serialize(1, context)).toEqual(one(id));
  }
  answer = () => [503, {}];
  expect(await serde.serialize(1, context)).toEqual(one(2));
});

it("removes the schema header of a record that is passed on", async () => {
  answer = () => [200, { id: 1, schema: '"int"' }];
  const headers = ["own", "__value_schema_id"].map((name) => ({ name, value: one(9) }));
  await schemaSerde(clientOf()).serialize(1, { ...context, headers });
  expect(headers.map(({ name }) => name)).toEqual(["own"]);
});

it("does not write in the clear what a rule wants encrypted", async () => {
  answer = () => [200, { id: 1, schema: '"int"', ruleSet: { domainRules: [{ name: "pii", type: "ENCRYPT" }] } }];
  await expect(schemaSerde(clientOf()).serialize(1, context)).rejects.toThrow("rule pii encrypts");
});

it("takes options from getters and from defaults, and keeps the writers of different ones apart", async () => {
  answer = (path) => [
    200,
    { subject: path.split("/")[2], version: 1, id: path.includes("/a/") ? 1 : 2, schema: '"int"' },
  ];
  class Options {
    get subject(): string {
      return "a";
    }
  }
  const registry = clientOf();
  const inheriting = (subject: string) => Object.create({ subject }) as { subject: string };
  expect(await schemaSerde(registry, new Options()).serialize(1, context)).toEqual(one(1));
  expect((await writerFor(registry, inheriting("a"), context)).id).toBe(1);
  expect((await writerFor(registry, inheriting("b"), context)).id).toBe(2);
});

it("a prepared serde reads every version of its input's subject and writes without a promise", async () => {
  answer = (path) => {
    if (path.startsWith("/schemas/ids/9")) return [200, { schema: '"int"' }];
    if (!path.startsWith("/subjects/t-value/versions")) return [404, { error_code: 40401, message: "no subject" }];
    const version = /versions\/1/.test(path) ? 1 : 2;
    return [200, /versions\//.test(path) ? { subject: "t-value", version, id: version, schema: '"int"' } : [1, 2]];
  };
  const serde = schemaSerde<number>(clientOf()) as Serde<number> & { prepare(use: object): Promise<Serde<number>> };
  const prepared = await serde.prepare({ topic: "app-s-changelog", isKey: false, use: "store", sourceTopic: "t" });
  expect(prepared.serialize(1, context)).toEqual(one(2));
  expect([prepared.deserialize(one(1), context), prepared.deserialize(one(2), context)]).toEqual([1, 1]);
  await expect(prepared.deserialize(one(9), context)).resolves.toBe(1);
  expect(prepared.deserialize(one(9), context)).toBe(1);
});
