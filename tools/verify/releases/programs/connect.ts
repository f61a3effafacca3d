// Connectors, with the configurations that a user has kept.
import { request } from "./user";

export async function createSink(name: string, config: object): Promise<void> {
  const common = { topics: "lines", "key.converter": "StringConverter", "value.converter": "StringConverter" };
  const response = await request("connect", `PUT /connectors/${name}/config`, { ...common, ...config });
  if (!response.ok) throw new Error(await response.text());
}
