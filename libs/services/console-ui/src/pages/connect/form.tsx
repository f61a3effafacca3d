import type { ConnectorConfig, ConnectorKey, DryRun } from "@moldau/console-api";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { Json, Problem } from "../../parts/basics";
import { Dialog } from "../../parts/forms";
import { ApiError, problemOf, run } from "../../state/api";
import { href } from "../../state/route";
import { visible } from "../../text/layout";
import { plural } from "../../text/units";
import { KeyFields } from "./key-fields";
import { RecordProblem, savedWarnings } from "./parts";

interface FormProps {
  initial: ConnectorConfig;
  definitions: ConnectorKey[];
  isNew: boolean;
}

/**
 * Edits the configuration of a connector, as fields or as JSON, and validates, tries or saves it. Validation connects to the
 * other system, so after the first render it runs only on request, and not while a host or a password is being typed.
 */
export function ConnectorForm({ initial, definitions, isNew }: FormProps) {
  const [config, setConfig] = useState(initial);
  /** The text of the JSON view, while that view is shown. */
  const [json, setJson] = useState<string | null>(null);
  const [keys, setKeys] = useState(definitions);
  const [{ activity, note, error }, setStatus] = useState<{ activity?: string; note?: string; error?: ApiError }>({});
  const [preview, setPreview] = useState<DryRun | null>(null);
  const form = useRef<HTMLFormElement>(null);

  // Only a validation reports the accepted values, and the keys of transforms. Its errors would be premature here.
  useLayoutEffect(() => {
    run("validate-connector", { config: initial }).then(
      (found) => setKeys((known) => (known === definitions ? found.map((key) => ({ ...key, errors: [] })) : known)),
      () => undefined,
    );
  }, []);

  // Returns a handler that runs `work` with the current configuration, and shows `name` meanwhile. The text that `work` returns
  // is shown afterwards. Only one action runs at a time.
  const actionOf = (name: string, work: (config: ConnectorConfig) => Promise<string | void> | void) => async () => {
    if (activity !== undefined) return;
    setStatus({ activity: name });
    try {
      const current = json === null ? config : configOf(json, initial);
      if (!isNew && current.name !== initial.name) throw new ApiError(400, "the name of a connector cannot be changed");
      setConfig(current);
      setStatus({ note: (await work(current)) ?? undefined });
    } catch (error) {
      setStatus({ error: problemOf(error) });
    }
  };
  // Like `actionOf`, but an invalid configuration shows its errors in the fields instead of running `work`.
  const validatedActionOf = (
    name: string,
    work: (config: ConnectorConfig, warnings: string[]) => Promise<string | void>,
  ) =>
    actionOf(name, async (current) => {
      const found = await run("validate-connector", { config: current });
      setKeys(found);
      const invalid = found.filter(({ errors }) => errors.length > 0);
      const warnings = found.flatMap((key) => key.warnings);
      // Only the fields show errors and warnings.
      if (invalid.length + warnings.length > 0) setJson(null);
      if (invalid.length === 0) return work(current, warnings);
      setTimeout(() => form.current?.querySelector<HTMLElement>("[aria-invalid=true]")?.focus());
      return `${plural(invalid.length, "key")} to correct`;
    });
  const validate = validatedActionOf("Validating…", (_, { length }) =>
    Promise.resolve(`The configuration is valid${length > 0 ? `, with ${plural(length, "warning")}` : ""}.`),
  );
  const dryRun = validatedActionOf("Reading records…", async (config) =>
    setPreview(await run("dry-run-connector", { config })),
  );
  const save = validatedActionOf("Saving…", async (config, warnings) => {
    await run("save-connector", { config, before: isNew ? null : initial });
    const name = config.name!.trim();
    savedWarnings.set(name, warnings);
    location.hash = href(["connectors", name]);
  });
  const edit = (name: string, value: string) => {
    // An empty field stands for the default.
    const others = Object.entries(config).filter(([key]) => key !== name);
    setConfig(value === "" ? Object.fromEntries(others) : { ...config, [name]: value });
    setKeys(keys.map((key) => (key.name === name ? { ...key, errors: [], warnings: [] } : key)));
    setStatus({ activity });
  };
  const showFields = actionOf("", () => setJson(null));
  const onSubmit = (event: Event) => {
    event.preventDefault();
    void validate();
  };

  return (
    <>
      <form ref={form} class="card connector-form" onSubmit={onSubmit} aria-busy={activity !== undefined} noValidate>
        <header>
          <h2>Configuration</h2>
          <div class="segments" role="group" aria-label="View">
            <button type="button" aria-pressed={json === null} onClick={() => void showFields()}>
              Form
            </button>
            <button
              type="button"
              aria-pressed={json !== null}
              onClick={() => setJson(json ?? JSON.stringify(config, null, 2))}
            >
              JSON
            </button>
          </div>
        </header>
        {json === null ? (
          <KeyFields keys={keys} config={config} isNew={isNew} edit={edit} />
        ) : (
          <textarea
            class="mono"
            aria-label="Configuration as JSON"
            rows={18}
            spellcheck={false}
            value={json}
            onInput={({ currentTarget }) => setJson(currentTarget.value)}
          />
        )}
        <footer>
          <Problem error={error} />
          <div class="buttons">
            <span class="muted" role="status">
              {activity ?? note}
            </span>
            <button>Validate</button>
            <button type="button" onClick={() => void dryRun()}>
              Dry run
            </button>
            <button type="button" class="primary" onClick={() => void save()}>
              {isNew ? "Create" : "Save"}
            </button>
          </div>
        </footer>
      </form>
      {preview && <Preview of={preview} onClose={() => setPreview(null)} />}
    </>
  );
}

