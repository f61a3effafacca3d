import type { AllJobs, ChangedJobs, JobFilter } from "@moldau/console-api";
import { useState } from "preact/hooks";
import { Await } from "../parts/basics";
import { Dialog, Form, useObstacle } from "../parts/forms";
import { write } from "../state/api";
import { usePreview } from "../state/hooks";
import { count, plural } from "../text/units";

interface Props {
  action: AllJobs["action"];
  filter: JobFilter & Pick<AllJobs, "state">;
}

const words = {
  cancel: {
    label: "Cancel all",
    effect: "The jobs will not run, and get no dead letters. This cannot be undone.",
    confirm: (jobs: string) => `Cancel ${jobs}`,
    done: (jobs: string) => `Cancelled ${jobs}.`,
  },
  run: {
    label: "Run all now",
    effect: "The delays and retry backoffs end, and the jobs wait for a worker.",
    confirm: (jobs: string) => `Run ${jobs} now`,
    done: (jobs: string) => `Made ${jobs} due.`,
  },
};

/** Changes the jobs that the list's filter selects. The dialog counts them first, and then shows the result. */
export function ChangeAllJobs(props: Props) {
  const [isOpen, setOpen] = useState(false);
  const { label } = words[props.action];
  if (useObstacle() !== undefined) return null;
  return (
    <>
      <button class="quiet" onClick={() => setOpen(true)}>
        {label}
      </button>
      {isOpen && (
        <Dialog title={label} onClose={() => setOpen(false)}>
          <Confirmation {...props} />
        </Dialog>
      )}
    </>
  );
}

function Confirmation({ action, filter }: Props) {
  const { group, state } = filter;
  const { effect, confirm, done } = words[action];
  const loaded = usePreview("all-jobs-preview", filter);
  const [result, setResult] = useState<ChangedJobs | undefined>(undefined);
  if (result !== undefined)
    return (
      <p class={`notice ${result.running + result.finished === 0 ? "good" : "warn"}`} role="status">
        {done(plural(result.done, "job"))}
        {result.running > 0 && ` Already running: ${count(result.running)}.`}
        {result.finished > 0 && ` Already finished or cancelled: ${count(result.finished)}.`}
      </p>
    );
  return (
    <Await loaded={loaded}>
      {({ count: total, jobs, isCut }) => (
        <>
          <p>
            {jobs ? "The filter selects" : "The group has"} <strong>{plural(total, `${state} job`)}</strong>.
            {!jobs && total > 0 && ` Jobs that become ${state} before you confirm are changed too.`}
          </p>
          {isCut && <p class="notice warn">Only the first jobs were examined, so later ones stay as they are.</p>}
          {total > 0 && (
            <Form
              isDangerous={action === "cancel"}
              action={confirm(plural(total, "job"))}
              submit={() => write("all-jobs", { group, action, state, jobs }).then(setResult)}
            >
              <p>{effect}</p>
            </Form>
          )}
        </>
      )}
    </Await>
  );
}
