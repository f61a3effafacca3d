// Reads one record, for its detail view or as a draft for producing it again.
import { deadLetterOrigin } from "@moldau/inspect";
import { validateInput } from "@moldau/services-kit";
import { stringEnum, Type } from "@moldau/validation";
import { nonNegative, text } from "../input";
import type { Readers } from "../pages/page";
import { draftOf } from "./drafts";
import { Decoder, show } from "./formats";
import { recordAt } from "./log-reader";

/** A W3C traceparent whose lowest flag is set. */
const SAMPLED_TRACE = /^[0-9a-f]{2}-([0-9a-f]{32})-[0-9a-f]{16}-[0-9a-f][13579bdf]/;
const HEADERS_MAX = 100;
/** The length limits, in characters. */
const lengthsMax = { header: 2_000, detail: 256 * 1024 };

const recordInput = Type.Object({
  topic: text,
  partition: nonNegative,
  offset: nonNegative,
  format: Type.Optional(stringEnum(["auto", "text", "hex"])),
});

export const recordReads: Readers<"record" | "record-draft"> = {
  async record(input, ctx) {
    const { format = "auto", ...at } = validateInput(recordInput, input);
    const record = await recordAt(ctx, at);
    const shown = async (part: "key" | "value") => {
      const decoded = format === "auto" ? await new Decoder(ctx.registry, part).decode(record) : undefined;
      return show(record[part], { lengthMax: lengthsMax.detail, format, decoded });
    };
    const lengthMax = lengthsMax.header;
    const origin = deadLetterOrigin(record);
    const context = record.headers.find(({ name }) => name === "traceparent")?.value;
    return {
      traceId: context ? SAMPLED_TRACE.exec(Buffer.from(context).toString("latin1"))?.[1] : undefined,
      deadLetter: origin ? { ...origin, error: origin.error && origin.error.slice(0, lengthMax) } : null,
      partition: record.partition,
      offset: record.offset,
      timestampMs: record.timestampMs,
      key: await shown("key"),
      value: await shown("value"),
      headers: record.headers
        .slice(0, HEADERS_MAX)
        .map(({ name, value }) => ({ name: name.slice(0, lengthMax), value: show(value, { lengthMax, format }) })),
      headerCount: record.headers.length,
    };
  },

  "record-draft": async (input, ctx) => draftOf(await recordAt(ctx, validateInput(recordInput, input)), ctx.registry),
};
