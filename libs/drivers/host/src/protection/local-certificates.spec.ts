import { mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { planTopology } from "../topology";
import { certifyLocalNodes } from "./local-certificates";
import { readNodeCertificate } from "./node-certificate";

const KEY = "moldau.cluster.certificates";
const ACLS = { "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer" };
const dataDir = mkdtempSync(join(tmpdir(), "moldau-local-certificates-"));
afterAll(() => rmSync(dataDir, { recursive: true }));

async function certified(settings: Record<string, string>) {
  const counts = { controllers: 1, brokers: 1, coordinators: 1, gateways: 1 };
  const overrides = new Map(Object.entries(settings));
  const plans = planTopology({ ...counts, split: true, advertise: "self", dataDir, port: 9092, overrides });
  await certifyLocalNodes(plans, dataDir);
  return plans;
}

it("each node of a secured cluster gets a private certificate for its own id and roles", async () => {
  for (const { nodeId, roles, config } of await certified(ACLS)) {
    const folder = config.get(KEY)!;
    const { identity, credentials } = await readNodeCertificate(folder, { nodeId, roles });
    credentials.close();
    expect(identity).toMatchObject({ nodeId, roles });
    if (process.platform !== "win32") expect(statSync(join(folder, "tls.key")).mode & 0o077).toBe(0);
  }
});

it.each([
  [{}, undefined],
  [{ ...ACLS, [KEY]: "/own" }, "/own"],
])("the settings %j stay as they are", async (settings, expected) => {
  expect(new Set((await certified(settings)).map(({ config }) => config.get(KEY)))).toEqual(new Set([expected]));
});
