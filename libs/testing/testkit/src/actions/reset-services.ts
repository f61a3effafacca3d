import { basicAuthorization } from "@moldau/http-client";
import type { ClusterFacts } from "../control";
import { requestJson } from "../request-json";

type Send = <T>(method: string, path: string, body?: object) => Promise<T>;

/** Connectors and queries go first, because they would register their schemas again. */
export async function resetServices({
  connectUrl,
  sqlUrl,
  registryUrl,
  client: { sasl },
}: ClusterFacts): Promise<void> {
  const authorization = sasl && basicAuthorization(sasl.username, sasl.password);
  const at =
    (url: string): Send =>
    (method, path, body) =>
      requestJson(`${url}${path}`, { method, body, authorization });
  if (connectUrl !== undefined) await deleteConnectors(at(connectUrl));
  if (sqlUrl !== undefined) await dropSources(at(sqlUrl));
  if (registryUrl !== undefined) await deleteSubjects(at(registryUrl));
}

/** Offsets outlive their connector, and a new one with the same name would continue from them (KIP-875). */
async function deleteConnectors(send: Send): Promise<void> {
  for (const name of await send<string[]>("GET", "/connectors")) {
    const path = `/connectors/${encodeURIComponent(name)}`;
    await send("PUT", `${path}/stop`);
    await send("DELETE", `${path}/offsets`);
    await send("DELETE", path);
  }
}

async function dropSources(send: Send): Promise<void> {
  type Listed = Partial<Record<"queries" | "streams" | "tables", { name: string; type: string }[]> & { types: object }>;
  const quoted = (name: string): string => `\`${name.replaceAll("`", "``")}\``;
  const run = (ksql: string) => send<Listed[]>("POST", "/ksql", { ksql });
  const [running, streams, tables, types] = await run("SHOW QUERIES; SHOW STREAMS; SHOW TABLES; SHOW TYPES;");
  if (running!.queries!.length > 0) await run("TERMINATE ALL;");
  const sources = [...streams!.streams!, ...tables!.tables!];
  await inDependencyOrder(sources, ({ name, type }) => run(`DROP ${type} ${quoted(name)};`));
  for (const name of Object.keys(types!.types!)) await run(`DROP TYPE ${quoted(name)};`);
}

async function deleteSubjects(send: Send): Promise<void> {
  const pathOf = (subject: string): string => `/subjects/${encodeURIComponent(subject)}`;
  await inDependencyOrder(await send<string[]>("GET", "/subjects"), (subject) => send("DELETE", pathOf(subject)));
  await inDependencyOrder(await send<string[]>("GET", "/subjects?deleted=true"), (subject) =>
    send("DELETE", `${pathOf(subject)}?permanent=true`),
  );
}

/** A service rejects the deletion of an item that another item refers to, so failures are repeated while any succeeds. */
async function inDependencyOrder<T>(items: readonly T[], remove: (item: T) => Promise<unknown>): Promise<void> {
  const failed: { item: T; error: unknown }[] = [];
  for (const item of items) await remove(item).catch((error: unknown) => failed.push({ item, error }));
  if (failed.length === 0) return;
  if (failed.length === items.length) throw failed[0]!.error;
  await inDependencyOrder(
    failed.map(({ item }) => item),
    remove,
  );
}
