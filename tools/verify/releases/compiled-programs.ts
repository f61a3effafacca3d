// Inference can break a program although every exported member is still assignable, so whole programs are compiled too.
import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import ts from "typescript";
import type { Comparison } from "./comparison";
import { compilerOptions } from "./exported-types";
import { entryOf, type Tree } from "./releases";

const ORDERS = `import { type KStream, type KTable, Serdes, TimeWindows } from "moldau/streams";
  interface Order { coupon?: string; buyer: string | null; state: "open" | "paid"; cents: number }
  declare const orders: KStream<string, Order>;
  declare const latest: KTable<string, Order>;`;

const PROGRAMS = {
  "a producer and a consumer": `import { createConsumer, createProducer } from "moldau/client";
    const bootstrap = ["localhost:9092"];
    const sent: Promise<{ offset: number }> = createProducer({ bootstrap }).send({ topic: "t", key: null, value: "v" });
    createConsumer({ bootstrap }).poll(100).then((records): (Uint8Array | null)[] => records.map(({ value }) => value));`,
  "a worker": `import { createWorker } from "moldau/client";
    createWorker({ bootstrap: [], groupId: "g", topics: ["t"] }).run(async (job) => void job.deliveryCount.toFixed());`,
  "groupBy with an optional key": `${ORDERS}
    orders.filter((_, order) => order.coupon !== undefined).groupBy((_, order) => order.coupon, { key: Serdes.string }).count({ name: "uses" });`,
  "groupBy with a nullable key": `${ORDERS}
    orders.groupBy((_, order) => order.buyer, { key: Serdes.string }).count({ name: "orders" });`,
  "groupBy with a union of strings": `${ORDERS}
    orders.groupBy((_, order) => order.state, { key: Serdes.string }).count({ name: "states" });`,
  "a join and a window": `${ORDERS}
    orders.leftJoin(latest, (order, last) => order.cents - (last?.cents ?? 0)).foreach((key, change) => void (key.length + change));
    orders.groupByKey().windowedBy(TimeWindows.of({ sizeMs: 1 })).count({ name: "n" }).toStream().foreach(({ key }) => void key.length);`,
};

/** The first error of each program, or undefined if it compiles. */
export function compilePrograms(tree: Tree, scratch: string): Map<string, string | undefined> {
  const folder = mkdtempSync(join(scratch, "compiled-"));
  const files = Object.entries(PROGRAMS).map(([name, text], index) => ({
    name,
    text,
    path: join(folder, `${index}.ts`),
  }));
  for (const { path, text } of files) writeFileSync(path, text);
  const paths = Object.fromEntries(
    ["client", "streams"].map((name) => [`moldau/${name}`, [entryOf(tree, name) ?? folder]]),
  );
  const program = ts.createProgram(
    files.map(({ path }) => path),
    { ...compilerOptions, paths, types: ["node"] },
  );
  return new Map(
    files.map(({ name, path }) => {
      const [error] = program.getSemanticDiagnostics(program.getSourceFile(path));
      return [name, error && ts.flattenDiagnosticMessageText(error.messageText, " ").slice(0, 300)];
    }),
  );
}

/** What compiles with the release must compile with this checkout. */
export function compareCompiled({
  released,
  current,
}: Record<"released" | "current", ReturnType<typeof compilePrograms>>): Comparison {
  const valid = [...released.keys()].filter((name) => released.get(name) === undefined);
  return {
    checked: valid.length,
    breaks: valid.filter((name) => current.get(name)).map((name) => `${name}: ${current.get(name)}`),
  };
}
