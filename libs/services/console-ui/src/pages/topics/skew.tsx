import type { HotKeyRow, SkewQuery, SkewRow } from "@moldau/console-api";
import { Await, Badge, Link, Meter } from "../../parts/basics";
import { type Column, List, Table } from "../../parts/table";
import { useRead } from "../../state/hooks";
import { setQuery, useRoute } from "../../state/route";
import { count, percent, UNKNOWN } from "../../text/units";
import { Preview } from "../records/records";

const HOUR_MS = 3_600_000;
const periods = { "5 minutes": HOUR_MS / 12, hour: HOUR_MS, day: 24 * HOUR_MS, week: 168 * HOUR_MS };

const keyColumns: Column<HotKeyRow>[] = [
  { title: "Key", look: "long", cell: ({ key }) => <Preview shown={key} marked={undefined} /> },
  { title: "Records", cell: ({ share }) => <Meter share={share} /> },
  { title: "Bytes", look: "number", cell: ({ byteShare }) => percent(byteShare) },
];

function HotKeys(query: SkewQuery & { partition: number }) {
  return (
    <section class="card">
      <header>
        <h2>Keys of partition {query.partition}</h2>
      </header>
      <Await loaded={useRead("hot-keys", query, { refreshes: false })}>
        {({ sampled, keys, summary }) => (
          <>
            <p class="notice">
              {summary} Records in the sample: {count(sampled)}.
            </p>
            {keys.length > 0 && <Table columns={keyColumns} rows={keys} />}
          </>
        )}
      </Await>
    </section>
  );
}

export function Skew({ topic, whyNoRead }: { topic: string; whyNoRead: string | undefined }) {
  const { period, keys } = useRoute().query;
  const periodMs = Object.values(periods).find((ms) => String(ms) === period) ?? HOUR_MS;
  const showKeys = (partition: number) => {
    setQuery({ keys: String(partition) });
    scrollTo(0, 0);
  };
  const columns: Column<SkewRow>[] = [
    {
      title: "Partition",
      cell: ({ partition, isHot }) => (
        <>
          {partition} {isHot && <Badge tone="warn">hot</Badge>}
        </>
      ),
    },
    { title: "Leader", cell: ({ leader }) => <Link to={["nodes", leader]} /> },
    { title: "Share", cell: ({ share }) => <Meter share={share} /> },
    { title: "Records", look: "number", cell: ({ records }) => count(records) },
    { title: "To median", look: "number", cell: ({ ratio }) => ratio?.toFixed(1) ?? UNKNOWN },
    {
      title: "Keys",
      look: "number",
      cell: ({ partition, records }) => (
        <button
          disabled={records === 0 || whyNoRead !== undefined}
          title={whyNoRead}
          onClick={() => showKeys(partition)}
        >
          Find keys
        </button>
      ),
    },
  ];
  return (
    <div class="await">
      {keys !== undefined && <HotKeys key={keys} topic={topic} periodMs={periodMs} partition={Number(keys)} />}
      <List
        name="skew"
        noun="partitions"
        params={{ topic, periodMs }}
        columns={columns}
        keyOf={({ partition }) => partition}
        notice={({ summary }) => <p class="notice">{summary}</p>}
        empty="No partition has a leader."
      >
        <select
          aria-label="Period"
          value={periodMs}
          onChange={({ currentTarget }) => setQuery({ period: currentTarget.value })}
        >
          {Object.entries(periods).map(([name, ms]) => (
            <option key={name} value={ms}>
              Last {name}
            </option>
          ))}
        </select>
      </List>
    </div>
  );
}
