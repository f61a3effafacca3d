// The warnings of the dialogs that empty or delete a topic. They name only what the user may see.
import { type Owner, ownerTitle, type Page, type ScheduleRow } from "@moldau/console-api";
import { Await } from "../../parts/basics";
import { useRead } from "../../state/hooks";
import { visible } from "../../text/layout";
import { count, plural } from "../../text/units";

const NAMES_MAX = 5;
/** The topic `schedules.NAME` stores the schedules that send jobs to the topic `NAME`. */
const SCHEDULES_PREFIX = "schedules.";

function listOf(names: readonly string[], total = names.length): string {
  const shown = visible(names.slice(0, NAMES_MAX).join(", "));
  return total > NAMES_MAX ? `${shown} and ${count(total - NAMES_MAX)} more` : shown;
}

function schedulesOf({ rows, total }: Page<ScheduleRow>): string {
  const names = rows.map(({ name }) => name);
  return `${plural(total, "schedule")}: ${listOf(names, total)}`;
}

const useSchedules = (topic: string) => useRead("schedules", { topic, size: NAMES_MAX }, { refreshes: false }).data;

export function Dependents({ topic }: { topic: string }) {
  const warningOf = (relation: string, stages: readonly Owner[]) =>
    stages.length > 0 && (
      <p class="notice warn">
        {relation} {listOf(stages.map(ownerTitle))}.
      </p>
    );
  return (
    <>
      <Await loaded={useRead("dependents", { topic })}>
        {({ owners, writers, readers }) => (
          <>
            {warningOf("It belongs to", owners)}
            {warningOf("It is written by", writers)}
            {warningOf("It is read by", readers)}
          </>
        )}
      </Await>
      {topic.startsWith(SCHEDULES_PREFIX) && <StoredSchedules of={topic.slice(SCHEDULES_PREFIX.length)} />}
    </>
  );
}

function StoredSchedules({ of: topic }: { of: string }) {
  const schedules = useSchedules(topic);
  if (!schedules?.total) return null;
  return (
    <p class="notice warn">
      It stores {schedulesOf(schedules)}. Their jobs go to {topic}.
    </p>
  );
}

/** Names the schedules that send jobs to the topic, and offers to remove them. */
export function Schedules({ topic }: { topic: string }) {
  const schedules = useSchedules(topic);
  if (!schedules?.total) return null;
  return (
    <>
      <p class="notice warn">It gets jobs from {schedulesOf(schedules)}.</p>
      <label class="check">
        <input type="checkbox" name="removesSchedules" defaultChecked />
        Also remove the schedules, which would otherwise keep trying to send jobs
      </label>
    </>
  );
}
