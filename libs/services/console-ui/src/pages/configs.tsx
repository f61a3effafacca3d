import { type ConfigResource, type ConfigRow, printQuantity } from "@moldau/console-api";
import { useState } from "preact/hooks";
import { Await, Badge, Heading, type Parent } from "../parts/basics";
import { ConfigField } from "../parts/config-field";
import { Change, Field, Select } from "../parts/forms";
import { type Column, List } from "../parts/table";
import { write } from "../state/api";
import { useRead } from "../state/hooks";
import { setQuery, useRoute } from "../state/route";
import { visible } from "../text/layout";

export function ConfigurationPage() {
  const { broker } = useRoute().query;
  const brokers = useRead("nodes", { role: "broker", size: 100 }, { refreshes: false });
  return (
    <>
      <Heading
        title="Configuration"
        note="The brokers' settings. Each topic and group has a Configuration tab on its page."
      >
        <Change
          isMain
          label="Set for all brokers"
          action="Save"
          submit={(field) =>
            write("config", { type: "broker", name: "", key: field("key").trim(), value: field("value") })
          }
        >
          <KeyAndValue />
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

/** The fields for a broker key and its value. The value's field adapts to the type of a known key. */
function KeyAndValue() {
  const keys = useRead("config-keys", { type: "broker" }, { refreshes: false }).data ?? [];
  const [typed, setTyped] = useState("");
  const known = keys.find(({ key }) => key === typed.trim());
  return (
    <>
      <Field
        label="Key"
        name="key"
        list="keys"
        placeholder="log.retention.ms"
        onInput={({ currentTarget }) => setTyped(currentTarget.value)}
        required
      />
      <datalist id="keys">
        {keys.map(({ key }) => (
          <option key={key} value={key} />
        ))}
      </datalist>
      {known ? (
        <ConfigField key={known.key} of={known} label="Value" name="value" />
      ) : (
        <Field label="Value" name="value" />
      )}
    </>
  );
}

/**
 * The editable configuration of a topic, group or broker. An empty name stands for the defaults of all brokers. A row `isOwn`
 * if its value is set on this resource, and not inherited.
 */
export function Configs({ children, ...resource }: ConfigResource & Parent) {
  const set = (key: string, value: string | null) => write("config", { ...resource, key, value });
  const owner = resource.name === "" ? "all brokers" : `${resource.type} ${resource.name}`;
  const actions = (row: ConfigRow) => (
    <>
      {row.isOwn && (
        <Change isDangerous label="Unset" title={`Unset ${row.key}`} submit={() => set(row.key, null)}>
          <p>The default will apply to {owner} again.</p>
        </Change>
      )}
      {!row.isReadOnly && (
        <Change
          label="Edit"
          title={`Configure ${owner}`}
          action="Save"
          submit={(field) => set(row.key, field("value"))}
        >
          <ConfigField of={row} name="value" initial={row.value ?? ""} />
        </Change>
      )}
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
      cell: ({ source, isOwn }) =>
        source === "default" ? (
          <span class="muted">default</span>
        ) : (
          <Badge tone={isOwn ? "accent" : undefined}>{source}</Badge>
        ),
    },
    { title: "", look: "actions", cell: actions },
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

function valueOf({ value, isSecret, isUnknown, ...measure }: ConfigRow) {
  if (isUnknown) return <Badge tone="warn">unknown key</Badge>;
  if (isSecret || !value) return <span class="muted">{isSecret ? "secret" : "none"}</span>;
  return (
    <>
      <span class="mono">{visible(value)}</span>
      <small>{printQuantity(value, measure)}</small>
    </>
  );
}
