import { type Draft, languages, type Reads, type SchemaExample } from "@moldau/console-api";
import { useRef, useState } from "preact/hooks";
import { Problem } from "../../parts/basics";
import { Select } from "../../parts/forms";
import { type ApiError, read } from "../../state/api";
import { useRead, useSettled } from "../../state/hooks";

export const plainFormats = [
  ["text", "Text"],
  ["json", "JSON"],
  ["hex", "Hex"],
  ["null", "Null"],
] as const;

const ROWS_MAX = 14;
const placeholders: Record<Draft["format"], string> = {
  null: "null",
  text: "An empty text",
  json: "{ }",
  hex: "00 ff",
  schema: "JSON that fits the schema",
};

export function draftFrom({ id, text, message }: SchemaExample, subject: string): Draft {
  return { format: "schema", text, schemaId: id, subject, message };
}

interface DraftEditorProps {
  topic: string;
  part: "key" | "value";
  draft: Draft;
  /** The example that the draft was made from. */
  example: SchemaExample | undefined;
  onChange: (change: (draft: Draft) => Draft) => void;
}

/**
 * Edits the key or the value of a record to produce, as a "draft": a text and its format. For the format "schema", the user
 * chooses a subject and a version, and the server generates an example that fits the schema.
 */
export function DraftEditor({ topic, part, draft, example: initialExample, onChange }: DraftEditorProps) {
  const title = part === "key" ? "Key" : "Value";
  const [subject, setSubject] = useState(`${topic}-${part}`);
  const [{ example, error }, setChosen] = useState<{ example?: SchemaExample; error?: ApiError }>({
    example: initialExample,
  });
  // Numbers the requests for examples, so that the response to an earlier choice is ignored.
  const latestRequest = useRef(0);
  // A user's own text survives the choice of another schema.
  const isUntouched = (text: string) => text === "" || text === example?.text;
  // Detaches the draft from its schema while another one loads, and returns the number of the new request.
  const dropSchema = () => {
    onChange(({ text }) => ({ format: "schema", text: isUntouched(text) ? "" : text }) as Draft);
    return ++latestRequest.current;
  };
  const choose = (wanted: Reads["schema-example"]["request"], { replacesText = false } = {}) => {
    const request = dropSchema();
    read("schema-example", wanted).then(
      (found) => {
        if (request !== latestRequest.current) return;
        setChosen({ example: found });
        onChange(({ text }) => ({ ...draftFrom(found, wanted.subject), ...(text && !replacesText && { text }) }));
      },
      (error: ApiError) => request === latestRequest.current && setChosen({ error }),
    );
  };
  const setFormat = (format: string) => {
    if (format === "schema") return choose({ subject });
    latestRequest.current++;
    onChange(({ text }) => ({ format, text }) as Draft);
  };
  const { format } = draft;
  const text = format === "null" ? "" : draft.text;
  const current = { subject, version: example?.version, message: example?.message };
  return (
    <section class="content" aria-label={title}>
      <header>
        <h3>{title}</h3>
        <span class="muted">
          {format === "schema" && example && `${languages[example.type]} · `}
          {format === "schema" && draft.schemaId !== undefined && `schema ${draft.schemaId}`}
        </span>
        <Select
          label={`${title} format`}
          options={[...plainFormats, ["schema", "Schema"]]}
          value={format}
          onChoose={setFormat}
        />
      </header>
      {format === "schema" && (
        <>
          <div class="entry">
            <SubjectField
              label={`${title} subject`}
              subject={subject}
              onInput={setSubject}
              onChoose={(subject) => choose({ subject })}
            />
            {example && (
              <Select
                label={`${title} version`}
                value={String(example.version)}
                options={example.versions.toReversed().map((each) => [String(each), `Version ${each}`] as const)}
                onChoose={(version) => choose({ subject, version: Number(version) })}
              />
            )}
            {example && example.messages.length > 1 && (
              <Select
                label={`${title} message`}
                value={example.message}
                options={example.messages}
                onChoose={(message) => choose({ ...current, message })}
              />
            )}
            <button type="button" onClick={() => choose(current, { replacesText: true })}>
              Fill in example
            </button>
          </div>
          <Problem error={error} />
        </>
      )}
      <textarea
        class="mono"
        name={part}
        aria-label={`${title} content`}
        rows={Math.min(ROWS_MAX, Math.max(part === "key" ? 1 : 5, text.split("\n").length))}
        placeholder={placeholders[format]}
        spellcheck={false}
        value={text}
        onInput={({ currentTarget: { value } }) =>
          onChange((now) => (now.format === "null" ? { format: "text", text: value } : { ...now, text: value }))
        }
      />
    </section>
  );
}

interface SubjectFieldProps {
  label: string;
  subject: string;
  onInput: (subject: string) => void;
  onChoose: (subject: string) => void;
}

function SubjectField({ label, subject, onInput, onChoose }: SubjectFieldProps) {
  const { data } = useRead("subjects", { q: useSettled(subject), size: 10 }, { refreshes: false });
  // The change event repeats Enter's choice when the field loses the focus.
  const chosen = useRef(subject);
  const choose = (typed: string) => typed !== chosen.current && onChoose((chosen.current = typed));
  const list = label.replace(" ", "-");
  return (
    <>
      <input
        aria-label={label}
        placeholder="Subject"
        list={list}
        value={subject}
        autocomplete="off"
        required
        onInput={({ currentTarget }) => onInput(currentTarget.value)}
        onChange={({ currentTarget }) => choose(currentTarget.value)}
        // Enter would produce the record before the schema has loaded.
        onKeyDown={(event) => event.key === "Enter" && (event.preventDefault(), choose(subject))}
      />
      <datalist id={list}>
        {data?.rows.map((row) => (
          <option key={row.subject} value={row.subject} />
        ))}
      </datalist>
    </>
  );
}
