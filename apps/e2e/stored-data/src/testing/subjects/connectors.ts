// Connectors, with their configurations, states and offsets.
import { appendFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { type Cluster, SINCE } from "../site";
import type { Subject } from "../subject";
import { valuesOf } from "../topics";

const STRINGS = { "key.converter": "StringConverter", "value.converter": "StringConverter" };
const SINK = { "connector.class": "FileStreamSink", ...STRINGS };
const CONNECTORS: Record<string, Record<string, string>> = {
  source: { "connector.class": "FileStreamSource", file: "files/in.txt", topic: "lines", ...STRINGS },
  sink: { ...SINK, file: "files/out.txt", topics: "lines" },
  paused: { ...SINK, file: "files/paused.txt", topics: "lines" },
  // The lines that are added to this file must have the same encoding of dates as those that it has.
  typed: {
    ...SINK,
    file: "files/typed.txt",
    topics: "typed",
    "value.converter": "JsonConverter",
    "value.converter.schemas.enable": "true",
  },
};

const pathOf = ({ site }: Cluster, name: string): string => join(site.folder, "files", name);

async function add(cluster: Cluster, lines: string, day: number): Promise<void> {
  appendFileSync(pathOf(cluster, "in.txt"), lines);
  const schema = {
    type: "struct",
    fields: [{ field: "day", type: "int32", name: "org.apache.kafka.connect.data.Date" }],
  };
  await cluster.producer.send({ topic: "typed", value: JSON.stringify({ schema, payload: { day } }) });
}

async function output(cluster: Cluster): Promise<unknown> {
  const files = ["out.txt", "typed.txt"].map((name) => readFileSync(pathOf(cluster, name), "utf8"));
  return { topic: await valuesOf(cluster.admin, "lines"), files };
}

async function describeConnector(cluster: Cluster, name: string): Promise<unknown> {
  const get = async <T>(part: string) =>
    JSON.parse(await cluster.request("connect", `GET /connectors/${name}/${part}`)) as T;
  const config = await get<Record<string, string>>("config");
  const { connector, tasks } = await get<{ connector: { state: string }; tasks: { state: string }[] }>("status");
  // A migration may add keys that keep a connector's behavior.
  const given = Object.keys(CONNECTORS[name]!).map((key) => `${key}=${config[key]}`);
  return { config: given, states: [connector, ...tasks].map(({ state }) => state) };
}

export const connectors: Subject = {
  since: SINCE.services,

  async write(cluster) {
    for (const name of ["lines", "typed"]) await cluster.admin.createTopic({ name, partitions: 1 });
    await add(cluster, "first\nsecond\n", 18_262);
    for (const [name, config] of Object.entries(CONNECTORS))
      await cluster.request("connect", `PUT /connectors/${name}/config`, config);
    await cluster.request("connect", "PUT /connectors/paused/pause");
    await cluster.request("connect", "PUT /connectors/deleted/config", { ...SINK, topics: "typed" });
    await cluster.request("connect", "DELETE /connectors/deleted");
  },

  async read(cluster, check) {
    await check("connectors", async () => {
      const names = JSON.parse(await cluster.request("connect", "GET /connectors")) as string[];
      return Object.fromEntries(
        await Promise.all(names.map(async (name) => [name, await describeConnector(cluster, name)] as const)),
      );
    });
    await check("output of connectors", () => output(cluster));
  },

  async resume(cluster, check) {
    await add(cluster, "third\n", 18_263);
    await check("output of connectors after further input", () => output(cluster));
  },
};
