import type { ConfigKey, Topic } from "@moldau/console-api";
import { useState } from "preact/hooks";
import { announce } from "../../parts/announcements";
import { Await } from "../../parts/basics";
import { ConfigField } from "../../parts/config-field";
import { Change, Field, type Fields, Select } from "../../parts/forms";
import { write } from "../../state/api";
import { useRead } from "../../state/hooks";
import { href } from "../../state/route";
import { count, plural } from "../../text/units";
import { Dependents, Schedules } from "./dependents";

/** The prefix of the form fields that hold configuration keys. */
const CONFIG = "config:";
const usualKeys = { "cleanup.policy": "Cleanup policy", "retention.ms": "Retention" };

/** Why the ACLs deny an operation on the topic; undefined if they allow it. */
export function denialOf({ operations }: Topic, operation: "Read" | "Write" | "Alter" | "Delete"): string | undefined {
  return operations.includes(operation.toLowerCase())
    ? undefined
    : `This needs the ${operation} permission on the topic.`;
}

export function CreateTopic() {
  const create = async (field: Fields, form: FormData) => {
    const topic = field("topic").trim();
    const numberOf = (name: string) => (field(name) === "" ? undefined : Number(field(name)));
    const configs = [...form.keys()]
      .filter((name) => name.startsWith(CONFIG) && field(name) !== "")
      .map((name) => ({ key: name.slice(CONFIG.length), value: field(name) }));
    await write("create-topic", { topic, partitions: numberOf("partitions"), replicas: numberOf("replicas"), configs });
    location.hash = href(["topics", topic]);
    announce(`Created topic ${topic}.`);
  };
  return (
    <Change isMain label="Create topic" action="Create" shortcut="n" submit={create}>
      <Field label="Name" name="topic" hint="Letters, digits, dots, underscores and hyphens." required />
      <div class="fields">
        <Field label="Partitions" name="partitions" type="number" min={1} placeholder="default" />
        <Field label="Replicas" name="replicas" type="number" min={1} placeholder="default" />
      </div>
      <NewConfigs />
    </Change>
  );
}

/** The configuration fields of a new topic: the usual keys, and those that the user adds. */
function NewConfigs() {
  const loaded = useRead("config-keys", { type: "topic" }, { refreshes: false });
  const [shown, setShown] = useState(Object.keys(usualKeys));
  const fieldOf = (key: ConfigKey) => (
    <ConfigField
      key={key.key}
      of={key}
      name={CONFIG + key.key}
      label={usualKeys[key.key as keyof typeof usualKeys]}
      isOptional
    />
  );
  return (
    <Await loaded={loaded}>
      {(keys) => (
        <>
          {shown.map((name) => fieldOf(keys.find(({ key }) => key === name)!))}
          <AddKey
            names={keys.map(({ key }) => key).filter((key) => !shown.includes(key))}
            onAdd={(name) => setShown([...shown, name])}
          />
        </>
      )}
    </Await>
  );
}

/**
 * A list of configuration keys, with a button that adds the chosen one. The button is separate, because the arrow keys
 * change a closed list's value at each step.
 */
function AddKey({ names, onAdd }: { names: string[]; onAdd: (name: string) => void }) {
  const [chosen, setChosen] = useState("");
  const isValid = names.includes(chosen);
  return (
    <div class="entry">
      <Select
        label="Another key"
        options={[["", "Another configuration key"], ...names]}
        value={isValid ? chosen : ""}
        onChoose={setChosen}
      />
      <button type="button" onClick={() => isValid && onAdd(chosen)}>
        Add
      </button>
    </div>
  );
}

export function TopicChanges({ topic: found }: { topic: Topic }) {
  const { name: topic, partitions, records, policy } = found;
  const isOnlyCompacted = policy !== null && !policy.deletes;
  const loss = (records ?? 0) > 1 ? `all ${count(records)} records` : "all records";
  return (
    <>
      <Change
        isOnPage
        label="Add partitions"
        title={`Add partitions to ${topic}`}
        denial={denialOf(found, "Alter")}
        submit={async (field) => {
          await write("add-partitions", { topic, count: Number(field("count")) });
          announce(`${topic} has ${field("count")} partitions.`);
        }}
      >
        <Field
          label="Partitions in total"
          name="count"
          type="number"
          min={partitions + 1}
          defaultValue={String(partitions + 1)}
          hint={`The topic has ${plural(partitions, "partition")}.`}
          required
        />
        <p class="notice warn">
          Partitions cannot be removed again. New records of a key may go to another partition than its earlier records,
          so consumers may see them out of order.
        </p>
      </Change>
      <Change
        isOnPage
        isDangerous
        label="Empty"
        title={`Empty ${topic}`}
        action="Delete all records"
        denial={
          denialOf(found, "Delete") ??
          (isOnlyCompacted ? "Only a topic whose cleanup.policy includes delete can be emptied." : undefined)
        }
        submit={() => write("empty-topic", { topic }).then(() => announce(`Emptied ${topic}.`))}
      >
        <p>
          This deletes <strong>{loss}</strong> permanently. The topic keeps its configuration, and offsets continue
          where they are.
        </p>
        <Confirmation topic={topic} />
      </Change>
      <Change
        isOnPage
        isDangerous
        label="Delete"
        title={`Delete ${topic}`}
        action="Delete topic"
        denial={denialOf(found, "Delete")}
        submit={async (field) => {
          await write("delete-topic", { topic, removesSchedules: field("removesSchedules") !== "" });
          location.replace(href(["topics"]));
          announce(`Deleted topic ${topic}.`);
        }}
      >
        <p>
          This deletes the topic permanently, with <strong>{loss}</strong> and its consumers' offsets.
        </p>
        <Confirmation topic={topic} />
        <Schedules topic={topic} />
      </Change>
    </>
  );
}

/** Names what would be affected, and requires the topic's name. */
function Confirmation({ topic }: { topic: string }) {
  return (
    <>
      {topic.startsWith("_") && (
        <p class="notice bad">This is an internal topic. The cluster or one of its services may stop working.</p>
      )}
      <Field
        label={`Type ${topic} to confirm`}
        name="confirmation"
        onInput={({ currentTarget: input }) =>
          input.setCustomValidity(input.value === topic ? "" : "This is not the topic's name.")
        }
        required
      />
      <Dependents topic={topic} />
    </>
  );
}
