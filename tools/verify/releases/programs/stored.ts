// What a user keeps in a cluster. It is read with the release, and again when this checkout has opened its data.
import { writeFileSync } from "node:fs";
import { createSink } from "./connect";
import { createJdbcSinks, observeJdbcSinks } from "./jdbc";
import { observeSql, storeSql } from "./sql";
import { installation, moldau, type Observations, prepare, request, until } from "./user";

const { source } = installation;
const MIRRORED = "mirrored";

const topicFile = (name: string) =>
  JSON.stringify({
    apiVersion: "kafka.strimzi.io/v1",
    kind: "KafkaTopic",
    metadata: { name },
    spec: { partitions: 2, config: { "retention.ms": 3_600_000 } },
  });

export async function store(): Promise<void> {
  await prepare("topic create lines --partitions 1");
  await prepare("produce lines", "tea\nrice\n");
  await prepare("consume lines --group script --offset beginning --count 2");
  await storeSql();
  await createSink("printer", { "connector.class": "FileStreamSink" });
  await createJdbcSinks();
  for (const name of ["kept", "removed"]) writeFileSync(`${name}.yaml`, topicFile(name));
  await prepare("apply -f kept.yaml -f removed.yaml --owner shop --yes");
  await prepare(`topic create ${MIRRORED} --partitions 1 --bootstrap ${source}`);
  await prepare(`mirror create standby --source ${source} --topic ${MIRRORED} --no-schemas`);
}

export async function observeStored(): Promise<Observations> {
  const seen: Observations = { ...(await observeJdbcSinks()), ...(await observeSql()) };
  seen["records"] = await moldau("consume lines --offset beginning --count 2");
  const group = await moldau("group describe script");
  seen["a group's offset"] = /^lines +0 +(\d+)/m.exec(group.output)![1];
  seen["a connector"] = await (await request("connect", "GET /connectors/printer/config")).json();

  const { status, output } = await moldau("diff -f kept.yaml --owner shop --prune");
  seen["the resources of an owner"] = { status, changes: output.match(/^[-+~] .*/gm) };
  const value = `process ${process.pid}`;
  await prepare(`produce ${MIRRORED} --bootstrap ${source}`, `${value}\n`);
  await until("the mirror continues", async () =>
    (await moldau(`consume ${MIRRORED} --offset beginning --exit`)).output.includes(value),
  );
  seen["a write to a mirrored topic"] = (await moldau(`produce ${MIRRORED}`, "local\n")).status;
  return seen;
}
