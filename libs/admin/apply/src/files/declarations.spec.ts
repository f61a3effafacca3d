import { aclName, aclOf } from "../planner/names";
import { keyOf } from "../planner/resource";
import { Failures } from "../problems";
import { readDeclarations } from "./declarations";
import { decodeLines } from "./find-files";

const read = (text: string) =>
  readDeclarations([{ path: "f.yaml", text }], { env: {}, warn: () => undefined }).resources;
const document = (kind: string, spec: string, name = "a") =>
  `apiVersion: kafka.strimzi.io/v1beta2\nkind: ${kind}\nmetadata: { name: ${name} }\nspec:\n  ${spec}\n---\n`;
const user = (password: string) =>
  document("KafkaUser", `authentication:\n    type: scram-sha-512\n    password: ${password}`);
const REFERENCE = "{ valueFrom: { secretKeyRef: { name: s, key: k } } }";
const secret = (data: string) => `{ apiVersion: v1, kind: Secret, metadata: { name: s }, ${data} }`;

test("numbers keep their digits, in any encoding and with any line ends", () => {
  const text = document(
    "KafkaTopic",
    "config: { a: 9223372036854775807, b: 6.048e+08, c: [compact, delete], d: 1.10 }",
  );
  for (const bytes of [
    Buffer.from(text.replaceAll("\n", "\r")),
    Buffer.from(`\ufeff${text.replaceAll("\n", "\r\n")}`, "utf16le"),
  ]) {
    expect(read(decodeLines(bytes))[0]!.fields).toEqual({
      a: "9223372036854775807",
      b: "604800000",
      c: "compact,delete",
      d: "1.10",
    });
  }
});

test("a TLS user is named by the subject of its certificate", () => {
  const acls =
    "[{ resource: { type: transactionalId, name: 'x \"y', patternType: prefix }, operation: DescribeConfigs }]";
  const found = read(
    document(
      "KafkaUser",
      `{ authentication: { type: tls }, quotas: { producerByteRate: 1 }, authorization: { type: simple, acls: ${acls} } }`,
    ),
  );
  expect(found.map(keyOf)).toEqual([
    "quota user CN=a",
    'acl allow User:CN=a describe-configs transactional-id prefixed "x \\"y" *',
  ]);
  expect(aclName(aclOf(found[1]!.name))).toBe(found[1]!.name);
});

test("a password comes from a Secret among the documents", () => {
  expect(read(user(REFERENCE) + secret("data: { k: aHVudGVyMg== }"))[0]!.secret).toBe("hunter2");
});

test.each([
  [document("KafkaTopic", "partition: 3"), "f.yaml:5: spec has the unknown field partition; did you mean partitions?"],
  [document("KafkaTopic", "config:\n    retention.ms:"), "f.yaml:6: spec.config.retention.ms must be text"],
  [document("Kafkatopic", "{}"), "f.yaml:2: the kind Kafkatopic is unknown; did you mean KafkaTopic?"],
  [
    document("KafkaTopic", "{}", "a.b") + document("KafkaTopic", "{}", "a_b"),
    "f.yaml:7: topic a_b conflicts with topic a.b at f.yaml:1",
  ],
  [document("KafkaTopic", "partitions: {{ .Values.count }}"), "f.yaml:5: this is a template"],
  [document("Kafka", "{}"), "declares no resources"],
  [user("hunter2"), "f.yaml:7: spec.authentication.password must be a reference"],
  [user("*hunter2"), "f.yaml:7: the alias"],
  [user("!hunter2"), "f.yaml:7: invalid YAML"],
  [user("|hunter2"), "f.yaml:7: invalid YAML"],
  [user(REFERENCE), "f.yaml:7: the key k of the secret s was not found"],
  [user(REFERENCE) + secret("stringData: { k: 'ENC[hunter2]' }"), "must be unencrypted"],
])("mistake %# is reported with its place, and without secrets", (text, message) => {
  expect(() => read(text)).toThrow(message);
  expect(() => read(text)).not.toThrow("hunter2");
});

test("with failures, an invalid document stops only what may depend on it, and every deletion", () => {
  const failures = new Failures();
  const text = document("KafkaTopic", "partitons: 1") + document("KafkaTopic", "partitions: 1", "b");
  const [b] = readDeclarations([{ path: "f.yaml", text }], { env: {}, warn: () => undefined, failures }).resources;
  const change = { ...b!, declared: b, action: "create", differences: [], risks: [] } as const;
  expect(failures.excludes(change)).toBe(false);
  expect(failures.excludes({ ...change, type: "sql" })).toBe(true);
  expect(failures.excludes({ ...change, declared: undefined })).toBe(true);
  expect(() => failures.throwIfAny()).toThrow("did you mean partitions");
});

test("a capture is a connector with the keys of moldau capture create, and an error does not repeat its URL", () => {
  const capture = (spec: string) =>
    read(`{ apiVersion: moldau/v1, kind: KafkaCapture, metadata: { name: shop }, spec: ${spec} }`);
  expect(capture('{ source: "postgresql://app@db/shop", password: "${env:P}", tables: [orders] }')).toMatchObject([
    {
      type: "connector",
      name: "shop",
      fields: {
        capture: "true",
        "slot.name": "moldau_shop",
        "datatype.propagate.source.type": ".*\\.(citext|bpchar|inet|cidr)",
        "database.password": "${env:P}",
        "table.include.list": "public\\.orders",
      },
    },
  ]);
  expect(() => capture('{ source: "oracle://app:secret@db/shop" }')).toThrow(/^(?!.*secret).*must have the form/);
});
