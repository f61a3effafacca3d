// Connectors, with the configurations that a user has kept.
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { installation, type Observations, request, until } from "./user";

export async function createSink(name: string, config: object): Promise<void> {
  const common = { topics: "lines", "key.converter": "StringConverter", "value.converter": "StringConverter" };
  const response = await request("connect", `PUT /connectors/${name}/config`, { ...common, ...config });
  if (!response.ok) throw new Error(await response.text());
}

export async function hasFailed(name: string): Promise<boolean> {
  return (await (await request("connect", `GET /connectors/${name}/status`)).text()).includes('"FAILED"');
}

export async function observeConnect(): Promise<Observations> {
  const bodies: string[] = [];
  const server = createServer((incoming, response) => {
    void text(incoming).then((body) => {
      if (incoming.method === "POST") bodies.push(body);
      response.end();
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  await createSink("hook", {
    "connector.class": "HttpSinkConnector",
    "http.api.url": `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    "reporter.bootstrap.servers": installation.bootstrap.join(),
    "reporter.error.topic.replication.factor": "3",
  });
  await until("the sink delivers or fails", () => bodies.length >= 2 || hasFailed("hook"));
  await request("connect", "DELETE /connectors/hook");
  return { "requests of an HTTP sink whose error topic cannot be created": bodies.slice(0, 2) };
}
