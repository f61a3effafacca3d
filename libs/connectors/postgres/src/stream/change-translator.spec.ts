import type { SourceItem, Struct } from "@moldau/connect";
import { type Offset, parseOffset } from "../offsets";
import { recordedTransaction } from "../testing/recorded-transaction";
import { testDefinition, testScope, testTypes } from "../testing/test-scope";
import { ChangeTranslator } from "./change-translator";
import type { WalMessage } from "./pgoutput";
import { tableOfRelation } from "./relation-table";

const types = testTypes({ 23: { name: "int4" }, 25: { name: "text" } });

// In the catalog, `body` has since become NOT NULL.
const columns = Object.entries({ id: 23, body: 25, n: 23 }).map(([name, typeOid]) => ({
  name,
  typeOid,
  isRequired: true,
}));

function translate(from: Offset, messages: WalMessage[] = recordedTransaction()) {
  const scope = testScope({ "skipped.operations": "none", "provide.transaction.metadata": "true" });
  const definition = testDefinition(...columns);
  const translator = new ChangeTranslator(scope, from, (relation) =>
    tableOfRelation(scope, relation, definition, types),
  );
  const items: SourceItem[] = [];
  for (const message of messages) translator.translate(items, message);
  return { items, translator, warnings: scope.warnings };
}

function summary(item: SourceItem): unknown {
  if (item.topic === undefined) return "checkpoint";
  if (item.value === null) return "tombstone";
  const { op, status, before, after, transaction } = item.value as Struct;
  return status ?? [op, after ?? before ?? null, (transaction as Struct).total_order];
}

describe("ChangeTranslator", () => {
  it("turns a transaction into Debezium's events", () => {
    expect(translate({ lsn: 1 }).items.map(summary)).toEqual([
      "BEGIN",
      ["c", { id: 1, body: "Ž", n: 5 }, 1],
      ["c", { id: 2, body: null, n: 6 }, 2],
      ["u", { id: 9, body: "__debezium_unavailable_value", n: 1 }, 3],
      ["m", null, 4],
      ["d", { id: 2, body: null, n: 0 }, 5],
      "tombstone",
      ["c", { id: 3, body: null, n: 6 }, 6],
      ["d", { id: 1, body: "", n: 0 }, 7],
      "tombstone",
      ["t", null, 8],
      "END",
      "checkpoint",
    ]);
  });

  it("names why an event lacks a value", () => {
    expect(translate({ lsn: 1 }).warnings).toContainEqual(expect.stringContaining("a large value that an update"));
    // Another row has taken the deleted key, and has lost a column before it is read.
    const messages = recordedTransaction().flatMap((message): WalMessage[] => {
      if (message.kind === "UPDATE") return [];
      return [message.kind === "DELETE" ? { ...message, successor: ["1", undefined, "7"] } : message];
    });
    expect(translate({ lsn: 1 }, messages).warnings.filter((line) => line.includes("placeholder"))).toEqual([
      expect.stringContaining("a column that was dropped or changed its type"),
    ]);
  });

  it("continues exactly after each offset within the transaction", () => {
    const { items } = translate({ lsn: 1 });
    const resumable = [...items.slice(0, -1).entries()].filter(([, item]) => item.sourceOffset);
    expect(resumable).toHaveLength(7);
    for (const [index, { sourceOffset }] of resumable) {
      const resumed = translate(parseOffset(sourceOffset!));
      expect(resumed.items.map(summary)).toEqual(items.slice(index + 1).map(summary));
    }
  });

  it("keeps the position within a transaction when a keepalive precedes it", () => {
    const change = { txId: 726, lsn: 0x152a068, ordinal: 2 };
    const { translator } = translate({ lsn: 1, change }, [{ kind: "KEEPALIVE", lsn: 500 }]);
    expect(parseOffset(translator.idleOffset!)).toEqual({ lsn: 500, change, lastCommit: { lsn: 1 } });
  });

  it("does not follow keepalives within a transaction, or backwards", () => {
    const keepalive = (lsn: number): WalMessage => ({ kind: "KEEPALIVE", lsn });
    const { translator } = translate({ lsn: 100 }, [keepalive(50), recordedTransaction()[0]!, keepalive(500)]);
    expect([translator.lsn, translator.idleOffset]).toEqual([100, undefined]);
  });
});
