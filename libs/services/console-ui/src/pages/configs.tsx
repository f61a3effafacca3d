import type { ConfigResource, ConfigRow } from "@moldau/console-api";
import { Await, Badge, Heading, type Parent } from "../parts/basics";
import { Change, Field, Select } from "../parts/forms";
import { type Column, List } from "../parts/table";
import { write } from "../state/api";
import { useRead } from "../state/hooks";
import { setQuery, useRoute } from "../state/route";
import { visible } from "../text/layout";
import { bytes, millis } from "../text/units";

export function ConfigurationPage() {
  const { broker } = useRoute().query;
  const brokers = useRead("nodes", { q: "broker", size: 100 }, { refreshes: false });
  return (
    <>
      <Heading title="Configuration" note="Of the brokers. Topics and groups have theirs on their own pages.">
        <Change
          isMain
          label="Set for all brokers"
          action="Save"
          submit={(field) =>
            write("config", { type: "broker", name: "", key: field("key").trim(), value: field("value") })
          }
        >
          <Field label="Key" name="key" placeholder="log.retention.ms" required />
          <Field label="Value" name="value" />
        </Change>
      </Heading>
      <Await loaded={brokers}>
        {({ rows }) => {
          const ids = rows.filter(({ state }) => state === "up").map(({ nodeId }) => String(nodeId));
          const chosen = broker ?? ids[0] ?? "all";
          return (
            <Configs key={chosen} type="broker" name={chosen === "all" ? "" : chosen}>
              <Select
                label="Broker"
                value={chosen}
                options={[...ids.map((id) => [id, `Broker ${id}`] as const), ["all", "All brokers"]]}
                onChoose={(broker) => setQuery({ broker, page: undefined })}
              />
            </Configs>
          );
        }}
      </Await>
    </>
  );
}

export function Configs({ children, ...resource }: ConfigResource & Parent) {
  const set = (key: string, value: string | null) => write("config", { ...resource, key, value });
  const owner = resource.name === "" ? "all brokers" : `${resource.type} ${resource.name}`;
  const actions = ({ key, value, documentation, isOwn, isSecret }: ConfigRow) => (
    <>
      {isOwn && (
        <Change isDangerous label="Unset" title={`Unset ${key}`} submit={() => set(key, null)}>
          <p>The default will apply to {owner} again.</p>
        </Change>
      )}
      <Change label="Edit" title={`Configure ${owner}`} action="Save" submit={(field) => set(key, field("value"))}>
        {isSecret ? (
          <Field label={key} name="value" type="password" hint={documentation} required />
        ) : (
          <Field label={key} name="value" defaultValue={value ?? ""} hint={documentation} />
        )}
      </Change>
    </>
  );
  const columns: Column<ConfigRow>[] = [
    {
      title: "Key",
      look: "long half",
      cell: ({ key, documentation }) => (
        <>
          <span class="mono">{key.split(/(?<=\.)/).map((word) => [word, <wbr />])}</span>
          <small class="minor">{documentation}</small>
        </>
      ),
    },
    { title: "Value", look: "long", cell: valueOf },
    {
      title: "Source",
      look: "minor",
      cell: ({ source, isOwn }) =>
        source === "default" ? (
          <span class="muted">default</span>
        ) : (
          <Badge tone={isOwn ? "accent" : undefined}>{source}</Badge>
        ),
    },
    { title: "", look: "actions", cell: (row) => !row.isReadOnly && actions(row) },
  ];
  return (
    <List
      name="configs"
      noun="keys"
      params={resource}
      columns={columns}
      keyOf={({ key }) => key}
      empty={`Nothing is set for ${owner}.`}
    >
      {children}
    </List>
  );
}

function valueOf({ key, value, isSecret }: ConfigRow) {
  if (isSecret || !value) return <span class="muted">{isSecret ? "secret" : "none"}</span>;
  const number = Number(value);
  const unit = key.endsWith(".ms") ? millis : key.endsWith(".bytes") ? bytes : undefined;
  return (
    <>
      <span class="mono">{visible(value)}</span>
      {unit && number >= 10_000 && <small>{Number.isSafeInteger(number) ? unit(number) : "no limit"}</small>}
    </>
  );
}
