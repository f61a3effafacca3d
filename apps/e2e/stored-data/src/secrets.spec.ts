// What a full `moldau up` stores: who can read its files, and which secrets its bucket and its backups have.
import { cpSync, lstatSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { decompress } from "@moldau/compression";
import { eventually, until } from "@moldau/e2e-support";
import { batchesOf, readRecords } from "@moldau/record-batch";
import { startCluster as startSource } from "@moldau/testkit";
import { type Cluster, type Site, startCluster } from "./testing/site";

jest.setTimeout(120_000);

const SECRETS = {
  password: "rest-Tr0ub4dor",
  token: "url-Tr0ub4dor",
  header: "sql-Tr0ub4dor",
  mirror: "mirror-Tr0ub4dor",
};
const MISSING = {
  "by-rest": expect.stringMatching(/connector by-rest .* lacks the secrets in http.api.url, connection.password\./),
  "by-sql": expect.stringMatching(/connector by-sql .* lacks the secrets in headers\./),
};
const root = mkdtempSync(join(tmpdir(), "moldau-secrets-"));
const siteIn = (name: string) =>
  ({ minor: 8, folder: join(root, name), checkout: join(__dirname, "../../../..") }) as Site;
const pathsIn = (folder: string) => [
  folder,
  ...readdirSync(folder, { recursive: true, encoding: "utf8" }).map((name) => join(folder, name)),
];

let server: Server;
/** The path and the credentials of each request of a sink. */
const requests = new Set<string>();
const basic = `Basic ${btoa(`app:${SECRETS.password}`)}`;
const REQUESTS = new Set([`/rest?token=${SECRETS.token} ${basic}`, `/sql ${SECRETS.header}`]);

function sinkTo(path: string) {
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`;
  return {
    "connector.class": "HttpSinkConnector",
    topics: "orders",
    "value.converter": "StringConverter",
    "key.converter": "StringConverter",
    "http.api.url": url,
  };
}

const createByRest = (cluster: Cluster) =>
  cluster.request("connect", "PUT /connectors/by-rest/config", {
    ...sinkTo(`/rest?token=${SECRETS.token}`),
    "auth.type": "BASIC",
    "connection.user": "app",
    "connection.password": SECRETS.password,
  });

async function expectRequests(cluster: Cluster, expected: ReadonlySet<string>): Promise<void> {
  requests.clear();
  await cluster.producer.send({ topic: "orders", value: "tea" });
  await eventually(() => expect(requests).toEqual(expected));
}

beforeAll(async () => {
  server = createServer(({ url, headers }, response) => {
    requests.add(`${url} ${headers.authorization ?? String(headers["x-pin"])}`);
    response.end();
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const site = siteIn("former");
  mkdirSync(join(site.folder, "files"), { recursive: true });
  writeFileSync(join(root, "backup.key"), "a key for this test only\n");

  await using source = await startSource({ sasl: { users: { mirror: SECRETS.mirror } }, offsetsTopic: false });
  const args = ["-o", "moldau.audit.log.file=audit/audit.log"];
  await using cluster = await startCluster(site, {
    data: "data",
    services: ["registry", "sql", "connect"],
    hasBucket: true,
    args,
  });
  const login = { "sasl.mechanism": "PLAIN", "sasl.username": "mirror", "sasl.password": SECRETS.mirror };
  const from = { bootstrap: [...source.bootstrap], properties: { "security.protocol": "SASL_PLAINTEXT", ...login } };
  await cluster.admin.mirror({ action: "create", name: "old", source: from, options: { schemaTopic: null } });
  await cluster.admin.createTopic({ name: "orders", partitions: 1 });
  await eventually(() => createByRest(cluster));
  const properties = Object.entries({ ...sinkTo("/sql"), headers: `X-Pin: ${SECRETS.header}` });
  const ksql = `CREATE SINK CONNECTOR \`by-sql\` WITH (${properties.map(([key, value]) => `'${key}' = '${value}'`).join()});
    CREATE STREAM lines (line STRING) WITH (kafka_topic = 'orders', value_format = 'KAFKA');
    CREATE TABLE counts WITH (value_format = 'JSON') AS SELECT line, COUNT(*) AS n FROM lines GROUP BY line;`;
  await eventually(() => cluster.request("sql", "GET /info"));
  await cluster.request("sql", "POST /ksql", { ksql });
  await expectRequests(cluster, REQUESTS);
  await until(() => pathsIn(join(site.folder, "data")).some((path) => path.endsWith(".sqlite")));
  await cluster.moldau("backup open");
  await cluster.moldau("backup sealed --encryption-key-file ../backup.key");
});

afterAll(() => {
  server.close();
  rmSync(root, { recursive: true, force: true });
});

