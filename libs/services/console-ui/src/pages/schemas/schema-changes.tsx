import { compatibilityLevels, languages, type NewSchema, type Schema, type SchemaCheck } from "@moldau/console-api";
import { useContext, useLayoutEffect, useRef, useState } from "preact/hooks";
import { announce } from "../../parts/announcements";
import { Change, Choice, closeDialog, Dialog, Field, Form, READ_ONLY } from "../../parts/forms";
import { lookUp, write } from "../../state/api";
import { AllowsWrites, useRead } from "../../state/hooks";
import { href } from "../../state/route";
import { Diff, Reasons } from "./comparison";
import { indented } from "./indented";

const templates: Record<string, string> = {
  AVRO: indented({ type: "AVRO", text: '{"type":"record","name":"Order","fields":[{"name":"id","type":"long"}]}' }),
  JSON: indented({
    type: "JSON",
    text: '{"type":"object","properties":{"id":{"type":"integer"}},"additionalProperties":false}',
  }),
  PROTOBUF: 'syntax = "proto3";\n\nmessage Order {\n  int64 id = 1;\n}\n',
};

const meanings: Record<(typeof compatibilityLevels)[number], string> = {
  BACKWARD: "A new version can read the records of the previous version.",
  BACKWARD_TRANSITIVE: "A new version can read the records of all earlier versions.",
  FORWARD: "The previous version can read the records of a new version.",
  FORWARD_TRANSITIVE: "All earlier versions can read the records of a new version.",
  FULL: "Both backward and forward, with the previous version.",
  FULL_TRANSITIVE: "Both backward and forward, with all earlier versions.",
  NONE: "Any valid schema is accepted.",
};

export const levelName = (level: string) => level.toLowerCase().replace("_", ", ");

/** Registers a schema after a compatibility check, which a read-only console also offers. `from` is the version to start from. */
export function RegisterSchema({ subject, from }: { subject?: string; from?: Schema }) {
  const [isOpen, setOpen] = useState(false);
  const title = subject === undefined ? "Register a schema" : `New version of ${subject}`;
  const start = from
    ? { type: from.type, text: indented(from), references: from.references }
    : { type: "AVRO", text: templates.AVRO!, references: [] };
  return (
    <>
      <button class="primary" aria-keyshortcuts="n" onClick={() => setOpen(true)}>
        {subject === undefined ? "Register schema" : "New version"}
      </button>
      {isOpen && (
        <Dialog look="large" title={title} onClose={() => setOpen(false)}>
          <SchemaForm start={{ subject: subject ?? "", ...start }} />
        </Dialog>
      )}
    </>
  );
}

function SchemaForm({ start }: { start: NewSchema }) {
  const [schema, setSchema] = useState(start);
  // A result is shown only beside the text that was checked.
  const [checked, setChecked] = useState<{ schema: NewSchema; check: SchemaCheck } | undefined>(undefined);
  const change = (changes: Partial<NewSchema>) => setSchema({ ...schema, ...changes });
  const { subject, type, text, references } = schema;
  return (
    <>
      <Form
        action="Check compatibility"
        submit={async () => setChecked({ schema, check: await lookUp("check-schema", schema) })}
      >
        <div class="fields">
          <Field
            label="Subject"
            name="subject"
            placeholder="orders-value"
            value={subject}
            disabled={start.subject !== ""}
            onInput={({ currentTarget }) => change({ subject: currentTarget.value })}
            required
          />
          <Choice
            label="Language"
            options={Object.entries(languages)}
            value={type}
            onChoose={(chosen) => change({ type: chosen, text: text === templates[type] ? templates[chosen] : text })}
          />
        </div>
        <textarea
          class="mono"
          aria-label="Schema"
          rows={14}
          spellcheck={false}
          required
          value={text}
          onInput={({ currentTarget }) => change({ text: currentTarget.value })}
        />
        <References of={references} onChange={(references) => change({ references })} />
      </Form>
      {checked?.schema === schema && <Outcome {...checked} />}
    </>
  );
}

type Reference = NewSchema["references"][number];

