import assert from "node:assert/strict";
import { freePort, until } from "../../../../support/cluster";
import { type Result, runSteps, skipped } from "../results";
import type { Service, Stage } from "../stage";
import { add, ask, isLeader, ok, record } from "./ask";

/** Karapace and Moldau take over each other's topic, and then work in one group. */
export async function withKarapace(stage: Stage): Promise<Result[]> {
  const command = stage.options.suites.get("karapace-server");
  if (command === undefined)
    return skipped("Karapace", "give the command that starts it with --suite karapace-server=COMMAND");
  const cluster = await stage.cluster();
  // The lowest URL leads.
  const [low, middle, high] = (await Promise.all([1, 2, 3].map(() => freePort()))).sort();
  const hasLeader = (node: Service) =>
    until("there is a leader", () =>
      ok(node, "GET /master_available").then(
        (body) => body["master_available"] === true,
        () => false,
      ),
    );
  const startKarapace = async (): Promise<Service> => {
    const program = stage.shell(command, {
      KARAPACE_KARAPACE_REGISTRY: "true",
      KARAPACE_BOOTSTRAP_URI: cluster.bootstrap,
      KARAPACE_HOST: "127.0.0.1",
      KARAPACE_ADVERTISED_HOSTNAME: "127.0.0.1",
      KARAPACE_PORT: `${middle}`,
      KARAPACE_LOG_LEVEL: "INFO",
    });
    const node = { url: `http://127.0.0.1:${middle}`, ...program };
    await hasLeader(node);
    return node;
  };
  let karapace = await startKarapace();
  let moldau: Service;
  const bothHave = async (name: string, id: number): Promise<void> => {
    for (const node of [moldau, karapace]) {
      await until(
        `${node.url} has ${name}`,
        async () => (await ask(node, `GET /subjects/${name}/versions/1`)).body.id === id,
      );
    }
  };

  return runSteps({
    "Moldau continues Karapace's topic": async () => {
      const written = await fill(karapace, "K");
      const before = await contentOf(karapace);
      await karapace.stop();
      moldau = await cluster.registry({ port: high });
      assert.deepEqual(await contentOf(moldau), before);
      await continues(moldau, written, "AfterK");
    },
    "Karapace continues Moldau's topic": async () => {
      const written = await fill(moldau, "M");
      const before = await contentOf(moldau);
      await moldau.stop();
      karapace = await startKarapace();
      assert.deepEqual(await contentOf(karapace), before);
      await continues(karapace, written, "AfterM");
    },
    "Moldau joins Karapace's group, and forwards to it": async () => {
      moldau = await cluster.registry({ port: high });
      for (const node of [moldau, karapace]) await hasLeader(node);
      assert.equal(await isLeader(moldau), false);
      await bothHave("ViaMoldau", await add(moldau, "ViaMoldau"));
    },
    "Karapace elects Moldau, and forwards to it": async () => {
      await moldau.stop();
      moldau = await cluster.registry({ port: low });
      await until("Moldau leads", () => isLeader(moldau));
      await hasLeader(karapace);
      await bothHave("ViaKarapace", await add(karapace, "ViaKarapace"));
    },
    "Karapace leaves, and joins Moldau's group": async () => {
      await karapace.stop();
      const alone = await add(moldau, "Alone");
      karapace = await startKarapace();
      await bothHave("Alone", alone);
      await bothHave("Returned", await add(karapace, "Returned"));
    },
  });
}

/** Writes every kind of record that both know. Resolves with the live schemas. */
async function fill(node: Service, prefix: string) {
  for (const subject of [`${prefix}Soft`, `${prefix}Hard`]) {
    await add(node, subject);
    await ok(node, `DELETE /subjects/${subject}`);
  }
  await ok(node, `DELETE /subjects/${prefix}Hard?permanent=true`);
  await add(node, prefix);
  const proto = (text: string) => ({ schemaType: "PROTOBUF", schema: `syntax = "proto3";\n${text}\n` });
  const requests = {
    [prefix]: record(prefix, 2),
    [`${prefix}-json`]: { schemaType: "JSON", schema: JSON.stringify({ type: "object", title: `${prefix} é` }) },
    [`${prefix}-part`]: proto(`message ${prefix} { string a = 1; }`),
    [`${prefix}-whole`]: {
      references: [{ name: "part.proto", subject: `${prefix}-part`, version: 1 }],
      ...proto(`import "part.proto";\nmessage Whole { ${prefix} part = 1; }`),
    },
  };
  const written = [];
  for (const [subject, body] of Object.entries(requests)) {
    written.push({ subject, body, id: (await ok(node, `POST /subjects/${subject}/versions`, body)).id });
  }
  await ok(node, `DELETE /subjects/${prefix}/versions/1`);
  await ok(node, `PUT /config/${prefix}`, { compatibility: "FULL" });
  return written;
}

/** Producers get the ids that they had, and a new schema gets the next. */
async function continues(node: Service, written: Awaited<ReturnType<typeof fill>>, name: string): Promise<void> {
  for (const { subject, body, id } of written) {
    assert.equal((await ok(node, `POST /subjects/${subject}/versions`, body)).id, id, `the id of ${subject}`);
  }
  assert.equal(await add(node, name), written.at(-1)!.id + 1);
}

async function contentOf(node: Service): Promise<Record<string, unknown>> {
  const list = async (path: string) => ((await ok(node, `GET ${path}`)) as unknown as string[]).sort();
  const content: Record<string, unknown> = { all: await list("/subjects?deleted=true") };
  for (const subject of await list("/subjects")) {
    content[subject] = (await ok(node, `GET /config/${subject}?defaultToGlobal=true`))["compatibilityLevel"];
    for (const version of await list(`/subjects/${subject}/versions`)) {
      const { id, schema, schemaType, references } = await ok(node, `GET /subjects/${subject}/versions/${version}`);
      const meaning: unknown = schemaType === "PROTOBUF" ? schema.replace(/\s/g, "") : JSON.parse(schema);
      content[`${subject}/${version}`] = { id, meaning, references };
    }
  }
  return content;
}
