import type { ConnectFigures, ConnectorError } from "@moldau/console-api";
import { useContext } from "preact/hooks";
import { Json, type Parent } from "../../parts/basics";
import { RunRights } from "../../state/hooks";
import { href } from "../../state/route";
import { visible } from "../../text/layout";
import { seconds } from "../../text/units";

const NOTABLE_LAG_SECONDS = 60;

/** `io.confluent.connect.s3.S3SinkConnector` becomes `S3Sink`. */
export function shortName(className: string): string {
  return className.replace(/^.*\./, "").replace(/(?<=.)Connector$/, "");
}

/** The warnings about the configurations that this tab has just saved, by connector. Its page shows them once. */
export const savedWarnings = new Map<string, string[]>();

export function lagOf({ lagSeconds }: ConnectFigures) {
  return <span class={(lagSeconds ?? 0) >= NOTABLE_LAG_SECONDS ? "late" : undefined}>{seconds(lagSeconds)}</span>;
}

/** A button that explains why it is disabled in a console that runs no connectors. */
export function RunButton({ isMain, onClick, children }: Parent & { isMain?: boolean; onClick: () => void }) {
  const { whyCannotRun } = useContext(RunRights);
  return (
    <button
      class={isMain ? "primary" : undefined}
      disabled={whyCannotRun !== null}
      title={whyCannotRun ?? undefined}
      onClick={onClick}
    >
      {children}
    </button>
  );
}

/** An error, and the record that has caused it. */
export function RecordProblem({ error: { message, record } }: { error: ConnectorError }) {
  const { topic = "", partition, offset, sourceOffset, excerpt } = record ?? {};
  return (
    <div class="content">
      <p>{visible(message)}</p>
      {record && (
        <p class="muted">
          Record:{" "}
          {partition === undefined || offset === undefined ? (
            `for ${visible(topic)}${sourceOffset === undefined ? "" : `, at the source offset ${visible(sourceOffset)}`}`
          ) : (
            <a href={href(["topics", topic], { record: `${partition}-${offset}` })}>
              {visible(topic)}, partition {partition}, offset {offset}
            </a>
          )}
        </p>
      )}
      {excerpt && (/^[[{]"/.test(excerpt) ? <Json text={excerpt} /> : <pre>{visible(excerpt)}</pre>)}
    </div>
  );
}