function References({ of, onChange }: { of: Reference[]; onChange: (references: Reference[]) => void }) {
  return (
    <section class="content" aria-label="References">
      <header>
        <h3>References</h3>
        <button type="button" class="quiet" onClick={() => onChange([...of, { name: "", subject: "", version: 1 }])}>
          Add reference
        </button>
      </header>
      {of.map((reference, i) => {
        const set = (changes: Partial<Reference>) => onChange(of.with(i, { ...reference, ...changes }));
        return (
          <div class="entry">
            {(["name", "subject"] as const).map((field) => (
              <input
                aria-label={`Reference ${field}`}
                placeholder={field === "name" ? "Type name, import or $ref" : "Subject"}
                value={reference[field]}
                required
                onInput={({ currentTarget }) => set({ [field]: currentTarget.value })}
              />
            ))}
            <input
              type="number"
              aria-label="Reference version"
              value={reference.version || ""}
              required
              onInput={({ currentTarget }) => set({ version: Number(currentTarget.value) })}
            />
            <button
              type="button"
              class="quiet"
              aria-label="Remove reference"
              onClick={() => onChange(of.toSpliced(i, 1))}
            >
              ✕
            </button>
          </div>
        );
      })}
    </section>
  );
}

function verdictOf({ problems, existing, comparison }: SchemaCheck): { tone: string; text: string } {
  if (existing !== null) return { tone: "", text: `This schema is already registered as version ${existing}.` };
  if (problems.length > 0) return { tone: "bad", text: "The registry would reject this schema." };
  if (comparison) return { tone: "good", text: "The schema is compatible." };
  return { tone: "good", text: "The schema is valid, and will be the subject's first version." };
}

function Outcome({ schema, check }: { schema: NewSchema; check: SchemaCheck }) {
  const { problems, existing, comparison } = check;
  const allowsWrites = useContext(AllowsWrites);
  const outcome = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => void outcome.current!.scrollIntoView({ block: "nearest" }), []);
  const register = async () => {
    const { version } = await write("register-schema", schema);
    closeDialog();
    location.hash = href(["schemas", schema.subject]);
    announce(`Registered version ${version} of ${schema.subject}.`);
  };
  const isAcceptable = problems.length === 0 && existing === null;
  const verdict = verdictOf(check);
  return (
    <div ref={outcome} class="form">
      <div role="status" class={`notice ${verdict.tone}`}>
        {verdict.text}
        {existing === null && <Reasons of={problems} />}
      </div>
      {comparison && existing === null && (
        <section class="content">
          <h3>Changes since version {comparison.before.version}</h3>
          <Diff of={comparison} />
        </section>
      )}
      {isAcceptable &&
        (allowsWrites ? <Form action="Register" submit={register} /> : <p class="notice">{READ_ONLY}</p>)}
    </div>
  );
}

/** Sets the compatibility level of a subject or, without one, the registry's default. An empty level removes the subject's own. */
export function SetCompatibility({ subject }: { subject?: string }) {
  const { data } = useRead("compatibility", { subject }, { refreshes: false });
  if (data === undefined) return null;
  const current = data.isOwn ? data.level : "";
  const save = async (level: string) => {
    await write("set-compatibility", { subject, level: level || null });
    announce(`The compatibility level is ${level ? levelName(level) : "the default"}.`);
  };
  return (
    <Change
      isOnPage
      label={subject === undefined ? "Default compatibility" : "Compatibility"}
      title={subject === undefined ? "Default compatibility level" : `Compatibility level of ${subject}`}
      action="Save"
      submit={(field) => save(field("level"))}
    >
      <fieldset class="options" aria-label="Level">
        {[...(subject === undefined ? [] : ([""] as const)), ...compatibilityLevels].map((level) => (
          <label key={level}>
            <input type="radio" name="level" value={level} defaultChecked={level === current} />
            <span>
              {level === "" ? "default" : levelName(level)}
              <small>{level === "" ? "The level of the registry applies." : meanings[level]}</small>
            </span>
          </label>
        ))}
      </fieldset>
    </Change>
  );
}
