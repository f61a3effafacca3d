import type { Group, ResetPreview, ResetQuery, ResetRow } from "@moldau/console-api";
import { useContext, useRef, useState } from "preact/hooks";
import { Badge } from "../parts/basics";
import { Choice, closeDialog, Dialog, Field, type Fields, Form, READ_ONLY } from "../parts/forms";
import { type Column, Pager, Table } from "../parts/table";
import { read, write } from "../state/api";
import { AllowsWrites } from "../state/hooks";
import { count, plural } from "../text/units";

const targets = [
  ["earliest", "the first record"],
  ["latest", "the end"],
  ["time", "a time"],
  ["offset", "an offset"],
  ["shift", "some records back or ahead"],
] as const;
const PAGE_SIZE = 8;

const changeOf = ({ before, after }: ResetRow) => after - (before ?? after);

const columns: Column<ResetRow>[] = [
  {
    title: "Partition",
    look: "long",
    cell: ({ topic, partition, clamped }) => (
      <>
        {topic}-{partition} {clamped && <Badge tone="warn">limited to the log</Badge>}
      </>
    ),
  },
  { title: "Now", look: "number", cell: ({ before }) => count(before) },
  { title: "After", look: "number", cell: ({ after }) => count(after) },
  { title: "Change", look: "number", cell: (row) => (changeOf(row) > 0 ? "+" : "") + count(changeOf(row)) },
];

/**
 * Resets a group's offsets in two steps: a preview, which a read-only console also offers, and the commit of exactly those
 * offsets.
 */
export function ResetOffsets({ group }: { group: Group }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <button onClick={() => setOpen(true)}>Reset offsets</button>
      {isOpen && (
        <Dialog look="wide" title={`Reset offsets of ${group.id}`} onClose={() => setOpen(false)}>
          <Target group={group} />
        </Dialog>
      )}
    </>
  );
}

function Target({ group }: { group: Group }) {
  const [to, setTo] = useState<ResetQuery["to"]>("earliest");
  const [plan, setPlan] = useState<ResetPreview | undefined>(undefined);
  // Counts the edits of the form, so that a preview that was requested for earlier values is ignored.
  const edits = useRef(0);
  const discard = () => {
    setPlan(undefined);
    return ++edits.current;
  };
  const preview = async (field: Fields) => {
    const edit = discard();
    const value = to === "time" ? new Date(field("value")).getTime() : Number(field("value"));
    const partition = field("partition") === "" ? undefined : Number(field("partition"));
    const planned = await read("reset-preview", { group: group.id, topic: field("topic"), partition, to, value });
    if (edit === edits.current) setPlan(planned);
  };
  return (
    <>
      <Form action="Preview" submit={preview}>
        <div class="fields" onInput={discard}>
          <Choice label="Topic" name="topic" options={[["", "all with committed offsets"], ...group.topics]} />
          <Field label="Partition" name="partition" type="number" min={0} placeholder="all" />
          <Choice label="Move to" options={targets} onChoose={(value) => setTo(value as ResetQuery["to"])} />
          {to === "time" && <Field label="Time" name="value" type="datetime-local" required />}
          {to === "offset" && <Field label="Offset" name="value" type="number" min={0} required />}
          {to === "shift" && <Field label="Records" name="value" type="number" placeholder="-100 goes back" required />}
        </div>
      </Form>
      {plan && <Preview group={group} plan={plan} />}
    </>
  );
}

function Preview({ group, plan }: { group: Group; plan: ResetPreview }) {
  const allowsWrites = useContext(AllowsWrites);
  const [page, setPage] = useState(1);
  const rows = plan.offsets;
  let obstacle: string | undefined;
  if (!allowsWrites) obstacle = READ_ONLY;
  else if (group.members)
    obstacle = `Stop the group's ${plural(group.members, "member")} first: the next commit would undo the change.`;
  return (
    <>
      <div class="card">
        <Table columns={columns} rows={rows.slice((page - 1) * PAGE_SIZE, page * PAGE_SIZE)} />
        <Pager of={{ page, size: PAGE_SIZE, total: rows.length }} go={setPage} />
      </div>
      <p role="status">
        <strong>{plan.summary}</strong>
      </p>
      {obstacle ? (
        <p class="notice">{obstacle}</p>
      ) : (
        <Form
          isDangerous
          action={`Reset ${plural(rows.length, "offset")}`}
          submit={() => write("reset", { group: group.id, ...plan }).then(closeDialog)}
        />
      )}
    </>
  );
}
