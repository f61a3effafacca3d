import type { ScheduleDescription } from "@moldau/client";
import type { Command } from "commander";
import { examples, printable, type Session, showTime, table } from "@moldau/admin-kit";
import { exactText } from "../records/exact-text";

const CHANGES = [
  {
    verb: "pause",
    description: "stop the jobs of a schedule in all instances",
    example: "it stays paused when instances restart",
  },
  {
    verb: "resume",
    description: "continue a paused schedule",
    example: "the occurrences of the pause get no job",
  },
  {
    verb: "remove",
    description: "delete a schedule, and stop it in all running instances",
    example: "a program that still declares it creates it again at its next start",
  },
] as const;

function fieldsOf({ key, value, headers, ...schedule }: ScheduleDescription) {
  const { text: keyText, encoding: keyEncoding } = exactText(key);
  const { text: valueText, encoding: valueEncoding } = exactText(value);
  const exactHeaders = headers.map((header) => {
    const { text, encoding } = exactText(header.value);
    return { name: header.name, value: text, valueEncoding: encoding };
  });
  return { ...schedule, key: keyText, keyEncoding, value: valueText, valueEncoding, headers: exactHeaders };
}

const timeOf = (timeMs: number | null) => (timeMs === null ? undefined : showTime(timeMs));

export function scheduleCommands(program: Command, session: Session): void {
  const parent = program
    .command("schedule")
    .description("list, pause, trigger and remove the schedules of queues")
    .addHelpText(
      "after",
      examples([
        ["moldau schedule list", "all schedules, with their last and next run"],
        ["moldau schedule pause emails digest", "stop the jobs of one"],
      ]),
    );
  parent
    .command("list")
    .description("list schedules with their last and next run")
    .argument("[topic]", "of a queue (default: all)")
    .addHelpText("after", examples([["moldau schedule list emails", "the schedules that send jobs to emails"]]))
    .action(async (topic: string | undefined) => {
      const schedules = await session.withAdmin((admin) => admin.listSchedules(topic));
      const head = ["TOPIC", "NAME", "CRON", "TIME ZONE", "STATE", "LAST RUN", "NEXT RUN"];
      const rows = schedules.map((each) => [
        ...[each.topic, each.name, each.cron, each.timeZone].map((text) => printable(text)),
        each.state,
        timeOf(each.lastRunMs),
        timeOf(each.nextRunMs),
      ]);
      const text = () => (rows.length === 0 ? "no schedules" : table(head, rows));
      await session.print({ data: schedules.map(fieldsOf), text });
      if (schedules.some(({ state }) => state === "overdue"))
        await session.note(
          "an overdue schedule needs a running instance that can send its jobs; start one, or remove it",
        );
      if (schedules.some(({ state }) => state === "orphaned"))
        await session.note("the topic of an orphaned schedule was deleted; create it again, or remove the schedule");
    });

  const commandOf = (verb: string, { description, example }: Record<"description" | "example", string>) =>
    parent
      .command(verb)
      .description(description)
      .argument("<topic>", "of the queue")
      .argument("<name>", "of the schedule")
      .addHelpText("after", examples([[`moldau schedule ${verb} emails digest`, example]]));

  commandOf("trigger", {
    description: "send an additional job of a schedule now",
    example: "the next occurrence still gets its job",
  }).action(async (topic: string, name: string) => {
    const job = await session.withAdmin((admin) => admin.triggerSchedule({ topic, name }));
    await session.print({ data: { topic, ...job }, text: () => `sent job ${topic}:${job.partition}:${job.offset}` });
  });

  for (const { verb, ...help } of CHANGES) {
    commandOf(verb, help).action(async (topic: string, name: string) => {
      await session.withAdmin((admin) => admin[`${verb}Schedule`]({ topic, name }));
      const text = () => `${verb}d schedule ${printable(name)} of ${topic}`;
      await session.print({ data: { topic, name, action: verb }, text });
    });
  }
}
