import { type ConfigKey, parseQuantity, printQuantity } from "@moldau/console-api";
import { useState } from "preact/hooks";
import { Choice, Field } from "./forms";

interface ConfigFieldProps {
  of: ConfigKey;
  name: string;
  label?: string;
  initial?: string;
  /** The field may stay empty, which stands for the default. */
  isOptional?: boolean;
}

/** The field for a key's value: a choice among its allowed values, or a text that may have a unit. */
export function ConfigField({ of: key, name, label = key.key, initial = "", isOptional }: ConfigFieldProps) {
  const { allowed, documentation } = key;
  const [text, setText] = useState(printQuantity(initial, key) ?? initial);
  if (key.isSecret) return <Field label={label} name={name} type="password" hint={documentation} required />;
  if (allowed.length > 0 && key.isList) {
    const chosen = text.split(",").filter((item) => item !== "");
    const toggle = (item: string) =>
      setText((chosen.includes(item) ? chosen.filter((each) => each !== item) : [...chosen, item]).join());
    return (
      <fieldset class="field">
        <legend>{label}</legend>
        <div class="buttons">
          {allowed.map((item) => (
            <label key={item} class="check">
              <input type="checkbox" checked={chosen.includes(item)} onChange={() => toggle(item)} />
              {item}
            </label>
          ))}
          {isOptional && text === "" && <small>(the default applies)</small>}
        </div>
        <input type="hidden" name={name} value={text} />
        <small>{documentation}</small>
      </fieldset>
    );
  }
  if (allowed.length > 0) {
    const options = initial === "" || allowed.includes(initial) ? allowed : [initial, ...allowed];
    return (
      <Choice
        label={label}
        name={name}
        hint={documentation}
        options={isOptional ? [["", "default"], ...options] : options}
        value={isOptional ? text : text || options[0]}
        onChoose={setText}
      />
    );
  }
  return (
    <Field
      label={label}
      name={name}
      value={text}
      placeholder={isOptional ? "default" : undefined}
      onInput={({ currentTarget }) => setText(currentTarget.value)}
      hint={
        <>
          <output>{meaningOf(text, key)}</output>
          {documentation}
        </>
      }
    />
  );
}

/**
 * The hint below the field: the plain number for a text with a unit, such as "= 3600000 ms", and otherwise what the key
 * accepts.
 */
function meaningOf(text: string, key: ConfigKey): string {
  const { unit, unlimited, min, max } = key;
  const parsed = parseQuantity(text, key);
  if ("value" in parsed && parsed.value !== text) return `= ${parsed.value} ${unit ?? ""}`;
  const examples = unit === "bytes" ? ["500 MB", "1 GiB"] : ["12h", "3d"];
  return [
    unit && `A number of ${unit}, or a value like ${[...examples, ...(unlimited ? ["no limit"] : [])].join(", ")}.`,
    min !== null && min >= 0 && `At least ${min}.`,
    max !== null && `At most ${max}.`,
  ]
    .filter(Boolean)
    .join(" ");
}
