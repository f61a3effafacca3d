import { type ScheduleRow, scheduleTopicLabel } from "@moldau/console-api";
import { Badge, Heading } from "../parts/basics";
import { Change } from "../parts/forms";
import { type Column, List } from "../parts/table";
import { write } from "../state/api";
import { href } from "../state/route";
import { visible } from "../text/layout";
import { time, UNKNOWN } from "../text/units";

const TONES = { active: "good", overdue: "bad", paused: undefined, ended: undefined, orphaned: "bad" } as const;

const timeOf = (timeMs: number | null) => (timeMs === null ? UNKNOWN : time(timeMs).slice(0, 19));

function Actions({ topic, name, state }: ScheduleRow) {
  const change = (action: "pause" | "resume" | "trigger" | "remove") => () =>
    write("schedule", { topic, name, action });
  return (
    <>
      {state !== "orphaned" && (
        <>
          <Change label="Run now" title={`Run ${name} now`} submit={change("trigger")}>
            <p>An additional job is sent to {topic}. The next occurrence still gets its job.</p>
          </Change>
          {state === "paused" ? (
            <Change label="Resume" title={`Resume ${name}`} submit={change("resume")}>
              <p>The schedule continues with its next occurrence. Those of the pause get no job.</p>
            </Change>
          ) : (
            <Change label="Pause" title={`Pause ${name}`} submit={change("pause")}>
              <p>No instance sends its jobs until you resume it, not even after a restart.</p>
            </Change>
          )}
        </>
      )}
      <Change isDangerous label="Remove" title={`Remove ${name}`} submit={change("remove")}>
        <p>
          All running instances stop this schedule. A program that still declares it creates it again at its next start.
        </p>
      </Change>
    </>
  );
}

const columns: Column<ScheduleRow>[] = [
  {
    title: "Schedule",
    look: "long",
    cell: ({ name, cron, timeZone }) => (
      <>
        {visible(name)}
        <small>{`${cron} (${timeZone})`}</small>
      </>
    ),
  },
  {
    title: "Topic",
    look: "long",
    cell: (row) =>
      row.state === "orphaned" ? scheduleTopicLabel(row) : <a href={href(["topics", row.topic])}>{row.topic}</a>,
  },
  { title: "State", cell: ({ state }) => <Badge tone={TONES[state]}>{state}</Badge> },
  { title: "Last run", look: "number", cell: ({ lastRunMs }) => timeOf(lastRunMs) },
  { title: "Next run", look: "number", cell: ({ nextRunMs }) => timeOf(nextRunMs) },
  { title: "", look: "actions", cell: (schedule) => <Actions {...schedule} /> },
];

export function SchedulesPage() {
  return (
    <>
      <Heading title="Schedules" note="A schedule sends jobs only while a program that declares it is running." />
      <List
        name="schedules"
        params={{}}
        columns={columns}
        keyOf={({ topic, name }) => `${topic}:${name}`}
        empty="There are no schedules. A program declares one with startSchedule."
      />
    </>
  );
}
