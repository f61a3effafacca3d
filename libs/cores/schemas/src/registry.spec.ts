import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import {
  associate,
  changeOf,
  compare,
  type Decision,
  deleteContext,
  deleteSubject,
  deleteVersion,
  elect,
  leaderIn,
  lookUp,
  schemaRequestJson,
  tagRequestJson,
  register,
  RegisteredSchemas,
  RegistryError,
  retag,
  setMode,
  type TopicRecord,
  updateConfig,
  read,
} from "./index";

let schemas: RegisteredSchemas;
let topic: TopicRecord[];

function replay(records: TopicRecord[] = []): void {
  schemas = new RegisteredSchemas();
  topic = [];
  commit({ result: undefined, writes: records });
}
beforeEach(() => replay());

function commit<Result>({ result, writes }: Decision<Result>): Result {
  expect(writes.filter((record) => !schemas.apply(changeOf(record)!))).toEqual([]);
  topic.push(...writes);
  return result;
}

const request = (subject: string, body: object) => ({ subject, ...read(schemaRequestJson, body) });
const add = (subject: string, body: object) => commit(register(schemas, request(subject, body)));
const configure = (scope: string, update: Record<string, unknown>) => commit(updateConfig(schemas, scope, update));
const avro = (name: string, ...fields: object[]) => ({ schema: JSON.stringify({ type: "record", name, fields }) });
const properties = (values: object) => ({ metadata: { properties: values } });
const count = { name: "count", type: "int" };

// Each line has key, value and GUID, as the serializer of Confluent's registry 8.3.1 wrote them again after reading the
// record.
it("writes the bytes, and computes the GUIDs, of Confluent's registry", () => {
  const metadata = { sensitive: ["z", "a"], properties: { z: "é😀\u001f\\u00ff", a: "" }, tags: { "B.a": ["Y", "X"] } };
  const rule = {
    expr: "true",
    type: "CEL",
    name: "r",
    params: { b: "1", a: "2" },
    tags: ["X"],
    onFailure: "DLQ",
    doc: "d",
  };
  const ruleSet = {
    enableAt: "CLIENT",
    domainRules: [rule],
    migrationRules: [{ name: "m", type: "JSONATA", mode: "UPGRADE", disabled: true }],
  };
  add("a", avro("A"));
  add("b😀", {
    metadata,
    ruleSet,
    references: [{ version: -1, subject: "a", name: "A" }],
    ...avro("B", { name: "a", type: "A" }),
  });
  add(":.eu:c", { schemaType: "JSON", schema: "{}", metadata: {}, ruleSet: {} });
  configure("", { compatibilityLevel: "full" });
  configure("x", {
    overrideRuleSet: ruleSet,
    defaultMetadata: metadata,
    compatibilityGroup: "g",
    normalize: false,
    alias: "a",
  });
  commit(deleteVersion(schemas, "b😀", 1, false));
  commit(deleteSubject(schemas, ":.eu:c", false));
  commit(setMode(schemas, ":.eu:", "IMPORT", false));
  commit(deleteContext(schemas, ".eu"));
  const resource = { resourceName: "t", resourceNamespace: "n", resourceId: "i", associations: [] };
  commit(associate(schemas, { resource, entry: { subject: "a" }, scope: "", isCreate: true, guid: "g" }));
  commit(setMode(schemas, "", "READONLY", false));
  const lines = topic.map((record) => {
    const change = changeOf(record)!;
    return `${record.key}\t${record.value}${change.type === "schema" && change.schema ? `\t${change.schema.guid}` : ""}`;
  });
  expect(lines).toEqual(readFileSync(join(__dirname, "../testdata/topic-records.txt"), "utf8").trim().split(/\r?\n/));
});

