import type { Draft, RecordDraft, RecordPlace, SchemaExample } from "@moldau/console-api";
import { useLayoutEffect, useState } from "preact/hooks";
import { Await } from "../../parts/basics";
import { Dialog, Field, Form, Select } from "../../parts/forms";
import { type ApiError, read, write } from "../../state/api";
import type { Loaded } from "../../state/hooks";
import { href, setQuery } from "../../state/route";
import { draftFrom, DraftEditor, plainFormats } from "./draft-editor";

type Header = RecordDraft["headers"][number];

/** The form's initial record. For a new record, it has examples for the topic's key and value subjects, if those exist. */
type Start = RecordDraft & { examples?: Partial<Record<"key" | "value", SchemaExample>> };

/** The dialog that produces a record. `from` is `new`, or the `PARTITION-OFFSET` of a record to start from. */
export function ProduceDialog({ topic, from }: { topic: string; from: string }) {
  const [loaded, setLoaded] = useState<Loaded<Start>>({ isBusy: true });
  useLayoutEffect(() => {
    startOf(topic, from).then(
      (data) => setLoaded({ data, isBusy: false }),
      (error: ApiError) => setLoaded({ error, isBusy: false }),
    );
  }, []);
  return (
    <Dialog look="large" title={`Produce to ${topic}`} onClose={() => setQuery({ produce: undefined })}>
      <Await loaded={loaded}>{(start) => <RecordForm topic={topic} start={start} />}</Await>
    </Dialog>
  );
}

async function startOf(topic: string, from: string): Promise<Start> {
  if (from !== "new") {
    const [partition = 0, offset = 0] = from.split("-").map(Number);
    return read("record-draft", { topic, partition, offset });
  }
  const [key, value] = await Promise.all(
    ["key", "value"].map((part) => read("schema-example", { subject: `${topic}-${part}` }).catch(() => undefined)),
  );
  return {
    key: key ? draftFrom(key, `${topic}-key`) : { format: "null", text: "" },
    value: value ? draftFrom(value, `${topic}-value`) : { format: "text", text: "" },
    headers: [],
    examples: { key, value },
  };
}

/** The form that produces a record. It stays open after a record is produced, because the next one is often a variation. */
function RecordForm({ topic, start }: { topic: string; start: Start }) {
  const [key, setKey] = useState(start.key);
  const [value, setValue] = useState(start.value);
  const [headers, setHeaders] = useState(start.headers);
  const [produced, setProduced] = useState<RecordPlace | undefined>(undefined);
  useLayoutEffect(() => document.querySelector<HTMLElement>("dialog textarea[name=value]")!.focus(), []);
  const produce = async (partition: string) => {
    setProduced(undefined);
    const record = { topic, key, value, headers, partition: partition === "" ? undefined : Number(partition) };
    setProduced(await write("produce", record));
  };
  const status = produced !== undefined && (
    <a class="done" href={href(["topics", topic], { record: `${produced.partition}-${produced.offset}` })}>
      Produced to partition {produced.partition} at offset {produced.offset}
    </a>
  );
  return (
    <Form action="Produce" submit={(field) => produce(field("partition"))} status={status}>
      <DraftEditor topic={topic} part="key" draft={key} example={start.examples?.key} onChange={setKey} />
      <DraftEditor topic={topic} part="value" draft={value} example={start.examples?.value} onChange={setValue} />
      <Headers headers={headers} onChange={setHeaders} />
      <div class="fields">
        <Field label="Partition" name="partition" type="number" min={0} placeholder="by the key's hash" />
      </div>
    </Form>
  );
}

function Headers({ headers, onChange }: { headers: Header[]; onChange: (headers: Header[]) => void }) {
  const [added, setAdded] = useState(0);
  useLayoutEffect(() => {
    if (added > 0) document.querySelector<HTMLElement>("dialog .entry:last-of-type input")?.focus();
  }, [added]);
  const add = () => {
    onChange([...headers, { name: "", value: { format: "text", text: "" } }]);
    setAdded(added + 1);
  };
  return (
    <section class="content" aria-label="Headers">
      <header>
        <h3>Headers</h3>
        <button type="button" class="quiet" onClick={add}>
          Add header
        </button>
      </header>
      {headers.map(({ name, value }, i) => {
        const setValue = (changes: object) =>
          onChange(headers.with(i, { name, value: { ...value, ...changes } as Draft }));
        return (
          <div class="entry">
            <input
              class="mono"
              aria-label="Header name"
              placeholder="Name"
              value={name}
              autocomplete="off"
              onInput={({ currentTarget }) => onChange(headers.with(i, { name: currentTarget.value, value }))}
            />
            <textarea
              class="mono"
              rows={1}
              aria-label="Header value"
              placeholder={value.format === "null" ? "null" : "Value"}
              disabled={value.format === "null"}
              value={value.format === "null" ? "" : value.text}
              spellcheck={false}
              onInput={({ currentTarget }) => setValue({ text: currentTarget.value })}
            />
            <Select
              label="Header format"
              options={plainFormats}
              value={value.format}
              onChoose={(format) => setValue({ format })}
            />
            <button
              type="button"
              class="quiet"
              aria-label="Remove header"
              onClick={() => onChange(headers.toSpliced(i, 1))}
            >
              ✕
            </button>
          </div>
        );
      })}
    </section>
  );
}
