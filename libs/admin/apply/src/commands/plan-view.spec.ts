import type { JsonApi } from "../cluster/json-api";
import { secretKeysFrom } from "../cluster/secret-keys";
import { plan } from "../planner/plan";
import type { Fields, Resource } from "../planner/resource";
import { changeData } from "./plan-view";

const PASSWORDS: Readonly<Record<string, string>> = { Vendor: "pin", Encrypt: "seed" };
const worker: JsonApi = {
  call<T>(_method: string, path: string) {
    const name = PASSWORDS[path.split("/")[2]!];
    return name ? Promise.resolve([{ name, type: "PASSWORD" }] as T) : Promise.reject(new Error("Not found"));
  },
  close: () => undefined,
};

async function changeOf(resource: Pick<Resource, "name" | "fields">) {
  const secretKeys = await secretKeysFrom(() => worker)(resource.fields);
  const { changes } = plan({
    declared: [{ type: "connector", at: { file: "f", line: 1 }, secretKeys, ...resource }],
    observed: new Map(),
    ownerships: new Map(),
    owner: "default",
  });
  return changeData(changes[0]!);
}

async function shown(fields: Fields) {
  const { differences } = await changeOf({ name: "c", fields });
  return Object.fromEntries(differences.map(({ key, to }) => [key, to]));
}

it("hides only the secrets of a connector", async () => {
  const plain = {
    "connector.class": "Vendor",
    capture: "true",
    "skipped.operations": "t",
    "skip.tables.without.key": "true",
    "topic.creation.default.partitions": "1",
    "transforms.e.type": "Encrypt",
    "other.password": "${env:PASSWORD}",
  };
  const secret = ["pin", "transforms.e.seed", "producer.override.sasl.jaas.config", "access.token"];
  const secrets = (value: string) => Object.fromEntries(secret.map((key) => [key, value]));
  expect(await shown({ ...plain, ...secrets("abc"), url: "https://me:abc@host/a?sig=abc" })).toEqual({
    ...plain,
    ...secrets("[hidden]"),
    url: "https://me:[hidden]@host/a?sig=[hidden]",
  });
});

it("hides what may be a secret if the worker does not describe a plug-in", async () => {
  const fields = { "connector.class": "Unknown", "tasks.max": "1" };
  expect(await shown({ ...fields, pin: "abc" })).toEqual({ ...fields, pin: "[hidden]" });
});
