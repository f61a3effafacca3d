import type { JobRow } from "@moldau/console-api";
import { Badge } from "../parts/basics";
import { Change, Select } from "../parts/forms";
import { type Column, List } from "../parts/table";
import { write } from "../state/api";
import { useSettled } from "../state/hooks";
import { href, setQuery, useRoute } from "../state/route";
import { visible } from "../text/layout";
import { count, time, UNKNOWN } from "../text/units";
import { ChangeAllJobs } from "./all-jobs";

const STATES = ["waiting", "delayed", "running"] as const;

const idOf = ({ topic, partition, offset }: JobRow) => `${topic}:${partition}:${offset}`;

function Actions({ group, job }: { group: string; job: JobRow }) {
  const { topic, partition, offset, state } = job;
  const change = (action: "cancel" | "run") => () => write("job", { group, action, topic, partition, offset });
  return (
    <>
      {state === "delayed" && (
        <Change label="Run now" title={`Run ${idOf(job)} now`} submit={change("run")}>
          <p>The job's delay ends, and it waits for a worker like any other job.</p>
        </Change>
      )}
      {state !== "running" && (
        <Change isDangerous label="Cancel job" title={`Cancel ${idOf(job)}`} submit={change("cancel")}>
          <p>The job will not run, and gets no dead letter. This cannot be undone.</p>
        </Change>
      )}
    </>
  );
}

const columnsOf = (group: string): Column<JobRow>[] => [
  {
    title: "Job",
    look: "long",
    cell: (job) => (
      <>
        <a href={href(["topics", job.topic], { partition: job.partition, from: "offset", at: job.offset })}>
          {idOf(job)}
        </a>
        <small>{visible([job.jobId, job.key, job.value].filter((text) => text !== null).join(": "))}</small>
      </>
    ),
  },
  { title: "State", cell: ({ state }) => <Badge tone={state === "running" ? "good" : undefined}>{state}</Badge> },
  { title: "Attempts", look: "number", cell: ({ deliveryCount }) => count(deliveryCount) },
  { title: "Sent", look: "number", cell: ({ timestampMs }) => time(timestampMs).slice(0, 19) },
  { title: "Due", look: "number", cell: ({ dueMs }) => (dueMs === null ? UNKNOWN : time(dueMs).slice(0, 19)) },
  { title: "", look: "actions", cell: (job) => <Actions group={group} job={job} /> },
];

/** The unfinished jobs of a queue, that is, the records of a share group. The filters are in the URL. */
export function Jobs({ group }: { group: string }) {
  const { state: chosen, id: jobId, q } = useRoute().query;
  const state = STATES.find((each) => each === chosen);
  const isPending = state === "waiting" || state === "delayed";
  const settledId = useSettled(jobId ?? "") || undefined;
  return (
    <List
      name="jobs"
      params={{ group, state, jobId: settledId }}
      columns={columnsOf(group)}
      keyOf={idOf}
      empty={`The group has no ${state ?? "unfinished"} jobs${jobId ? " with this id" : ""}.`}
      notice={({ isCut }) =>
        isCut && (
          <p class="notice">
            Only the first jobs are listed and filtered. <code>moldau group jobs</code> lists all of them.
          </p>
        )
      }
    >
      <Select
        label="State"
        options={[["", "all states"], ...STATES]}
        value={state ?? ""}
        onChoose={(value) => setQuery({ state: value || undefined, page: undefined })}
      />
      <input
        type="search"
        aria-label="Find a job by its id"
        placeholder="Find by job id"
        value={jobId ?? ""}
        onInput={({ currentTarget }) => setQuery({ id: currentTarget.value || undefined, page: undefined })}
      />
      {state === "delayed" && <ChangeAllJobs action="run" filter={{ group, state, jobId, q }} />}
      {isPending && <ChangeAllJobs action="cancel" filter={{ group, state, jobId, q }} />}
    </List>
  );
}
