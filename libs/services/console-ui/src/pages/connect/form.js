import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { Json, Problem } from "../../parts/basics";
import { Dialog } from "../../parts/forms";
import { ApiError, run } from "../../state/api";
import { href } from "../../state/route";
import { visible } from "../../text/layout";
import { plural } from "../../text/units";
import { KeyFields } from "./key-fields";
import { RecordProblem } from "./parts";
/** Validation connects to the other system, so it runs on request and not while a host or a password is being typed. */
export function ConnectorForm({ initial, definitions, isNew }) {
    const [config, setConfig] = useState(initial);
    /** The text of the JSON view, while that view is shown. */
    const [json, setJson] = useState(null);
    const [keys, setKeys] = useState(definitions);
    const [{ activity, note, error }, setStatus] = useState({});
    const [preview, setPreview] = useState(null);
    const form = useRef(null);
    // Only a validation reports the accepted values, and the keys of transforms. Its errors would be premature here.
    useLayoutEffect(() => {
        run("validate-connector", { config: initial }).then((found) => setKeys((known) => (known === definitions ? found.map((key) => ({ ...key, errors: [] })) : known)), () => undefined);
    }, []);
    const attempt = (name, work) => async () => {
        if (activity !== undefined)
            return;
        setStatus({ activity: name });
        try {
            const current = json === null ? config : configOf(json, initial);
            if (!isNew && current.name !== initial.name)
                throw new ApiError(400, "the name of a connector cannot be changed");
            setConfig(current);
            setStatus({ note: (await work(current)) ?? undefined });
        }
        catch (error) {
            setStatus({ error: error });
        }
    };
    const ifValid = (name, work) => attempt(name, async (current) => {
        const found = await run("validate-connector", { config: current });
        setKeys(found);
        const invalid = found.filter(({ errors }) => errors.length > 0);
        if (invalid.length === 0)
            return work(current);
        setJson(null);
        setTimeout(() => form.current?.querySelector("[aria-invalid=true]")?.focus());
        return `${plural(invalid.length, "key")} to correct`;
    });
    const validate = ifValid("Validating…", () => Promise.resolve("The configuration is valid."));
    const dryRun = ifValid("Reading records…", async (config) => setPreview(await run("dry-run-connector", { config })));
    const save = ifValid("Saving…", async (config) => {
        await run("save-connector", { config, isNew });
        location.hash = href(["connectors", config.name.trim()]);
    });
    const edit = (name, value) => {
        // An empty field stands for the default.
        const others = Object.entries(config).filter(([key]) => key !== name);
        setConfig(value === "" ? Object.fromEntries(others) : { ...config, [name]: value });
        setKeys(keys.map((key) => (key.name === name ? { ...key, errors: [], warnings: [] } : key)));
        setStatus({ activity });
    };
    const showFields = attempt("", () => setJson(null));
    const onSubmit = (event) => {
        event.preventDefault();
        void validate();
    };
    return (_jsxs(_Fragment, { children: [_jsxs("form", { ref: form, class: "card connector-form", onSubmit: onSubmit, "aria-busy": activity !== undefined, noValidate: true, children: [_jsxs("header", { children: [_jsx("h2", { children: "Configuration" }), _jsxs("div", { class: "segments", role: "group", "aria-label": "View", children: [_jsx("button", { type: "button", "aria-pressed": json === null, onClick: () => void showFields(), children: "Form" }), _jsx("button", { type: "button", "aria-pressed": json !== null, onClick: () => setJson(json ?? JSON.stringify(config, null, 2)), children: "JSON" })] })] }), json === null ? (_jsx(KeyFields, { keys: keys, config: config, isNew: isNew, edit: edit })) : (_jsx("textarea", { class: "mono", "aria-label": "Configuration as JSON", rows: 18, spellcheck: false, value: json, onInput: ({ currentTarget }) => setJson(currentTarget.value) })), _jsxs("footer", { children: [_jsx(Problem, { error: error }), _jsxs("div", { class: "buttons", children: [_jsx("span", { class: "muted", role: "status", children: activity ?? note }), _jsx("button", { children: "Validate" }), _jsx("button", { type: "button", onClick: () => void dryRun(), children: "Dry run" }), _jsx("button", { type: "button", class: "primary", onClick: () => void save(), children: isNew ? "Create" : "Save" })] })] })] }), preview && _jsx(Preview, { of: preview, onClose: () => setPreview(null) })] }));
}
/** Accepts a configuration, or the `{name, config}` of Connect's API. @throws ApiError */
function configOf(json, initial) {
    const isObject = (value) => typeof value === "object" && value !== null && !Array.isArray(value);
    let parsed;
    try {
        // Numbers become strings first, so that they keep their digits.
        parsed = JSON.parse(json.trim().replace(/"(?:[^"\\]|\\.)*"|-?\d[\d.eE+-]*/g, (word) => (word[0] === '"' ? word : `"${word}"`)));
    }
    catch (error) {
        throw new ApiError(400, `the text is not JSON: ${error.message}`);
    }
    if (!isObject(parsed))
        throw new ApiError(400, "the configuration must be a JSON object");
    const given = isObject(parsed.config) ? { name: parsed.name, ...parsed.config } : parsed;
    const entries = Object.entries({ "connector.class": initial["connector.class"], ...given }).flatMap(([key, value]) => {
        if (typeof value === "object")
            throw new ApiError(400, `the value of ${key} must be a string, a number or a boolean`);
        return value === undefined ? [] : [[key, String(value)]];
    });
    return Object.fromEntries(entries);
}
function Preview({ of: { records, errors }, onClose }) {
    return (_jsxs(Dialog, { look: "drawer", title: "Dry run", onClose: onClose, children: [_jsxs("p", { class: "muted", children: [records.length === 0 ? "No records were read." : `${plural(records.length, "record")} after the transforms.`, " ", "Nothing was written."] }), errors.map((error) => (_jsx("section", { class: "card failure bad", "aria-label": "Error", children: _jsx(RecordProblem, { error: error }) }))), records.map(({ topic, key, value, headers }) => (_jsxs("section", { class: "content", "aria-label": "Record", children: [_jsxs("header", { children: [_jsx("h3", { children: visible(topic) }), _jsx("span", { class: "muted mono", children: visible([`key ${key}`, ...headers.map((header) => `${header.key}=${header.value}`)].join(" · ")) })] }), _jsx(Json, { text: value })] })))] }));
}
//# sourceMappingURL=form.js.map