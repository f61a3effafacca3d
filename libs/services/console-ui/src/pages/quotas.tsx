import { entityLabel, entityParts, printQuota, quotaKinds, type QuotaRow } from "@moldau/console-api";
import { Heading } from "../parts/basics";
import { Change, Choice, Field, type Fields } from "../parts/forms";
import { type Column, List } from "../parts/table";
import { write } from "../state/api";
import { href } from "../state/route";

function entityOf(field: Fields): QuotaRow["entity"] {
  const nameIn = (typed: string) => (typed === "*" ? null : typed || undefined);
  return Object.fromEntries(entityParts.map(([part]) => [part, nameIn(field(part).trim())]));
}

const columns: Column<QuotaRow>[] = [
  { title: "Applies to", look: "long", cell: entityLabel },
  {
    title: "Quota",
    look: "long",
    cell: ({ key }) => (
      <>
        {quotaKinds[key]?.title}
        <small class="minor">{key}</small>
      </>
    ),
  },
  { title: "Limit", look: "number", cell: printQuota },
  {
    title: "",
    look: "actions",
    cell: (row) =>
      row.tenant !== undefined ? (
        <a href={href(["tenants"], { tenant: row.tenant })}>Limits</a>
      ) : (
        <>
          <Change
            label="Edit"
            title={`Quota of ${entityLabel(row)}`}
            action="Save"
            submit={(field) => write("quota", { ...row, value: field("value") })}
          >
            <Field
              label={row.key}
              hint={quotaKinds[row.key]?.unit}
              name="value"
              defaultValue={printQuota(row)}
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
              <code>{row.key}</code> of {entityLabel(row)} will be removed.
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
          submit={(field) =>
            write("quota", { entity: entityOf(field), key: field("key"), value: field("value"), isNew: true })
          }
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
            options={Object.entries(quotaKinds).map(([key, { title, unit }]) => [key, `${title}, ${unit}`] as const)}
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
