import type { SubjectRow } from "@moldau/console-api";
import { Await, Badge, Facts, Heading, Json, Link } from "../parts/basics";
import { Select } from "../parts/forms";
import { type Column, List } from "../parts/table";
import { useRead } from "../state/hooks";
import { href, setQuery, useRoute } from "../state/route";
import { visible } from "../text/layout";
import { UNKNOWN } from "../text/units";

const languages: Record<string, string> = { AVRO: "Avro", PROTOBUF: "Protobuf", JSON: "JSON Schema" };

const columns: Column<SubjectRow>[] = [
  { title: "Subject", look: "long", cell: ({ subject }) => <Link to={["schemas", subject]} /> },
  { title: "Language", cell: ({ latest }) => latest && <Badge>{languages[latest.type] ?? latest.type}</Badge> },
  { title: "Version", look: "number", cell: ({ latest }) => latest?.version ?? UNKNOWN },
  { title: "Schema id", look: "number minor", cell: ({ latest }) => latest?.id ?? UNKNOWN },
];

export function SchemasPage() {
  return (
    <>
      <Heading title="Schemas" note="The subjects of the schema registry, each with its latest version." />
      <List
        name="subjects"
        params={{}}
        columns={columns}
        keyOf={({ subject }) => subject}
        empty="No schemas yet. They appear when a producer registers one."
      />
    </>
  );
}

export function SchemaPage({ subject }: { subject: string }) {
  const loaded = useRead(
    "schema",
    { subject, version: Number(useRoute().query.version) || undefined },
    { refreshes: false },
  );
  const { data } = loaded;
  return (
    <>
      <Heading above="Schemas" title={subject}>
        {data && (
          <Select
            label="Version"
            value={String(data.version)}
            options={data.versions.toReversed().map((each) => [String(each), `Version ${each}`] as const)}
            onChoose={(version) => setQuery({ version })}
          />
        )}
      </Heading>
      <Await loaded={loaded}>
        {({ type, id, compatibility, references, text }) => (
          <>
            <Facts
              of={{
                Language: languages[type] ?? type,
                "Schema id": id,
                Compatibility: compatibility?.toLowerCase().replace("_", ", ") ?? UNKNOWN,
              }}
            />
            {references.map(({ name, subject, version }) => (
              <p>
                Refers to <code>{name}</code>:{" "}
                <a href={href(["schemas", subject], { version })}>
                  {subject}, version {version}
                </a>
              </p>
            ))}
            <div class="card">{type === "PROTOBUF" ? <pre>{visible(text)}</pre> : <Json text={text} />}</div>
          </>
        )}
      </Await>
    </>
  );
}
