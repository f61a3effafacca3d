import { printQuantity, type TenantLimitRow, type TopicOfferRow } from "@moldau/console-api";
import { Badge, Heading, Tabs } from "../parts/basics";
import { type Column, List } from "../parts/table";
import { bytes, count, percent, UNKNOWN } from "../text/units";

const exactBytes = (value: number) => printQuantity(String(value), { unit: "bytes", unlimited: null }) ?? `${value} B`;
const exactRate = (value: number) => `${exactBytes(value)}/s`;

const kinds: Record<string, { title: string; format?(value: number): string }> = {
  partitions: { title: "Partitions" },
  connections: { title: "Connections" },
  storedBytes: { title: "Stored bytes", format: exactBytes },
  groups: { title: "Groups" },
  transactionalIds: { title: "Transactional ids" },
  users: { title: "Users" },
  acls: { title: "ACLs" },
  produceRate: { title: "Produce rate", format: exactRate },
  consumeRate: { title: "Fetch rate", format: exactRate },
  requestPercentage: { title: "Request time", format: (value) => `${value} %` },
  mutationRate: { title: "Partitions created or deleted", format: (value) => `${value}/s` },
};

/** Use can exceed a limit, because lowering a limit removes nothing. */
function Excess({ used, max }: TenantLimitRow) {
  if (used === null || max === null || used < max) return null;
  return used > max ? <Badge tone="bad">exceeded</Badge> : <Badge tone="warn">reached</Badge>;
}

const columns: Column<TenantLimitRow>[] = [
  { title: "Tenant", look: "long", cell: ({ tenant }) => tenant },
  {
    title: "Limit",
    look: "long",
    cell: (row) => (
      <>
        {kinds[row.limit]?.title} <Excess {...row} />
        <small class="minor">{row.option}</small>
      </>
    ),
  },
  { title: "Used", look: "number", cell: ({ limit, used }) => (limit === "storedBytes" ? bytes : count)(used) },
  {
    title: "Maximum",
    look: "number",
    cell: ({ limit, max }) => (max === null ? "unlimited" : (kinds[limit]?.format ?? count)(max)),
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
              params={{}}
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
