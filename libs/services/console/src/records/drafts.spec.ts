import type { Draft } from "@moldau/console-api";
import * as fc from "fast-check";
import { bytesOf, draftOf } from "./drafts";

const part = { topic: "t", isKey: false, title: "the value", registry: undefined };

it("produces a record again with the same bytes, also after a text field has normalized its line ends", async () => {
  const texts = fc.constantFrom('{"id": 12345678901234567890}\n', "a\r\nb", "\ufeff{}", "", " ");
  const bytes = fc.oneof(
    fc.constant(null),
    fc.uint8Array(),
    fc.oneof(texts, fc.string({ unit: "binary" })).map((text) => Buffer.from(text)),
  );
  const hexOf = (data: Uint8Array | null) => data && Buffer.from(data).toString("hex");
  const property = fc.property(bytes, async (value) => {
    const record = { topic: "t", partition: 0, offset: 0, timestampMs: 0, key: null, value, headers: [] };
    const draft = (await draftOf(record, undefined)).value;
    expect(hexOf(await bytesOf({ ...draft, text: draft.text.replace(/\r\n?/g, "\n") }, part))).toBe(hexOf(value));
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});

it.each<[Draft, string]>([
  [{ format: "hex", text: "abc" }, "the value is not hexadecimal"],
  [{ format: "hex", text: "ab xy" }, "the value is not hexadecimal"],
  [{ format: "json", text: "{a: 1}" }, "the value is not JSON"],
  [{ format: "text", text: "\ud83d" }, "surrogate"],
])("rejects %j", (draft, message) => expect(bytesOf(draft, part)).rejects.toThrow(message));
