import { defineSource } from "@moldau/connect";

/** Each task counts from 1, so that a lost or repeated record shows. */
export const counter = defineSource({
  name: "Counter",
  config: { topic: { type: "string", required: true } },
  exactlyOnce: () => true,
  tasks: (_, tasksMax) => Array.from({ length: tasksMax }, () => ({})),
  async *read(context) {
    const { config, taskId, signal } = context;
    const sourcePartition = { task: taskId };
    for (let count = Number(context.offset(sourcePartition)?.count ?? 0) + 1; !signal.aborted; count++) {
      yield { topic: config.topic, value: `${taskId} ${count}`, sourcePartition, sourceOffset: { count } };
      await context.sleep(100);
    }
  },
});
