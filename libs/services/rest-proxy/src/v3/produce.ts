// Version 3: produce, as a stream or as a batch. Source: ProduceAction, ProduceBatchAction.
import { HttpError } from "@moldau/services-kit";
import { strictObject, Type } from "@moldau/validation";
import { Code } from "../api/errors";
import { operation } from "../api/operation";
import { integer, name, text } from "../api/fields";
import { fieldsOf, partsOf } from "../records/json-text";
import { type Outcome, receiptFields, recordFields, submit } from "./record";
import { produceStream } from "./produce-stream";
import { TOPIC } from "./resource";

const ENTRIES_MAX = 10_000;

const record = strictObject(recordFields);
const entry = strictObject({ id: name, ...recordFields });

export const recordOperations = [
  operation({
    method: "POST",
    path: `${TOPIC}/records`,
    summary: "Produce a record or a stream of them",
    body: record,
    isStream: true,
    responseBody: strictObject({ error_code: integer, ...receiptFields }),
    handle: (ctx) => produceStream(ctx, (json) => submit(ctx, json, record)),
  }),
  operation({
    method: "POST",
    path: `${TOPIC}/records:batch`,
    summary: "Produce a batch",
    body: strictObject({ entries: Type.Array(entry) }),
    responseBody: strictObject({
      successes: Type.Array(strictObject({ id: text, ...receiptFields })),
      failures: Type.Array(strictObject({ id: text, error_code: integer, message: text })),
    }),
    statuses: [207],
    async handle(ctx) {
      const ids = ctx.body.entries.map(({ id }) => id);
      if (ids.length === 0 || ids.length > ENTRIES_MAX || new Set(ids).size < ids.length) {
        throw new HttpError(Code.INVALID_BATCH, `a batch has 1 to ${ENTRIES_MAX} entries, each with a unique id`);
      }
      const pending: Promise<Outcome>[] = [];
      for (const json of partsOf(fieldsOf(ctx.raw.text).get("entries")!)) {
        pending.push((await submit(ctx, json, entry)).outcome);
      }
      const outcomes = await Promise.all(pending);
      return {
        successes: outcomes.flatMap((each, i) => (each instanceof HttpError ? [] : [{ id: ids[i]!, ...each }])),
        failures: outcomes.flatMap((each, i) =>
          each instanceof HttpError ? [{ id: ids[i]!, error_code: each.code, message: each.message }] : [],
        ),
      };
    },
  }),
];