it("compaction changes nothing, and an id never stands for a second schema", async () => {
  const step = fc.tuple(fc.nat(4), fc.constantFrom("a", "b", ":.eu:a"), fc.integer({ min: 1, max: 4 }), fc.boolean());
  const view = () => schemas.subjectNames({ deleted: true }).map((name) => schemas.versionsOf(name, { deleted: true }));
  const property = fc.property(fc.array(step, { minLength: 40, maxLength: 60 }), (steps) => {
    replay();
    configure(":.__GLOBAL:", { compatibilityLevel: "NONE" });
    const given = new Map<string, string>();
    for (const [kind, subject, n, permanent] of steps) {
      try {
        if (kind === 0) commit(deleteVersion(schemas, subject, n, permanent));
        else if (kind === 1) commit(deleteSubject(schemas, subject, permanent));
        else if (kind === 2) {
          const before = view();
          replay(
            topic.filter(
              (record) => record.value !== null && record === topic.findLast(({ key }) => key === record.key),
            ),
          );
          expect(view()).toEqual(before);
        } else {
          const { id, schema } = add(subject, avro(`R${n}`));
          const key = subject.slice(0, -1) + id;
          expect(given.get(key) ?? schema).toBe(schema);
          given.set(key, schema);
        }
      } catch (error) {
        if (kind > 1 || !(error instanceof RegistryError)) throw error;
      }
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 30 });
});

it("metadata is inherited between defaults and overrides, and a producer without it finds its version", () => {
  configure("", { defaultMetadata: { properties: { a: "default", b: "default" } } });
  configure("s", { overrideMetadata: { properties: { c: "override" } } });
  add("s", { ...avro("A", count), ...properties({ b: "own", c: "own" }) });
  expect(add("s", avro("A"))).toMatchObject({ version: 2, ...properties({ a: "default", b: "own", c: "override" }) });
  expect(add("s", avro("A")).version).toBe(2);
  expect(lookUp(schemas, request("s", avro("A", count))).version).toBe(1);
});

it("a compatibility group begins a new line of versions", () => {
  configure("s", { compatibilityGroup: "major" });
  add("s", { ...avro("A"), ...properties({ major: 1 }) });
  expect(compare(schemas, request("s", avro("A", count)), schemas.versionsOf("s"))).not.toEqual([]);
  expect(() => add("s", avro("A", count))).toThrow(/incompatible/);
  expect(add("s", { ...avro("A", count), ...properties({ major: 2 }) }).version).toBe(2);
});

it("reserved names stay reserved", () => {
  configure("s", { validateFields: true, compatibilityLevel: "NONE" });
  add("s", { ...avro("A"), ...properties({ "confluent:reserved": "old, count" }) });
  expect(() => add("s", avro("A", count))).toThrow(/reserved field count/);
  expect(() => add("s", properties({ "confluent:reserved": "count" }))).toThrow(/old removed/);
});

it("tags and rules are edited into a new version, once", () => {
  const rules = (...names: string[]) => ({ domainRules: names.map((name) => ({ name, type: "CEL" })) });
  const first = add("s", { ...avro("A", count), ruleSet: rules("a", "b") });
  const tagsToAdd = [{ schemaEntity: { entityPath: "A.count", entityType: "sr_field" }, tags: ["PII"] }];
  const edit = read(tagRequestJson, { newVersion: 2, tagsToAdd, rulesToMerge: rules("c"), rulesToRemove: ["a"] });
  expect(commit(retag(schemas, first, edit))).toMatchObject({
    ruleSet: rules("b", "c"),
    ...properties({ "confluent:version": "2" }),
  });
  expect(() => retag(schemas, first, edit)).toThrow(/next version of s is 3/);
  expect(add("s", { ...avro("A", { ...count, type: "long" }), propagateSchemaTags: true }).schema).toContain("PII");
  expect(() => add("t", { ...avro("A"), ruleSet: rules("a", "a") })).toThrow(/like another rule/);
});

it("an import keeps ids and versions, and overwrites neither", () => {
  commit(setMode(schemas, "", "IMPORT", false));
  add("s", { ...avro("A"), id: 50, version: 7 });
  expect(() => add("t", { ...avro("B"), id: 50 })).toThrow(/another schema/);
  expect(() => add("s", { ...avro("B"), id: 51, version: 7 })).toThrow(/has the id 50/);
  commit(setMode(schemas, "", "READWRITE", false));
  expect(add("s", avro("A", { ...count, default: 0 }))).toMatchObject({ id: 51, version: 8 });
  expect(() => setMode(schemas, "", "IMPORT", false)).toThrow(/existing subjects/);
});

it.each([
  ["JSON", '{"title":"t","type":"object"}', '{"type":"object","title":"t"}'],
  [undefined, '{"a":1,"b":2,"type":"int"}', '{"type":"int","b":2,"a":1}'],
])("a schema whose keys Karapace has sorted keeps its id (%s)", (schemaType, stored, schema) => {
  const value = JSON.stringify({ subject: "s", version: 1, id: 5, schema: stored, deleted: false, schemaType });
  replay([{ key: '{"keytype":"SCHEMA","subject":"s","version":1,"magic":1}', value }]);
  expect(add("s", { schemaType, schema }).id).toBe(5);
});

it("all versions of a transitive comparison share one limit", () => {
  add("large", { schema: JSON.stringify({ type: "fixed", name: "F", size: 1, doc: "x".repeat(900_000) }) });
  configure("large", { compatibilityLevel: "FULL_TRANSITIVE" });
  const next = request("large", { schema: '{"type":"fixed","name":"F","size":1}' });
  const against = (length: number) =>
    compare(
      schemas,
      next,
      Array.from({ length }, () => schemas.find("large", 1)),
    );
  expect(() => against(1_000)).toThrow(/earlier versions takes more than/);
  expect(against(2)).toEqual([]);
});

it("the same text in two languages has two ids", () => {
  const schema = '{"type":"string","title":"x"}';
  expect([add("a", { schema }).id, add("j", { schema, schemaType: "JSON" }).id]).toEqual([1, 2]);
});

it("the leader stays, or else the eligible node with the lowest URL leads", () => {
  const winner = (...nodes: object[]): string =>
    leaderIn(
      elect(
        nodes.map((node, i) => ({
          memberId: `${i}`,
          metadata: JSON.stringify({ port: 1, master_eligibility: true, ...node }),
        })),
      ),
    );
  expect(winner({ host: "c" }, { host: "b" }, { host: "a", master_eligibility: false }, {})).toBe("http://b:1");
  expect(winner({ host: "c", leader: true }, { host: "b" })).toBe("http://c:1");
  expect(() => winner({ host: "a" }, { host: "a" })).toThrow(/same URL/);
  expect(() => winner({ host: "a", master_eligibility: false })).toThrow(/eligible/);
});
