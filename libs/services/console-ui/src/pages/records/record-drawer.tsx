import type { Shown, WantedFormat } from "@moldau/console-api";
import { useState } from "preact/hooks";
import { Await, Badge, Json } from "../../parts/basics";
import { Dialog } from "../../parts/forms";
import { useRead } from "../../state/hooks";
import { href, setQuery } from "../../state/route";
import { hexDump, spacedHex, visible } from "../../text/layout";
import { bytes, count, time } from "../../text/units";
import { DeadLetterOrigin } from "./replay";

export const formatNames: Record<Shown["format"] | WantedFormat, string> = {
  auto: "Decoded",
  null: "null",
  json: "JSON",
  avro: "Avro",
  protobuf: "Protobuf",
  text: "Text",
  hex: "Hex",
};

interface RecordDrawerProps {
  topic: string;
  /** The record's position, as `PARTITION-OFFSET`. */
  place: string;
  whyNoProduce: string | undefined;
  onClose: () => void;
}

export function RecordDrawer({ topic, place, whyNoProduce, onClose }: RecordDrawerProps) {
  const [partition = 0, offset = 0] = place.split("-").map(Number);
  const [format, setFormat] = useState<WantedFormat>("auto");
  const loaded = useRead("record", { topic, partition, offset, format }, { refreshes: false });
  return (
    <Dialog look="drawer" title={`Partition ${partition}, offset ${offset}`} onClose={onClose}>
      <header>
        <span class="muted">{loaded.data && time(loaded.data.timestampMs)}</span>
        {loaded.data?.traceId && <a href={href(["traces", loaded.data.traceId])}>Show trace</a>}
        <div class="segments" role="group" aria-label="Format">
          {(["auto", "text", "hex"] as const).map((each) => (
            <button aria-pressed={each === format} onClick={() => setFormat(each)}>
              {formatNames[each]}
            </button>
          ))}
        </div>
      </header>
      <Await loaded={loaded}>
        {({ key, value, headers, headerCount, deadLetter }) => (
          <>
            {deadLetter && <DeadLetterOrigin topic={topic} at={{ partition, offset }} of={deadLetter} />}
            <Content title="Key" shown={key} />
            <Content title="Value" shown={value} />
            <section class="content" aria-label="Headers">
              <header>
                <h3>Headers</h3>
                <span class="muted">
                  {headerCount > headers.length
                    ? `the first ${headers.length} of ${count(headerCount)}`
                    : headerCount || "none"}
                </span>
              </header>
              <dl class="pairs mono">
                {headers.map(({ name, value }) => (
                  <>
                    <dt>{visible(name)}</dt>
                    <dd>
                      {headerContent(value)}
                      {value.isCut && "…"}
                    </dd>
                  </>
                ))}
              </dl>
            </section>
            <div class="buttons">
              <button
                disabled={whyNoProduce !== undefined}
                title={whyNoProduce}
                onClick={() => setQuery({ record: undefined, produce: place })}
              >
                Edit and produce
              </button>
            </div>
          </>
        )}
      </Await>
    </Dialog>
  );
}

function headerContent({ format, text }: Shown) {
  if (format === "null") return <Badge>null</Badge>;
  return format === "hex" ? spacedHex(text) : visible(text);
}

function body({ format, text }: Shown) {
  if (format === "hex") return <pre class="hex">{hexDump(text)}</pre>;
  if (format === "text") return <pre>{visible(text)}</pre>;
  return format !== "null" && <Json text={text} />;
}

function Content({ title, shown }: { title: string; shown: Shown }) {
  const { format, text, schemaId, problem, isCut } = shown;
  const [copied, setCopied] = useState("");
  return (
    <section class="content" aria-label={title}>
      <header>
        <h3>{title}</h3>
        <Badge tone="accent">{formatNames[format]}</Badge>
        <span class="muted">
          {format !== "null" && bytes(shown.bytes)}
          {schemaId !== undefined && ` · schema ${schemaId}`}
        </span>
        {text !== "" && !isCut && isSecureContext && (
          <button class="quiet" onClick={() => void navigator.clipboard.writeText(text).then(() => setCopied(text))}>
            {copied === text ? "Copied" : "Copy"}
          </button>
        )}
      </header>
      {problem && <p class="notice">This begins like a record with a schema, but cannot be decoded: {problem}</p>}
      {isCut && (
        <p class="notice">
          Only the beginning is shown; <code>moldau consume</code> prints all of it.
        </p>
      )}
      {body(shown)}
    </section>
  );
}
