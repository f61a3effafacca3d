import type { SchemaComparison, SchemaContent } from "@moldau/console-api";
import { diffLines } from "diff";
import { useMemo } from "preact/hooks";
import { Await, Badge } from "../../parts/basics";
import { Select } from "../../parts/forms";
import { useRead } from "../../state/hooks";
import { setQuery, useRoute } from "../../state/route";
import { visible } from "../../text/layout";
import { plural } from "../../text/units";
import { indented } from "./indented";

const DIFF_MS_MAX = 1_000;
/** Unchanged lines that are shown before and after a change. */
const CONTEXT_LINES = 6;

export function CompareVersions({ subject, versions }: { subject: string; versions: number[] }) {
  const { query } = useRoute();
  const after = Number(query.after) || versions.at(-1)!;
  const before = Number(query.before) || (versions.findLast((each) => each < after) ?? after);
  const loaded = useRead("schema-comparison", { subject, before, after }, { refreshes: false });
  const options = versions.toReversed().map((each) => [String(each), `Version ${each}`] as const);
  return (
    <section class="card">
      <div class="toolbar">
        <Select
          label="Old version"
          options={options}
          value={String(before)}
          onChoose={(before) => setQuery({ before, after })}
        />
        <span class="muted">to</span>
        <Select
          label="New version"
          options={options}
          value={String(after)}
          onChoose={(after) => setQuery({ before, after })}
        />
      </div>
      <Await loaded={loaded}>
        {(comparison) => (
          <>
            <div class="verdicts">
              <Verdict
                name="backward"
                meaning="read the old version's records"
                reader="new"
                problems={comparison.backward}
              />
              <Verdict
                name="forward"
                meaning="read the new version's records"
                reader="old"
                problems={comparison.forward}
              />
            </div>
            <Diff of={comparison} />
          </>
        )}
      </Await>
    </section>
  );
}

function Verdict({
  name,
  reader,
  meaning,
  problems,
}: Record<"name" | "reader" | "meaning", string> & { problems: string[] }) {
  const holds = problems.length === 0;
  return (
    <div>
      <Badge tone={holds ? "good" : "bad"}>
        {!holds && "not "}
        {name} compatible
      </Badge>{" "}
      The {reader} version {holds ? "can" : "cannot"} {meaning}.
      <Reasons of={problems} />
    </div>
  );
}

export function Reasons({ of }: { of: string[] }) {
  return of.length === 0 ? null : (
    <ul class="reasons">
      {of.map((reason) => (
        <li>{visible(reason)}</li>
      ))}
    </ul>
  );
}

/**
 * A line diff of two schemas, in which long unchanged parts are folded. If the diff takes too long, the whole text counts as
 * replaced.
 */
export function Diff({ of }: { of: SchemaComparison }) {
  const changes = useMemo(() => {
    const [before, after] = [textOf(of.before), textOf(of.after)];
    return (
      diffLines(before, after, { timeout: DIFF_MS_MAX }) ?? [
        { value: before, removed: true, added: false },
        { value: after, removed: false, added: true },
      ]
    );
  }, [of]);
  if (!changes.some(({ added, removed }) => added || removed)) return <p class="empty">The schemas are the same.</p>;
  return (
    <pre class="diff" aria-label="Changes" tabIndex={0}>
      {changes.map(({ value, added, removed }, i) => {
        const lines = visible(value).replace(/\n$/, "").split("\n");
        if (added) return <ins>{marked("+", lines)}</ins>;
        if (removed) return <del>{marked("-", lines)}</del>;
        const head = i === 0 ? 0 : CONTEXT_LINES;
        const tail = i === changes.length - 1 ? 0 : CONTEXT_LINES;
        const hidden = lines.length - head - tail;
        if (hidden <= CONTEXT_LINES) return <span>{marked(" ", lines)}</span>;
        return (
          <>
            <span>{marked(" ", lines.slice(0, head))}</span>
            <details>
              <summary>{plural(hidden, "unchanged line")}</summary>
              {marked(" ", lines.slice(head, head + hidden))}
            </details>
            <span>{marked(" ", lines.slice(head + hidden))}</span>
          </>
        );
      })}
    </pre>
  );
}

function marked(sign: string, lines: string[]): string {
  return lines.map((line) => `${sign} ${line}`).join("\n");
}

/** Two versions can differ in their references alone. */
function textOf(schema: SchemaContent): string {
  const references = schema.references.map(
    ({ name, subject, version }) => `// ${name}: ${subject}, version ${version}`,
  );
  return `${[...references, indented(schema).trimEnd()].join("\n")}\n`;
}
