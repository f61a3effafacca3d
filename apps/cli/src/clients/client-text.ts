// The tables of `client list` and `top`.
import { type Cell, plural, showSeconds, table } from "@moldau/admin-kit";
import type { ClientDescription, ClientList } from "@moldau/extensions";
import { bytes } from "../terminal/progress";

type Activity = NonNullable<ClientList["activity"]>;
type Column<Row> = readonly [title: string, cell: (row: Row) => Cell];

const NAMES_SHOWN = 2;

const byteRate = (rate: number) => `${bytes(Math.round(rate))}/s`;

/** Rates below 10 keep a decimal, and a rate above 0 is never shown as 0. */
function rateOf(rate: number | null): number | undefined {
  if (rate === null) return undefined;
  return rate >= 10 || rate === 0 ? Math.round(rate) : Math.max(0.1, Math.round(10 * rate) / 10);
}

function namesOf(names: readonly (string | number)[]): string | undefined {
  const more = names.length > NAMES_SHOWN + 1 ? [`+${names.length - NAMES_SHOWN}`] : names.slice(NAMES_SHOWN);
  return [...names.slice(0, NAMES_SHOWN), ...more].join() || undefined;
}

const traffic: readonly Column<{ bytesIn: number; bytesOut: number }>[] = [
  ["IN", ({ bytesIn }) => byteRate(bytesIn)],
  ["OUT", ({ bytesOut }) => byteRate(bytesOut)],
];

/** The figures come first, so that they remain in a narrow terminal. */
const clientColumns: readonly Column<ClientDescription>[] = [
  ["CLIENT", ({ clientId }) => (clientId === null ? "(disconnected)" : clientId || undefined)],
  ...traffic,
  ["REQ/S", ({ requests }) => rateOf(requests)],
  ["ERR/S", ({ errors }) => rateOf(errors)],
  ["THROTTLE", ({ throttleMs }) => (throttleMs === 0 ? undefined : `${Math.ceil(throttleMs)} ms/s`)],
  ["CONNS", ({ connections }) => connections],
  ["PRINCIPAL", ({ principal }) => principal],
  ["ADDRESS", ({ address }) => address],
  ["GATEWAYS", ({ gateways }) => namesOf(gateways)],
  ["TOPICS", ({ topics }) => namesOf(topics.map(({ name }) => name))],
  ["GROUPS", ({ groups }) => namesOf(groups)],
  ["SOFTWARE", ({ software, softwareVersion }) => (software === null ? undefined : `${software} ${softwareVersion}`)],
  ["LAST ERROR", ({ lastError }) => lastError ?? undefined],
];

const topicColumns: readonly Column<Activity["topics"][number]>[] = [
  ["TOPIC", ({ name }) => name],
  ...traffic,
  ["ERR/S", ({ errors }) => rateOf(errors)],
  ["CLIENTS", ({ clients }) => clients],
];

const groupColumns: readonly Column<Activity["groups"][number]>[] = [
  ["GROUP", ({ name }) => name],
  ["OUT", ({ bytesOut }) => byteRate(bytesOut)],
  ["CLIENTS", ({ clients }) => clients],
  ["LAG", ({ lag }) => lag ?? undefined],
  ["BEHIND", ({ lag, lagSeconds }) => (lag ? showSeconds(lagSeconds ?? 0) : undefined)],
];

const nodeColumns: readonly Column<Activity["nodes"][number]>[] = [
  ["NODE", ({ nodeIds }) => nodeIds.join()],
  ...traffic,
  ["REQ/S", ({ requests }) => rateOf(requests)],
  ["ERR/S", ({ errors }) => rateOf(errors)],
  ["CONNS", ({ connections }) => connections ?? undefined],
  ["BUSY", ({ busy }) => (busy === null ? undefined : `${Math.round(100 * busy)} %`)],
  ["MEMORY", ({ memoryBytes }) => bytes(memoryBytes)],
  ["ROLES", ({ roles, name }) => (name === null ? roles.join() : `${roles.join()} on ${name}`)],
];

function tableOf<Row>(columns: readonly Column<Row>[], rows: readonly Row[]): Promise<string> {
  return table(
    columns.map(([title]) => title),
    rows.map((row) => columns.map(([, cell]) => cell(row))),
  );
}

export function clientTable(clients: readonly ClientDescription[]): Promise<string> {
  return tableOf(clientColumns, clients);
}

export function totalsLine({ total, totals }: ClientList): string {
  return [
    plural(total, "client"),
    plural(totals.connections, "connection"),
    `in ${byteRate(totals.bytesIn)}`,
    `out ${byteRate(totals.bytesOut)}`,
    `${rateOf(totals.requests)} requests/s`,
    `${rateOf(totals.errors)} errors/s`,
  ].join(", ");
}

/** The tables of `top` in at most `height` lines. Each of the others takes up to a fifth, and the clients get the rest. */
export async function activityLines({ clients, activity }: ClientList, height: number): Promise<string[]> {
  const { nodes = [], topics = [], groups = [] } = activity ?? {};
  // A table also has a head, and an empty line before it.
  const rowsMax = Math.max(0, Math.floor(height / 5) - 2);
  const lines = async <Row>(columns: readonly Column<Row>[], rows: readonly Row[]) =>
    rows.length === 0 ? [] : ["", ...(await tableOf(columns, rows)).split("\n")];
  const busiestNodes = nodes.length <= rowsMax ? nodes : nodes.toSorted((a, b) => (b.busy ?? 0) - (a.busy ?? 0));
  const others = [
    ...(await lines(nodeColumns, busiestNodes.slice(0, rowsMax))),
    ...(await lines(topicColumns, topics.slice(0, rowsMax))),
    ...(await lines(groupColumns, groups.slice(0, rowsMax))),
  ];
  return [...others, ...(await lines(clientColumns, clients.slice(0, Math.max(0, height - others.length - 2))))];
}
