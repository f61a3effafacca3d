// What the other programs have left in a cluster. It is read with the release, and again when this checkout has opened its data.
import { writeFileSync } from "node:fs";
import { createJdbcSinks, observeJdbcSinks } from "./jdbc";
import { execute, select } from "./sql";
import { installation, moldau, type Observations, prepare, request, until } from "./user";

const { minor, source, isBrief } = installation;
const MIRRORED = `mirrored-${minor}`;

const topicFile = (name: string) =>
  JSON.stringify({
    apiVersion: "kafka.strimzi.io/v1",
    kind: "KafkaTopic",
    metadata: { name },
    spec: { partitions: 2, config: { "retention.ms": 3_600_000 } },
  });

export async function store(): Promise<void> {
  if (minor >= 3) await createJdbcSinks("stored");
  if (minor < 4 || isBrief) return;
  for (const name of ["kept", "removed"]) writeFileSync(`${name}.yaml`, topicFile(name));
  await prepare("apply -f kept.yaml -f removed.yaml --owner shop --yes");
  await prepare(`topic create ${MIRRORED} --partitions 1 --bootstrap ${source}`);
  await prepare(`mirror create standby --source ${source} --topic ${MIRRORED} --no-schemas`);
}

export async function observeStored(): Promise<Observations> {
  const sinks = minor < 3 ? {} : await observeJdbcSinks("stored", "a stored JDBC sink");
  if (isBrief) return sinks;
  const seen: Observations = { ...sinks, records: await moldau("consume lines --offset beginning --count 2") };
  const group = await moldau("group describe script");
  seen["a group's offset"] = /^lines +0 +(\d+)/m.exec(group.output)![1];
  if (minor < 3) return seen;

  const buyer = `buyer ${process.pid}`;
  await execute(`INSERT INTO sales VALUES (4, '${buyer}', 1, 1);`);
  await until("the query continues", async () => (await select("SELECT * FROM totals")).includes(buyer));
  seen["a query's table"] = await select("SELECT * FROM totals WHERE buyer IN ('a', 'b') ORDER BY buyer");
  seen["a connector"] = await (await request("connect", "GET /connectors/unreadable/config")).json();
  if (minor < 4) return seen;

  const { status, output } = await moldau("diff -f kept.yaml --owner shop --prune");
  seen["the resources of an owner"] = { status, changes: output.match(/^[-+~] .*/gm) };
  await prepare(`produce ${MIRRORED} --bootstrap ${source}`, `${buyer}\n`);
  await until("the mirror continues", async () =>
    (await moldau(`consume ${MIRRORED} --offset beginning --exit`)).output.includes(buyer),
  );
  seen["a write to a mirrored topic"] = (await moldau(`produce ${MIRRORED}`, "local\n")).status;
  return seen;
}
