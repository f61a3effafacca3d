// A dry run of several statements, each of which sees the sources, topics and schemas of the earlier ones.
import type { Caller } from "@moldau/services-kit";
import { applyCommand, type Catalog } from "@moldau/sql";
import { deleteTopicOf, type Ports, type RegisteredSchema, type TopicShape } from "@moldau/sql-engine";
import { type Static, stringMap, Type } from "@moldau/validation";
import { sessionOf, type SqlNode } from "../sql-node";
import { readScript } from "../statements/read-script";
import { prepareChecked } from "../statements/run-command";
import { reasonOf } from "./definitions";

const text = Type.String();
const number = Type.Optional(Type.Number());

/** `topics` and `schemas` are assumed to exist. */
export const checkRequest = Type.Object({
  statements: Type.Array(Type.Object({ ksql: text, streamsProperties: Type.Optional(stringMap(text)) }), {
    maxItems: 10_000,
  }),
  topics: Type.Array(Type.Object({ name: text, partitions: number, replicas: number, retentionMs: number })),
  schemas: Type.Array(
    Type.Object({
      subject: text,
      schemaType: text,
      schema: text,
      references: Type.Array(Type.Object({ name: text, schema: text })),
    }),
  ),
});
export type CheckRequest = Static<typeof checkRequest>;

type Failure = { index: number; message: string };

/** The result has the first error, if there is one. */
export async function checkStatements(
  request: CheckRequest,
  node: SqlNode,
  caller: Caller,
): Promise<{ error?: Failure }> {
  const { error } = await dryRun(request, node, caller);
  return error ? { error: { index: error.index, message: error.message } } : {};
}

/** Also returns the catalog after the statements that have succeeded. */
export async function dryRun(
  request: CheckRequest,
  node: SqlNode,
  caller: Caller,
): Promise<{ catalog: Catalog; error?: Failure & { cause: unknown } }> {
  await node.store.refresh();
  await node.store.untilSettled();
  const ports = withoutWrites(node.clients.of(caller).ports, request);
  let { catalog } = node.store.state;
  for (const [index, { ksql, streamsProperties = {} }] of request.statements.entries()) {
    try {
      for (const { statement, properties, text } of await readScript(ksql, {
        properties: streamsProperties,
        variables: {},
      })) {
        const session = { ...sessionOf(node, caller, properties), catalog, ports };
        const command = await prepareChecked(statement, session, { node, caller, text });
        ({ catalog } = applyCommand(catalog, command));
        await deleteTopicOf(command, { catalog, ports });
      }
    } catch (error) {
      return { catalog, error: { index, message: reasonOf(error), cause: error } };
    }
  }
  return { catalog };
}

/** Ports that read from the cluster, and keep what is written in memory. */
export function withoutWrites({ topics, registry }: Ports, request: CheckRequest): Ports {
  const assumed = new Map(request.topics.map((topic) => [topic.name, topic]));
  const schemas = new Map<string, RegisteredSchema>();
  // Assumed schemas get ids from the top of the range, where they do not collide with those of the registry.
  let lastId = 2 ** 31;
  const register = (subject: string, schema: Omit<RegisteredSchema, "id">) => {
    schemas.set(subject, { ...schema, id: --lastId });
    return lastId;
  };
  for (const schema of request.schemas) register(schema.subject, schema);
  const deleted = new Set<string>();
  const stored = async (name: string) => (deleted.has(name) ? undefined : topics.describe(name));
  const describe = async (name: string): Promise<TopicShape | undefined> => {
    const [planned, actual] = [assumed.get(name), await stored(name)];
    if (planned === undefined) return actual;
    return {
      partitions: planned.partitions ?? actual?.partitions ?? 1,
      replicas: planned.replicas ?? actual?.replicas ?? 1,
    };
  };
  const nothing = () => Promise.resolve();
  return {
    topics: {
      describe,
      list: async () => [
        ...new Set([...(await topics.list()).filter((name) => !deleted.has(name)), ...assumed.keys()]),
      ],
      async configs(name) {
        const actual = (await stored(name)) && (await topics.configs(name));
        const retentionMs = assumed.get(name)?.retentionMs;
        return {
          ...actual,
          values: { ...actual?.values, ...(retentionMs !== undefined && { "retention.ms": String(retentionMs) }) },
        };
      },
      sample: async (name, end) => ((await stored(name)) ? topics.sample(name, end) : []),
      async create(name, shape, { "retention.ms": retention }) {
        assumed.set(name, { name, ...shape, retentionMs: retention === undefined ? undefined : Number(retention) });
        return (await describe(name))!;
      },
      delete(name) {
        assumed.delete(name);
        deleted.add(name);
        return nothing();
      },
    },
    registry: registry && {
      latest: async (subject) => schemas.get(subject) ?? registry.latest(subject),
      schema: async (id, subject) =>
        [...schemas.values()].find((each) => each.id === id.id) ?? registry.schema(id, subject),
      register: (subject, schema) => Promise.resolve(register(subject, schema)),
      delete: nothing,
    },
  };
}
