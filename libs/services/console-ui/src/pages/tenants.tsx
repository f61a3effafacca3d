import { excessOf, limitTitles, printQuantity, type TenantLimitRow, type TopicOfferRow } from "@moldau/console-api";
import { Badge, Heading, Tabs } from "../parts/basics";
import { type Column, List } from "../parts/table";
import { href, useRoute } from "../state/route";
import { visible } from "../text/layout";
import { bytes, count, percent, UNKNOWN } from "../text/units";

const exactBytes = (value: number) => printQuantity(String(value), { unit: "bytes", unlimited: null }) ?? `${value} B`;
const exactRate = (value: number) => `${exactBytes(value)}/s`;

const formats: Partial<Record<string, (value: number) => string>> = {
  storedBytes: exactBytes,
  produceRate: exactRate,
  consumeRate: exactRate,
  requestPercentage: (value) => `${value} %`,
  mutationRate: (value) => `${value}/s`,
};

function Excess(row: TenantLimitRow) {
  const excess = excessOf(row);
  return excess ? <Badge tone={excess === "exceeded" ? "bad" : "warn"}>{excess}</Badge> : null;
}

const columns: Column<TenantLimitRow>[] = [
  { title: "Tenant", look: "long", cell: ({ tenant }) => tenant },
  {
    title: "Limit",
    look: "long",
    cell: (row) => (
      <>
        {limitTitles[row.limit]} <Excess {...row} />
        <small class="minor">{row.option}</small>
      </>
    ),
  },
  { title: "Used", look: "number", cell: ({ limit, used }) => (limit === "storedBytes" ? bytes : count)(used) },
  {
    title: "Maximum",
    look: "number",
    cell: ({ limit, max }) => (max === null ? "unlimited" : (formats[limit] ?? count)(max)),
  },
  { title: "Share", look: "number", cell: ({ used, max }) => (used !== null && max ? percent(used / max) : UNKNOWN) },
];

const offerColumns: Column<TopicOfferRow>[] = [
  { title: "Topic", look: "long", cell: ({ topic }) => topic },
  { title: "Reader", look: "long", cell: ({ reader }) => reader },
  { title: "Alias", look: "long", cell: ({ alias }) => alias ?? UNKNOWN },
  { title: "State", cell: ({ state }) => state },
];

export function TenantsPage({ tab }: { tab: string | undefined }) {
  const only = useRoute().query.tenant;
  return (
    <>
      <Heading title="Tenants" note="Change limits with moldau tenant alter, and offered topics with moldau offer." />
      <Tabs
        base={["tenants"]}
        current={tab}
        of={{
          Limits: (
            <List
              name="tenants"
              params={{ tenant: only }}
              notice={() =>
                only && (
                  <p class="notice">
                    These are the limits of {visible(only)}. <a href={href(["tenants"])}>Show all tenants</a>
                  </p>
                )
              }
              columns={columns}
              keyOf={({ tenant, limit }) => `${tenant} ${limit}`}
              empty="No tenants: all users share the cluster's names and resources."
            />
          ),
          Offers: (
            <List
              name="offers"
              params={{}}
              columns={offerColumns}
              keyOf={({ topic, reader }) => `${topic} ${reader}`}
              empty="No offers: each tenant reads only its own topics."
            />
          ),
        }}
      />
    </>
  );
}
