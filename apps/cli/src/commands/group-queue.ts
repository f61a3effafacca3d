import type { QueueOptions } from "@moldau/client";
import type { Command } from "commander";
import { examples, parseDuration, type Session, wholeNumber } from "@moldau/admin-kit";

type Options = Omit<QueueOptions, "name" | "backoffMs" | "retentionMs" | "deduplicationMs"> & {
  backoff?: number;
  retention?: number;
  deduplication?: number;
};

export function groupCreateQueue(parent: Command, session: Session): void {
  parent
    .command("create-queue")
    .description("create a job queue with safe settings: a topic, a dead-letter topic and a share group")
    .argument("<name>", "of the topic and the group; an existing queue gets the options that are given")
    .option("--partitions <n>", "of a new topic", wholeNumber("--partitions", 1))
    .option("--replication-factor <n>", "of new topics", wholeNumber("--replication-factor", 1))
    .option("--attempts <n>", "attempts of a job (default: 5)", wholeNumber("--attempts", 1))
    .option("--backoff <span>", "pause before the second attempt (default: 1s)", (text) =>
      parseDuration("--backoff", text),
    )
    .option("--retention <span>", "how long jobs are kept (default: 14d)", (text) => parseDuration("--retention", text))
    .option(
      "--deduplication <span>",
      "drop a job whose id another one has had within this time (default: 1h)",
      (text) => parseDuration("--deduplication", text),
    )
    .option("--order-by-key", "run a job only when the earlier jobs with its key are finished")
    .addHelpText(
      "after",
      examples([
        ["moldau group create-queue emails", "create the topics emails and dlq.emails, and the group emails"],
        ["moldau group create-queue webhooks --attempts 10 --backoff 30s", "retry for longer"],
      ]),
    )
    .action(async (name: string, options: Options) => {
      const {
        partitions,
        replicationFactor,
        attempts,
        orderByKey,
        backoff: backoffMs,
        retention: retentionMs,
        deduplication: deduplicationMs,
      } = options;
      const queue = await session.withAdmin((admin) =>
        admin.createQueue({
          name,
          partitions,
          replicationFactor,
          attempts,
          orderByKey,
          backoffMs,
          retentionMs,
          deduplicationMs,
        }),
      );
      await session.print({ data: queue, text: () => `queue ${name} is ready` });
    });
}

export function groupPauseAndResume(parent: Command, session: Session): void {
  for (const [verb, description, example] of [
    ["pause", "stop the delivery of jobs to all members of a share group", "running jobs finish, and new ones wait"],
    ["resume", "continue the delivery of jobs to a paused share group", "deliver the waiting jobs"],
  ] as const) {
    parent
      .command(verb)
      .description(description)
      .argument("<group>", "id")
      .addHelpText("after", examples([[`moldau group ${verb} emails`, example]]))
      .action(async (groupId: string) => {
        await session.withAdmin((admin) => admin[`${verb}Queue`](groupId));
        await session.print({ data: { groupId, paused: verb === "pause" }, text: () => `${verb}d group ${groupId}` });
      });
  }
}
