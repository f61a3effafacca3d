import { type DeadLetter, type RecordPlace, type Replayed, type ReplayRequest, withPeriod } from "@moldau/console-api";
import { useEffect, useRef, useState } from "preact/hooks";
import { Await, Link } from "../../parts/basics";
import { Dialog, Form, useObstacle } from "../../parts/forms";
import { type Column, Table } from "../../parts/table";
import { write } from "../../state/api";
import { usePreview } from "../../state/hooks";
import { href } from "../../state/route";
import { visible } from "../../text/layout";
import { count, plural } from "../../text/units";

const SKIPPED_SHOWN = 5;

const columns: Column<Replayed["sentByTopic"][number]>[] = [
  { title: "To topic", look: "long", cell: ({ topic }) => topic },
  { title: "Records", look: "number", cell: ({ records }) => count(records) },
];

/**
 * Replays a dead-letter topic: each record is produced again to the topic in which it has failed. The dialog begins with a
 * preview, which a read-only console also offers. `group` limits the replay to the dead letters of one share group.
 */
export function ReplayButton(request: Pick<ReplayRequest, "topic" | "group">) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <button onClick={() => setOpen(true)}>Replay dead letters</button>
      {isOpen && (
        <Dialog look="wide" title={`Replay ${request.topic}`} onClose={() => setOpen(false)}>
          <Preview request={request} />
        </Dialog>
      )}
    </>
  );
}

function Preview({ request }: { request: ReplayRequest }) {
  const loaded = usePreview("replay-preview", { topic: request.topic, group: request.group });
  return (
    <Await loaded={loaded}>
      {(preview) => (
        <>
          <p>
            {preview.sent === 0
              ? "No dead letters are waiting to be replayed."
              : "Each record is produced again to the topic from which it came, so every group that reads that topic receives it again. The dead letters stay here, and the next replay starts after them."}
            {!preview.isComplete && " There are more dead letters than these, so replay again afterward."}
          </p>
          {preview.sent > 0 && (
            <div class="card">
              <Table columns={columns} rows={preview.sentByTopic} />
            </div>
          )}
          <Skipped of={preview} />
          {preview.sent > 0 && <Replay request={request} total={preview.sent} />}
        </>
      )}
    </Await>
  );
}

function Skipped({ of: { skipped, skippedLetters } }: { of: Replayed }) {
  if (skipped === 0) return null;
  return (
    <div class="notice warn">
      {plural(skipped, "record")} will be skipped:
      <ul class="reasons">
        {skippedLetters.slice(0, SKIPPED_SHOWN).map(({ partition, offset, reason }) => (
          <li>
            Partition {partition}, offset {offset}: {visible(reason)}
          </li>
        ))}
      </ul>
    </div>
  );
}

/** Sends no more records than the preview showed. Closing the dialog ends it after the current request. */
function Replay({ request, total }: { request: ReplayRequest; total: number }) {
  const obstacle = useObstacle();
  const [{ sent, isDone }, setProgress] = useState({ sent: 0, isDone: false });
  const isClosed = useRef(false);
  useEffect(() => () => void (isClosed.current = true), []);
  const replay = async () => {
    for (let now = { sent, isDone }; !now.isDone && !isClosed.current; setProgress(now)) {
      const result = await write("replay", { ...request, limit: total - now.sent });
      now = { sent: now.sent + result.sent, isDone: result.isComplete || now.sent + result.sent >= total };
    }
  };
  if (obstacle !== undefined) return <p class="notice">{obstacle}</p>;
  if (isDone)
    return (
      <p class="notice good" role="status">
        Replayed {plural(sent, "record")}.
      </p>
    );
  return (
    <Form
      action={`Replay ${plural(total - sent, "record")}`}
      status={sent > 0 && `${count(sent)} replayed so far`}
      submit={replay}
    />
  );
}

/** Where a record has failed, and a button that sends this record back. */
export function DeadLetterOrigin({ topic, at, of: letter }: { topic: string; at: RecordPlace; of: DeadLetter }) {
  const obstacle = useObstacle();
  const [outcome, setOutcome] = useState<Replayed | undefined>(undefined);
  const { partition, offset, groupId, error, redrives } = letter;
  const hasPlace = partition !== null && offset !== null;
  return (
    <section class="card failure warn" aria-label="Dead letter">
      <h3>Dead letter</h3>
      <p>
        It failed in{" "}
        <a href={href(["topics", letter.topic], { record: hasPlace ? `${partition}-${offset}` : undefined })}>
          {visible(letter.topic)}
          {hasPlace && `, partition ${partition}, offset ${offset}`}
        </a>
        {groupId !== null && (
          <>
            , in the group <Link to={["groups", groupId]} />
          </>
        )}
        {redrives > 0 && `, after ${plural(redrives, "replay")}`}.
      </p>
      {error && <p class="mono">{visible(error)}</p>}
      {outcome !== undefined ? (
        <p class={`notice ${outcome.sent > 0 ? "good" : "bad"}`} role="status">
          {outcome.sent > 0
            ? "Replayed."
            : `Not replayed: ${withPeriod(visible(outcome.skippedLetters[0]?.reason ?? "try again"))}`}
        </p>
      ) : (
        obstacle === undefined && (
          <Form action="Replay this record" submit={() => write("replay", { topic, only: at }).then(setOutcome)} />
        )
      )}
    </section>
  );
}
