import { languages, type Schema, type SubjectRow } from "@moldau/console-api";
import { Await, Badge, Facts, Heading, Json, Link, Tabs } from "../../parts/basics";
import { Select } from "../../parts/forms";
import { type Column, List } from "../../parts/table";
import { useRead } from "../../state/hooks";
import { href, setQuery, useRoute } from "../../state/route";
import { visible } from "../../text/layout";
import { UNKNOWN } from "../../text/units";
import { CompareVersions } from "./comparison";
import { levelName, RegisterSchema, SetCompatibility } from "./schema-changes";

const columns: Column<SubjectRow>[] = [
  { title: "Subject", look: "long", cell: ({ subject }) => <Link to={["schemas", subject]} /> },
  { title: "Language", cell: ({ latest }) => latest && <Badge>{languages[latest.type] ?? latest.type}</Badge> },
  { title: "Version", look: "number", cell: ({ latest }) => latest?.version ?? UNKNOWN },
  { title: "Schema id", look: "number", cell: ({ latest }) => latest?.id ?? UNKNOWN },
];

export function SchemasPage() {
  return (
    <>
      <Heading title="Schemas" note="The subjects of the schema registry, each with its latest version.">
        <div class="buttons">
          <SetCompatibility />
          <RegisterSchema />
        </div>
      </Heading>
      <List
        name="subjects"
        params={{}}
        columns={columns}
        keyOf={({ subject }) => subject}
        empty="No schemas that you may see. Register one here, or let a producer register its own."
      />
    </>
  );
}

export function SchemaPage({ subject, tab }: { subject: string; tab: string | undefined }) {
  const loaded = useRead(
    "schema",
    { subject, version: Number(useRoute().query.version) || undefined },
    { refreshes: false },
  );
  return (
    <>
      <Heading above="Schemas" title={subject}>
        {loaded.data && (
          <div class="buttons">
            <SetCompatibility subject={subject} />
            <RegisterSchema subject={subject} from={loaded.data} />
          </div>
        )}
      </Heading>
      <Await loaded={loaded}>
        {(schema) => (
          <>
            <Facts
              of={{
                Language: languages[schema.type] ?? schema.type,
                Version: schema.version,
                "Schema id": schema.id,
                Compatibility: schema.compatibility === null ? UNKNOWN : levelName(schema.compatibility),
              }}
            />
            <Tabs
              base={["schemas", subject]}
              current={tab}
              of={{
                Schema: <SchemaText {...schema} />,
                Compare: <CompareVersions subject={subject} versions={schema.versions} />,
              }}
            />
          </>
        )}
      </Await>
    </>
  );
}

function SchemaText({ type, text, references, version, versions }: Schema) {
  return (
    <section class="card">
      <div class="toolbar">
        <Select
          label="Version"
          value={String(version)}
          options={versions.toReversed().map((each) => [String(each), `Version ${each}`] as const)}
          onChoose={(version) => setQuery({ version })}
        />
        {references.map(({ name, subject, version }) => (
          <p>
            Refers to <code>{visible(name)}</code>:{" "}
            <a href={href(["schemas", subject], { version })}>
              {visible(subject)}, version {version}
            </a>
          </p>
        ))}
      </div>
      {type === "PROTOBUF" ? <pre>{visible(text)}</pre> : <Json text={text} />}
    </section>
  );
}
