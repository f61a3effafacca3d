import type { HotKeyRow, SkewQuery } from "@moldau/console-api";
import { readHotKeys, readSkew, SKEW_PERIOD_MS, type TopicSkew } from "@moldau/inspect";
import { HttpError, validateInput } from "@moldau/services-kit";
import { Type } from "@moldau/validation";
import type { UserContext } from "../access/user-context";
import { int32, nonNegative, text } from "../input";
import { Decoder, show } from "../records/formats";
import { pageOf, type Readers } from "./page";
import { textsOf } from "./row-texts";

const KEY_LENGTH_MAX = 200;
/** Each sample holds decompressed batches in the memory of a process that also runs roles. */
const SAMPLES_MAX = 2;
let runningSamples = 0;

const skewFields = { topic: text, periodMs: Type.Optional(nonNegative) };
const skewInput = Type.Object(skewFields);
const keysInput = Type.Object({ ...skewFields, partition: int32 });

export const skewReads: Readers<"skew" | "hot-keys"> = {
  async skew(input, ctx) {
    const { partitions, summary } = await skewOf(ctx, validateInput(skewInput, input));
    return { ...pageOf(input, partitions, textsOf.skew), summary };
  },

  async "hot-keys"(input, ctx) {
    const query = validateInput(keysInput, input);
    const range = (await skewOf(ctx, query)).partitions.find(({ partition }) => partition === query.partition);
    if (range === undefined) throw new HttpError(404, `partition ${query.partition} does not exist or has no leader`);
    if (runningSamples >= SAMPLES_MAX) throw new HttpError(429, "other keys are being sampled; try again shortly");
    runningSamples++;
    const found = await readHotKeys(ctx.admin, { topic: query.topic, ...range }).finally(() => runningSamples--);
    const decoder = new Decoder(ctx.registry, "key");
    const keys: HotKeyRow[] = [];
    for (const { record, share, byteShare } of found.keys) {
      const key = show(record.key, { lengthMax: KEY_LENGTH_MAX, decoded: await decoder.decode(record) });
      keys.push({ key, share, byteShare });
    }
    return { sampled: found.sampled, keys, summary: found.summary };
  },
};

function skewOf(ctx: UserContext, { topic, periodMs = SKEW_PERIOD_MS }: SkewQuery): Promise<TopicSkew> {
  const load = async () => readSkew(ctx.admin, await ctx.topic(topic), Date.now() - periodMs);
  return ctx.cache.get(`skew ${periodMs} ${topic}`, load, { isCostly: true });
}
