// The routes for settings, metadata, tags and encryption keys, and the leniency of request bodies.
import { type Ask, callerOf } from "@moldau/e2e-support";
import { startCluster, type TestCluster } from "@moldau/testkit";

let cluster: TestCluster;
let send: Ask;

beforeAll(async () => {
  cluster = await startCluster({ registry: true });
  send = callerOf(cluster.registryUrl!);
});
afterAll(() => cluster.stop());

async function ok(...request: Parameters<Ask>): Promise<unknown> {
  const { status, text, body } = await send(...request);
  if (status >= 300) throw new Error(`${request[0]}: ${text}`);
  return body;
}
const codeOf = async (...request: Parameters<Ask>) => (await send(...request)).body["error_code"];
const record = (...names: string[]) =>
  JSON.stringify({ type: "record", name: "R", fields: names.map((name) => ({ name, type: "int", default: 0 })) });

it("deletes a subject's configuration and mode, so that the global ones apply again", async () => {
  await ok("PUT /config/own", { compatibility: "none" });
  expect(await ok("DELETE /config/own")).toEqual({ compatibilityLevel: "NONE" });
  expect([await codeOf("GET /config/own"), await codeOf("DELETE /config/own")]).toEqual([40408, 40401]);

  await ok("PUT /mode/own", { mode: "readonly" });
  expect(await codeOf("POST /subjects/own/versions", { schema: record() })).toBe(42205);
  expect(await ok("DELETE /mode/own")).toEqual({ mode: "READONLY" });
  expect(await ok("GET /mode/own?defaultToGlobal=true")).toEqual({ mode: "READWRITE" });
  expect(await ok("POST /subjects/own/versions", { schema: record() })).toMatchObject({ version: 1 });
  expect([await codeOf("DELETE /mode/own"), await codeOf("PUT /mode/own", { mode: "FORWARD" })]).toEqual([
    40401, 42204,
  ]);
});

it("deletes the modes of a context recursively, and no others", async () => {
  for (const scope of [":.team:", ":.team:a", "outside"]) await ok(`PUT /mode/${scope}`, { mode: "READONLY" });
  await ok("DELETE /mode/:.team:?recursive=true");
  expect(await ok("GET /mode/:.team:a?defaultToGlobal=true")).toEqual({ mode: "READWRITE" });
  expect(await ok("GET /mode/outside")).toEqual({ mode: "READONLY" });
});

it("finds the latest version with given metadata", async () => {
  for (const [i, major] of [1, 1, 2].entries()) {
    await ok("POST /subjects/meta/versions", { schema: record(`f${i}`), metadata: { properties: { major } } });
  }
  expect(await ok("GET /subjects/meta/metadata?key=major&value=1")).toMatchObject({ version: 2 });
  expect(await codeOf("GET /subjects/meta/metadata?key=major&value=3")).toBe(40403);
  expect(await codeOf("GET /subjects/none/metadata?key=major&value=1")).toBe(40401);
});

it("adds tags as a new version, and finds them", async () => {
  await ok("POST /subjects/tagged/versions", { schema: record("ssn") });
  const tagsToAdd = [{ schemaEntity: { entityPath: "R.ssn", entityType: "sr_field" }, tags: ["PII"] }];
  expect(await ok("POST /subjects/tagged/versions/1/tags", { newVersion: 2, tagsToAdd })).toMatchObject({ version: 2 });
  expect(await ok("GET /subjects/tagged/versions/2?findTags=PII")).toMatchObject({ schemaTags: tagsToAdd });
  expect(await ok("GET /subjects/tagged/versions/2?findTags=other")).not.toHaveProperty("schemaTags");
});

it("lists the users of a reference, and resolves it on request", async () => {
  await ok("POST /subjects/part/versions", { schema: '{"type":"fixed","name":"Part","size":1}' });
  const { id } = (await ok("POST /contexts/.uses/subjects/whole/versions", {
    schema: '{"type":"array","items":"Part"}',
    references: [{ name: "Part", subject: ":.:part", version: 1 }],
  })) as { id: number };
  expect(await ok("GET /subjects/part/versions/1/referencedby")).toEqual([id]);
  expect(await ok("GET /subjects/:.uses:whole/versions/1/schema?format=resolved")).toEqual({
    type: "array",
    items: { type: "fixed", name: "Part", size: 1 },
  });
});

it("reports an invalid schema as incompatible only in verbose mode", async () => {
  const test = "POST /compatibility/subjects/any/versions";
  expect(await codeOf(test, { schema: "{" })).toBe(42201);
  expect(await ok(`${test}?verbose=true`, { schema: "{" })).toMatchObject({ is_compatible: false });
});

it("takes encryption keys through update, soft deletion, undeletion and permanent deletion", async () => {
  const KEKS = "/dek-registry/v1/keks";
  const [kek, dek] = [`${KEKS}/k`, `${KEKS}/k/deks/orders-value`];
  const created = { name: "k", kmsType: "aws-kms", kmsKeyId: "arn" };
  expect(await codeOf(`POST ${KEKS}`, { ...created, name: "1k" })).toBe(42271);
  await ok(`POST ${KEKS}`, created);
  expect(await ok(`PUT ${kek}`, { doc: "new", kmsKeyId: "other" })).toMatchObject({ doc: "new", kmsKeyId: "arn" });
  expect([await codeOf(`PUT ${kek}`, { shared: true }), await codeOf(`POST ${kek}/test`)]).toEqual([42271, 42271]);

  await ok(`POST ${dek}`, { encryptedKeyMaterial: "AA==" });
  expect([await ok(`GET ${kek}/deks`), await ok(`GET ${dek}/versions`)]).toEqual([["orders-value"], [1]]);
  expect([await ok(`GET ${KEKS}?subjectPrefix=ord`), await ok(`GET ${KEKS}?subjectPrefix=x`)]).toEqual([["k"], []]);
  expect([await codeOf(`DELETE ${kek}`), await codeOf(`DELETE ${dek}?permanent=true`)]).toEqual([42272, 40471]);

  for (const key of [dek, kek]) await ok(`DELETE ${key}`);
  expect([await ok(`GET ${KEKS}`), await codeOf(`POST ${dek}/undelete`)]).toEqual([[], 40472]);
  for (const key of [kek, dek]) await ok(`POST ${key}/undelete`);
  expect(await ok(`GET ${dek}`)).toMatchObject({ encryptedKeyMaterial: "AA==", deleted: false });

  for (const key of [dek, `${dek}?permanent=true`, kek, `${kek}?permanent=true`]) await ok(`DELETE ${key}`);
  expect(await ok(`GET ${KEKS}?deleted=true`)).toEqual([]);
});

it.each([
  [{ "content-type": "text/xml" }, 415],
  [{ accept: "text/html" }, 406],
  [{ accept: "text/html, application/json;q=0.5" }, 200],
])("negotiates %j with %i", async (headers, status) => {
  expect((await send("PUT /config/negotiated", { normalize: true }, headers)).status).toBe(status);
});
