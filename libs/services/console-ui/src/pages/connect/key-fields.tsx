// The fields of a connector's form, built from the definitions of its keys.
import { isSecretPluginKey } from "@moldau/base";
import type { ConnectorConfig, ConnectorKey } from "@moldau/console-api";
import { useId, useRef, useState } from "preact/hooks";
import { Badge, type Parent } from "../../parts/basics";
import { visible } from "../../text/layout";

const UNGROUPED = "More keys";
/** The group that is always shown, without a title. */
const MAIN_GROUP = "";

interface KeyFieldsProps {
  keys: ConnectorKey[];
  config: ConnectorConfig;
  isNew: boolean;
  edit: (name: string, value: string) => void;
}

/** Important keys and keys with values come first. The others are folded into their groups. */
export function KeyFields({ keys, config, isNew, edit }: KeyFieldsProps) {
  // The keys that stay in the main group. The list does not follow the values, so that a field does not move while the user
  // types.
  const [pinned, setPinned] = useState(Object.keys(config));
  const byName = new Map(keys.map((key) => [key.name, key]));
  for (const name of [...pinned, ...Object.keys(config)]) if (!byName.has(name)) byName.set(name, undefinedKey(name));
  const groups = new Map<string, ConnectorKey[]>([
    [MAIN_GROUP, []],
    [UNGROUPED, []],
  ]);
  for (const key of byName.values()) {
    const isFirst = key.isRequired || key.isImportant || pinned.includes(key.name);
    const group = isFirst ? MAIN_GROUP : (key.group ?? UNGROUPED);
    groups.set(group, [...(groups.get(group) ?? []), key]);
  }
  const fieldsOf = (group: ConnectorKey[]) =>
    group.map((key) => (
      <KeyField
        key={key.name}
        of={key}
        value={Object.hasOwn(config, key.name) ? config[key.name]! : ""}
        isFixed={key.name === "name" && !isNew}
        onEdit={(value) => edit(key.name, value)}
      />
    ));
  return (
    <>
      {[...groups]
        .filter(([, group]) => group.length > 0)
        .map(([title, group]) =>
          title === MAIN_GROUP ? (
            <div key={title}>{fieldsOf(group)}</div>
          ) : (
            <Group key={title} title={title} keys={group}>
              {fieldsOf(group)}
            </Group>
          ),
        )}
      <AddKey add={(name) => setPinned([...pinned, name])} />
    </>
  );
}

/** A stand-in definition for a key that the plug-in does not define. */
function undefinedKey(name: string): ConnectorKey {
  const type = isSecretPluginKey(name) ? "password" : "string";
  const absent = { documentation: "", group: null, defaultValue: null, isRequired: false };
  return { name, type, ...absent, isImportant: true, values: [], errors: [], warnings: [] };
}

/** A group opens when one of its keys has a problem, and stays open while the user corrects it. */
function Group({ title, keys, children }: Parent & { title: string; keys: ConnectorKey[] }) {
  const [isOpen, setOpen] = useState(false);
  const hasProblems = keys.some(({ errors, warnings }) => errors.length + warnings.length > 0);
  return (
    <details open={isOpen || hasProblems} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>
        {visible(title)} <span class="muted">{keys.length}</span>
      </summary>
      {children}
    </details>
  );
}

function KeyField({
  of,
  value,
  isFixed,
  onEdit,
}: {
  of: ConnectorKey;
  value: string;
  isFixed: boolean;
  onEdit: (value: string) => void;
}) {
  const { name, type, documentation, defaultValue, isRequired, errors, warnings } = of;
  const id = useId();
  // An input would drop the line breaks of a schema, a query or a certificate.
  const [isLong] = useState(
    value.includes("\n") || /(?:^query|schema\.string|certificates?|\.chain|keystore\.key)$/.test(name),
  );
  const values = type === "boolean" ? ["true", "false"] : of.values;
  const control = {
    id,
    name,
    value,
    class: "mono",
    readOnly: isFixed,
    spellcheck: false,
    placeholder: defaultValue ?? undefined,
    "aria-required": isRequired,
    "aria-invalid": errors.length > 0,
    "aria-describedby": `${id}-problems ${id}-help`,
    onInput: ({ currentTarget }: { currentTarget: { value: string } }) => onEdit(currentTarget.value),
  };
  // "[hidden]" stands for a stored secret, and is shown as it is.
  const isMasked = type === "password" && value !== "[hidden]";
  const input = isMasked ? (
    <input {...control} type="password" autocomplete="new-password" />
  ) : (
    <input {...control} type="text" autocomplete="off" list={values.length > 0 ? `${id}-values` : undefined} />
  );
  return (
    <div class="key">
      <div>
        <label for={id} class="mono">
          {visible(name)}
        </label>{" "}
        {isRequired && <Badge>required</Badge>}
        <small id={`${id}-help`}>
          {documentation.split("`").map((part, i) => (i % 2 === 1 ? <code>{part}</code> : part))}
        </small>
      </div>
      <div>
        {isLong ? <textarea {...control} rows={3} /> : input}
        {values.length > 0 && (
          <datalist id={`${id}-values`}>
            {values.map((each) => (
              <option value={each} />
            ))}
          </datalist>
        )}
        <div id={`${id}-problems`}>
          {errors.map((text) => (
            <p class="bad">{visible(text)}</p>
          ))}
          {warnings.map((text) => (
            <p class="warn">{visible(text)}</p>
          ))}
        </div>
      </div>
    </div>
  );
}

/** For keys that the plug-in does not define, such as those of transforms, converters and clients. */
function AddKey({ add }: { add: (name: string) => void }) {
  const input = useRef<HTMLInputElement>(null);
  const submit = (event: Event) => {
    event.preventDefault();
    const { form, value } = input.current!;
    const name = value.trim();
    if (name === "") return;
    add(name);
    input.current!.value = "";
    setTimeout(() => form!.querySelector<HTMLElement>(`[name="${CSS.escape(name)}"]`)?.focus());
  };
  return (
    <div class="toolbar">
      <input
        ref={input}
        class="mono"
        aria-label="Another key"
        placeholder="Another key, such as transforms.mask.type"
        autocomplete="off"
        spellcheck={false}
        onKeyDown={(event) => event.key === "Enter" && submit(event)}
      />
      <button type="button" onClick={submit}>
        Add key
      </button>
    </div>
  );
}