/** Accepts a configuration, or the `{name, config}` of Connect's API. @throws ApiError */
function configOf(json: string, initial: ConnectorConfig): ConnectorConfig {
  const isObject = (value: unknown): value is Record<string, unknown> =>
    typeof value === "object" && value !== null && !Array.isArray(value);
  let parsed: unknown;
  try {
    // Numbers become strings first, so that they keep their digits.
    parsed = JSON.parse(
      json.trim().replace(/"(?:[^"\\]|\\.)*"|-?\d[\d.eE+-]*/g, (word) => (word[0] === '"' ? word : `"${word}"`)),
    );
  } catch (error) {
    throw new ApiError(400, `the text is not JSON: ${(error as Error).message}`);
  }
  if (!isObject(parsed)) throw new ApiError(400, "the configuration must be a JSON object");
  const given = isObject(parsed.config) ? { name: parsed.name, ...parsed.config } : parsed;
  const entries = Object.entries({ "connector.class": initial["connector.class"], ...given }).flatMap(
    ([key, value]) => {
      if (typeof value === "object")
        throw new ApiError(400, `the value of ${key} must be a string, a number or a boolean`);
      return value === undefined ? [] : [[key, String(value)]];
    },
  );
  return Object.fromEntries(entries) as ConnectorConfig;
}

function Preview({ of: { records, errors }, onClose }: { of: DryRun; onClose: () => void }) {
  return (
    <Dialog look="drawer" title="Dry run" onClose={onClose}>
      <p class="muted">
        {records.length === 0 ? "No records were read." : `${plural(records.length, "record")} after the transforms.`}{" "}
        Nothing was written.
      </p>
      {errors.map((error) => (
        <section class="card failure bad" aria-label="Error">
          <RecordProblem error={error} />
        </section>
      ))}
      {records.map(({ topic, key, value, headers }) => (
        <section class="content" aria-label="Record">
          <header>
            <h3>{visible(topic)}</h3>
            <span class="muted mono">
              {visible([`key ${key}`, ...headers.map((header) => `${header.key}=${header.value}`)].join(" · "))}
            </span>
          </header>
          <Json text={value} />
        </section>
      ))}
    </Dialog>
  );
}
