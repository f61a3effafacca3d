import { hasCode, KafkaError } from "@moldau/base";
import { HttpError, validateInput } from "@moldau/services-kit";
import { forEachLimited } from "@moldau/timers";
import { integerLike, Type } from "@moldau/validation";
import { httpErrorOf } from "../errors";
import { int32, text, topicInput } from "../input";
import { plainValue } from "./config-keys";
import type { Writers } from "./page";

/** This offset stands for the high watermark in DeleteRecords. */
const HIGH_WATERMARK = -1;
/** Each removal of a schedule is a transaction. */
const REMOVALS_MAX = 8;

const newTopicInput = Type.Object({
  topic: text,
  partitions: Type.Optional(int32),
  replicas: Type.Optional(integerLike({ maximum: 2 ** 15 - 1 })),
  configs: Type.Array(Type.Object({ key: text, value: text })),
});
const partitionsInput = Type.Object({ topic: text, count: int32 });
const deletionInput = Type.Object({ topic: text, removesSchedules: Type.Optional(Type.Boolean()) });

export const topicWrites: Writers<"create-topic" | "add-partitions" | "empty-topic" | "delete-topic"> = {
  async "create-topic"(input, { admin }) {
    const {
      topic: name,
      partitions,
      replicas: replicationFactor,
      configs: given,
    } = validateInput(newTopicInput, input);
    const configs = new Map<string, string>();
    for (const config of given) {
      if (configs.has(config.key)) throw new HttpError(400, `the configuration has ${config.key} twice`);
      configs.set(config.key, plainValue("topic", config));
    }
    await admin.createTopic({ name, partitions, replicationFactor, configs: Object.fromEntries(configs) });
  },

  async "add-partitions"(input, { admin }) {
    const { topic, count } = validateInput(partitionsInput, input);
    await admin.createPartitions(topic, count);
  },

  /** The topic keeps its id and its configuration, and the offsets of its consumers stay valid. */
  async "empty-topic"(input, ctx) {
    const { name: topic, partitions } = await ctx.topic(validateInput(topicInput, input).topic);
    const offline = partitions.find(({ leader }) => leader < 0);
    if (offline) throw new HttpError(503, `nothing was deleted, because partition ${offline.partition} has no leader`);
    const results = await ctx.admin.deleteRecords(
      partitions.map(({ partition }) => ({ topic, partition, beforeOffset: HIGH_WATERMARK })),
    );
    const errors = results.flatMap(({ error }) => (error === null ? [] : [error as Error]));
    if (hasCode(errors[0], KafkaError.POLICY_VIOLATION))
      throw new HttpError(400, "only a topic whose cleanup.policy includes delete can be emptied");
    if (errors.length === results.length) throw errors[0]!;
    if (errors.length > 0)
      throw new HttpError(
        503,
        `${errors.length} of ${results.length} partitions were not emptied: ${errors[0]!.message}`,
      );
  },

  async "delete-topic"(input, { admin }) {
    const { topic, removesSchedules } = validateInput(deletionInput, input);
    const schedules = removesSchedules ? await admin.listSchedules(topic) : [];
    // The topic goes first, so that a rejected deletion leaves its schedules running.
    await admin.deleteTopic(topic);
    await forEachLimited(schedules, REMOVALS_MAX, (each) => admin.removeSchedule(each)).catch((error: unknown) => {
      const known = httpErrorOf(error);
      if (known === undefined) throw error;
      throw new HttpError(known.status, `the topic was deleted, but schedules remain on their page: ${known.message}`);
    });
  },
};