/** A file's bytes, its decompressed records, and what its base64 texts encode. */
function contentsOf(path: string): string {
  const bytes = readFileSync(path);
  const parts: (Uint8Array | null)[] = [bytes];
  if (/\.log(-tail)?$/.test(path)) {
    for (const { position } of batchesOf(bytes)) {
      for (const { key, value, headers } of readRecords(bytes, position, decompress))
        parts.push(key, value, ...headers.map((header) => header.value));
    }
  }
  const text = Buffer.concat(parts.filter((part) => part !== null)).toString("latin1");
  return [
    text,
    ...(text.match(/[A-Za-z0-9+/]{16,}/g) ?? []).map((each) => Buffer.from(each, "base64").toString("latin1")),
  ].join("\n");
}

const textOf = (folder: string) =>
  pathsIn(join(root, "former", folder))
    .flatMap((path) => (lstatSync(path).isFile() ? contentsOf(path) : []))
    .join("\n");

it.each(["bucket", "open", "sealed"])("no byte of %s has a secret", (folder) => {
  const text = textOf(folder);
  expect(text).toContain('"connection.user":"app"');
  expect(text.match(/\w+-Tr0ub4dor/g)).toBeNull();
  expect(text).not.toContain(basic.slice("Basic ".length));
});

it("the same search finds each secret in the data directory", () => {
  expect(
    new Set(
      textOf("data/broker-1")
        .concat(textOf("data/controller-201"))
        .match(/[a-z]+-Tr0ub4dor/g),
    ),
  ).toEqual(new Set(Object.values(SECRETS)));
});

(process.platform === "win32" ? it.skip : it)("other users can read none of the files", () => {
  const paths = ["data", "audit", "bucket", "open", "sealed"].flatMap((name) => pathsIn(join(root, "former", name)));
  // The data directory may be a volume that cannot be closed, so each entry must be private by itself, or in a private folder.
  const open = paths.filter((path) => lstatSync(path).mode & 0o077);
  expect(open.filter((path) => lstatSync(path).isDirectory() || lstatSync(join(path, "..")).mode & 0o077)).toEqual([]);
  expect(open.map((path) => basename(path)).filter((name) => /\.(log|sqlite|spool|checkpoint)\b/.test(name))).toEqual(
    [],
  );
});

describe.each(["bucket", "backup"])("a restore from the %s", (kind) => {
  /** Returns the cluster, and the notes of the report. */
  async function restore(hasKey: boolean): Promise<[Cluster, string[]]> {
    const site = siteIn(`${kind}-${hasKey}`);
    for (const name of ["files", "bucket"])
      cpSync(join(root, "former", name), join(site.folder, name), { recursive: true });
    const services = ["connect"] as const;
    if (kind === "backup") {
      const cluster = await startCluster(site, { data: "data", services });
      const from = hasKey ? "sealed --encryption-key-file ../backup.key" : "open";
      return [cluster, JSON.parse(await cluster.moldau(`restore ../former/${from} --output json`)).notes];
    }
    const args = [
      "--restore",
      "--force",
      ...(hasKey ? [] : ["-o", "moldau.remote.storage.restore=without-credentials"]),
    ];
    const cluster = await startCluster(site, { data: "data", services, hasBucket: true, args });
    return [cluster, JSON.parse(readFileSync(join(site.folder, "bucket/cluster/restores/1.json"), "utf8")).notes];
  }
  const resume = (cluster: Cluster, name: string) =>
    eventually(() => cluster.request("connect", `PUT /connectors/${name}/resume`));

  it("with the key brings the secrets back", async () => {
    const [restored, notes] = await restore(true);
    await using cluster = restored;
    expect(notes.join("\n")).not.toMatch(/lacks the secrets|mirror update/);
    for (const name of Object.keys(MISSING)) await resume(cluster, name);
    await expectRequests(cluster, REQUESTS);
  });

  it("without the key names them, and runs a connector only once it has them again", async () => {
    const [restored, notes] = await restore(false);
    await using cluster = restored;
    expect(notes).toEqual(expect.arrayContaining(Object.values(MISSING)));
    if (kind === "bucket") expect(notes).toContainEqual(expect.stringContaining("moldau mirror update old"));
    for (const name of Object.keys(MISSING)) await resume(cluster, name);
    await eventually(async () =>
      expect(await cluster.request("connect", "GET /connectors/by-sql/status")).toContain(
        "headers: its secret was not restored",
      ),
    );
    expect(await cluster.request("connect", "GET /connectors/by-rest/config")).toContain(
      '"connection.password":"[missing-secret]"',
    );
    await createByRest(cluster);
    await expectRequests(cluster, new Set([...REQUESTS].slice(0, 1)));
  });
});
