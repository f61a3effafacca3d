import { parseQuantity, printQuantity, type QuotaRow } from "@moldau/console-api";
import { Heading } from "../parts/basics";
import { Change, Choice, Field, type Fields } from "../parts/forms";
import { type Column, List } from "../parts/table";
import { ApiError, write } from "../state/api";
import { href } from "../state/route";
import { count } from "../text/units";

const BYTES = { unit: "bytes", unlimited: null } as const;

function exactRate(value: number): string {
  return `${printQuantity(String(value), BYTES) ?? `${value} B`}/s`;
}

/** Saves a limit, which may be typed as the table shows it, such as "5 MB/s" or "20 %". */
async function save(quota: Omit<QuotaRow, "value">, typed: string): Promise<void> {
  const text = typed.trim().replace(/\s*(\/s|%)$/, "");
  const isPlain = !quota.key.endsWith("byte_rate") || Number.isFinite(Number(text));
  const parsed = isPlain ? { value: text } : parseQuantity(text, BYTES);
  if ("problem" in parsed) throw new ApiError(400, parsed.problem);
  const value = Number(parsed.value);
  if (text === "" || !Number.isFinite(value)) throw new ApiError(400, `the limit "${typed}" is not a number`);
  await write("quota", { ...quota, value });
}

const kinds: Record<string, { title: string; unit: string; format(value: number): string }> = {
  producer_byte_rate: { title: "Produce", unit: "bytes per second", format: exactRate },
  consumer_byte_rate: { title: "Fetch", unit: "bytes per second", format: exactRate },
  request_percentage: { title: "Request time", unit: "% of a thread", format: (value) => `${value} %` },
  controller_mutation_rate: {
    title: "Partitions created or deleted",
    unit: "per second",
    format: (value) => `${value}/s`,
  },
  connection_creation_rate: { title: "New connections", unit: "per second", format: (value) => `${value}/s` },
};
/** The parts of a quota entity, each with its noun. A part is undefined if the quota does not name it, and null for the default. */
const parts = [
  ["user", "user"],
  ["clientId", "client"],
  ["ip", "address"],
] as const;

function nameOf({ entity, tenant }: QuotaRow): string {
  if (tenant !== undefined) return `tenant ${tenant}, all users together`;
  return parts
    .flatMap(([part, noun]) => {
      if (entity[part] === undefined) return [];
      return entity[part] === null ? `each ${noun}, by default` : `${noun} ${entity[part]}`;
    })
    .join(" with ");
}

function entityOf(field: Fields): QuotaRow["entity"] {
  return Object.fromEntries(parts.map(([part]) => [part, field(part) === "*" ? null : field(part) || undefined]));
}

const columns: Column<QuotaRow>[] = [
  { title: "Applies to", look: "long", cell: nameOf },
  {
    title: "Quota",
    look: "long",
    cell: ({ key }) => (
      <>
        {kinds[key]?.title}
        <small class="minor">{key}</small>
      </>
    ),
  },
  { title: "Limit", look: "number", cell: ({ key, value }) => (kinds[key]?.format ?? count)(value) },
  {
    title: "",
    look: "actions",
    cell: (row) =>
      row.tenant !== undefined ? (
        <a href={href(["tenants"], { q: row.tenant })}>Limits</a>
      ) : (
        <>
          <Change
            label="Edit"
            title={`Quota of ${nameOf(row)}`}
            action="Save"
            submit={(field) => save(row, field("value"))}
          >
            <Field
              label={row.key}
              hint={kinds[row.key]?.unit}
              name="value"
              defaultValue={(kinds[row.key]?.format ?? String)(row.value)}
              required
            />
          </Change>
          <Change
            isDangerous
            label="Remove"
            title="Remove quota"
            submit={() => write("quota", { ...row, value: null })}
          >
            <p>
              <code>{row.key}</code> of {nameOf(row)} will be removed.
            </p>
          </Change>
        </>
      ),
  },
];

export function QuotasPage() {
  return (
    <>
      <Heading title="Quotas" note="A client that exceeds its quota is throttled, not rejected.">
        <Change
          isMain
          label="Add quota"
          action="Save"
          submit={(field) => save({ entity: entityOf(field), key: field("key") }, field("value"))}
        >
          <p class="muted">
            For a user, a client id or both; for new connections, an address. <code>*</code> sets the default.
          </p>
          <div class="fields">
            <Field label="User" name="user" />
            <Field label="Client id" name="clientId" />
          </div>
          <Field label="Address" name="ip" />
          <Choice
            label="Quota"
            name="key"
            options={Object.entries(kinds).map(([key, { title, unit }]) => [key, `${title}, ${unit}`] as const)}
          />
          <Field label="Limit" name="value" hint="A number, or a rate like 5 MB/s." required />
        </Change>
      </Heading>
      <List
        name="quotas"
        params={{}}
        columns={columns}
        keyOf={({ tenant, entity, key }) => JSON.stringify([tenant, entity, key])}
        empty="No quotas: clients are not limited."
      />
    </>
  );
}
