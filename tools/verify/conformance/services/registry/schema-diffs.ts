// The pairs of schemas with which Confluent tests its own comparisons, asked over HTTP. They are under the Confluent
// Community License, so they are read from the user's checkout.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { type Result, skipped } from "../results";
import type { Stage } from "../stage";

type Side = "original" | "update";

type Example = Record<`${Side}_schema`, string | object> &
  Partial<Record<`${Side}_dependencies`, { name: string; dependency?: string }[]>> & {
    description: string;
    /** "TYPE #/path" of every difference, also of the compatible ones. */
    changes: string[];
    compatible: boolean;
  };

const modules = { JSON: "json-schema-provider", PROTOBUF: "protobuf-provider" };

export async function schemaDiffs(stage: Stage): Promise<Result[]> {
  const checkout = stage.options.suites.get("schema-diffs");
  if (checkout === undefined) {
    return skipped("schema-diffs", "name a checkout of confluentinc/schema-registry with --suite schema-diffs=FOLDER");
  }
  const files = Object.entries(modules).flatMap(([schemaType, module]) => {
    const folder = join(checkout, module, "src/test/resources");
    return readdirSync(folder)
      .filter((file) => /^diff-.*\.json$/.test(file))
      .map((file) => ({ schemaType, folder, file }));
  });
  if (files.length === 0) throw new Error(`${checkout} has no files diff-*.json`);
  const { url } = await (await stage.cluster()).registry();
  const results: Result[] = [];
  for (const { schemaType, folder, file } of files) {
    // One of the files has a comma before a closing bracket.
    const examples = JSON.parse(
      readFileSync(join(folder, file), "utf8").replace(/,(?=\s*\n\s*[\]}])/g, ""),
    ) as Example[];
    for (const example of examples) {
      const detail = await disagreement(example, {
        url,
        schemaType,
        folder,
        subject: `example-${results.length}`,
      }).catch(String);
      results.push({
        name: `${schemaType} ${file}: ${example.description}`,
        outcome: detail ? "failed" : "passed",
        detail,
      });
    }
  }
  return results;
}

/** The verdict has to be the example's, and each reported difference one of its changes, by type and path. */
async function disagreement(
  example: Example,
  { url, schemaType, folder, subject }: Record<"url" | "schemaType" | "folder" | "subject", string>,
): Promise<string | undefined> {
  const post = async (path: string, body: object): Promise<unknown> => {
    const headers = { "content-type": "application/json" };
    const response = await fetch(url + path, {
      method: "POST",
      headers,
      body: JSON.stringify({ schemaType, ...body }),
    });
    if (!response.ok) throw new Error(`${path}: ${await response.text()}`);
    return response.json();
  };
  const textOf = (schema: string | object): string => {
    if (typeof schema !== "string") return JSON.stringify(schema);
    return schema.endsWith(".proto") ? readFileSync(join(folder, schema), "utf8") : schema;
  };
  const bodyOf = async (side: Side) => {
    const references: object[] = [];
    for (const { name, dependency } of example[`${side}_dependencies`] ?? []) {
      // Those without a text are built in.
      if (dependency === undefined) continue;
      const reference = { name, subject: `${subject}-${side}-${references.length}`, version: 1 };
      await post(`/subjects/${reference.subject}/versions`, { schema: textOf(dependency), references });
      references.push(reference);
    }
    return { schema: textOf(example[`${side}_schema`]), references };
  };
  await post(`/subjects/${subject}/versions`, await bodyOf("original"));
  const answer = await post(`/compatibility/subjects/${subject}/versions/1?verbose=true`, await bodyOf("update"));
  const { is_compatible: isCompatible, messages = [] } = answer as { is_compatible: boolean; messages?: string[] };
  const found = messages.flatMap(
    (message) => /errorType:"(\w+)", description:"at (.*?): /.exec(message)?.slice(1).join(" ") ?? [],
  );
  const agrees =
    isCompatible === example.compatible &&
    (isCompatible || found.length > 0) &&
    found.every((each) => example.changes.includes(each));
  return agrees
    ? undefined
    : `expected compatible=${example.compatible} with ${example.changes.join(", ")}; got ${JSON.stringify(answer)}`;
}
