// Sends dead letters back to the topics from which they came.
import { type Admin, createProducer } from "@moldau/client";
import type { Replayed } from "@moldau/console-api";
import { redrive } from "@moldau/inspect";
import { HttpError, validateInput } from "@moldau/services-kit";
import { integerLike, Type } from "@moldau/validation";
import type { UserContext } from "../access/user-context";
import { int32, nonNegative, text } from "../input";
import type { Readers, Writers } from "../pages/page";
import { DECOMPRESSED_BYTES_MAX } from "./log-reader";

/** The admin port closes responses after 30 s. The browser continues a longer replay with another request. */
const REQUEST_MS = 10_000;
/** The limit of replays and previews together. Each holds a decompressed batch and a chunk of records. */
const REPLAYS_MAX = 4;

const replayInput = Type.Object({
  topic: text,
  group: Type.Optional(text),
  limit: Type.Optional(integerLike({ minimum: 1 })),
  only: Type.Optional(Type.Object({ partition: int32, offset: nonNegative })),
});

/** The dead-letter topics that this process is replaying. Two runs would start at the same position. */
const running = new Set<string>();
let active = 0;

export const replayReads: Readers<"replay-preview"> = {
  "replay-preview": (input, ctx) => replay(input, ctx, { dryRun: true }),
};

export const replayWrites: Writers<"replay"> = {
  async replay(input, ctx) {
    const { topic } = validateInput(replayInput, input);
    if (running.has(topic)) throw new HttpError(409, `another replay of ${topic} is running`);
    running.add(topic);
    try {
      return await replay(input, ctx, { dryRun: false });
    } finally {
      running.delete(topic);
    }
  },
};

async function replay(input: unknown, ctx: UserContext, { dryRun }: { dryRun: boolean }): Promise<Replayed> {
  const { topic, group: groupId, limit, only } = validateInput(replayInput, input);
  if (active >= REPLAYS_MAX)
    throw new HttpError(429, `${REPLAYS_MAX} replays are running in this process; try again when one has ended`);
  const admin: Admin = {
    ...ctx.admin,
    readRecords: (at, options) =>
      ctx.admin.readRecords(at, { ...options, decompressedBytesMax: DECOMPRESSED_BYTES_MAX }),
  };
  const signal = AbortSignal.timeout(REQUEST_MS);
  const producer = createProducer(ctx.client);
  const compressing = createProducer({ ...ctx.client, compression: "gzip" });
  active++;
  try {
    return await redrive(
      { admin, producer, compressing },
      { topic, groupId, limit, only: only && [only], dryRun, signal },
    );
  } finally {
    active--;
    await Promise.all([producer.close(), compressing.close()]);
  }
}
