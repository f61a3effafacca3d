import { createProducer } from "@moldau/client";
import type { Draft } from "@moldau/console-api";
import { HttpError, validateInput } from "@moldau/services-kit";
import { type StaticDecode, stringEnum, Type } from "@moldau/validation";
import { int32, text } from "../input";
import type { Writers } from "../pages/page";
import { bytesOf, DRAFT_HEADERS_MAX } from "./drafts";
import { partitionOf } from "./log-reader";

const draftInput = Type.Object({
  format: stringEnum(["null", "text", "json", "hex", "schema"]),
  text: Type.String(),
  schemaId: Type.Optional(int32),
  subject: Type.Optional(text),
  message: Type.Optional(text),
});
const produceInput = Type.Object({
  topic: text,
  partition: Type.Optional(int32),
  key: draftInput,
  value: draftInput,
  headers: Type.Array(Type.Object({ name: text, value: draftInput }), { maxItems: DRAFT_HEADERS_MAX }),
});

export const recordWrites: Writers<"produce"> = {
  async produce(input, ctx) {
    const { topic, partition, key, value, headers } = validateInput(produceInput, input);
    // A producer would create a topic that does not exist.
    partitionOf(await ctx.topic(topic), partition ?? 0);
    const convert = (draft: StaticDecode<typeof draftInput>, title: string) => {
      if (draft.format === "schema" && draft.schemaId === undefined)
        throw new HttpError(400, `choose a schema for ${title}`);
      return bytesOf(draft as Draft, { topic, title, isKey: draft === key, registry: ctx.registry });
    };
    const record = {
      topic,
      partition,
      key: await convert(key, "the key"),
      value: await convert(value, "the value"),
      headers: await Promise.all(
        headers.map(async ({ name, value }) => ({ name, value: await convert(value, `the header ${name}`) })),
      ),
    };
    await using producer = createProducer(ctx.client);
    return await producer.send(record);
  },
};
