// Version 3: produce, as a stream or as a batch. Source: ProduceAction, ProduceBatchAction.
import { HttpError } from "@moldau/services-kit";
import { Code } from "../api/errors";
import { operation } from "../api/operation";
import { integer, list, name, object, text } from "../api/shape";
import { fieldsOf, partsOf } from "../records/json-text";
import { type Outcome, receiptFields, recordFields, submit } from "./record";
import { produceStream } from "./produce-stream";
import { TOPIC } from "./resource";

const ENTRIES_MAX = 10_000;

const record = object(recordFields);
const entry = object({ id: name, ...recordFields });

export const recordOperations = [
  operation({
    method: "POST",
    path: `${TOPIC}/records`,
    summary: "Produce a record or a stream of them",
    body: record,
    isStream: true,
    answers: object({ error_code: integer, ...receiptFields }),
    handle: (asked) => produceStream(asked, (json) => submit(asked, json, record)),
  }),
  operation({
    method: "POST",
    path: `${TOPIC}/records:batch`,
    summary: "Produce a batch",
    body: object({ entries: list(entry) }),
    answers: object({
      successes: list(object({ id: text, ...receiptFields })),
      failures: list(object({ id: text, error_code: integer, message: text })),
    }),
    statuses: [207],
    async handle(asked) {
      const ids = asked.body.entries.map(({ id }) => id);
      if (ids.length === 0 || ids.length > ENTRIES_MAX || new Set(ids).size < ids.length) {
        throw new HttpError(Code.INVALID_BATCH, `a batch has 1 to ${ENTRIES_MAX} entries, each with an id of its own`);
      }
      const pending: Promise<Outcome>[] = [];
      for (const json of partsOf(fieldsOf(asked.raw.text).get("entries")!)) {
        pending.push((await submit(asked, json, entry)).outcome);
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
