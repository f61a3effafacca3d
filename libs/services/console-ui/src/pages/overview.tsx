import { Await, Heading } from "../parts/basics";
import { LoadCharts } from "../parts/load-charts";
import { type ListName, type ListProps, type RowOf, Table } from "../parts/table";
import { useRead } from "../state/hooks";
import { href } from "../state/route";
import { count } from "../text/units";
import { groupList } from "./groups";
import { HealthBanner } from "./health";
import { nodeList } from "./nodes";
import { ObjectStore } from "./object-store";
import { topicList } from "./topics/topics";

export function OverviewPage() {
  return (
    <>
      <Heading title="Overview" />
      <HealthBanner />
      <LoadCharts />
      <div class="halves">
        <Top title="Busiest topics" {...topicList} only={["Topic", "Size", "In", "Out"]} />
        <Top title="Groups furthest behind" {...groupList} only={["Group", "State", "Lag", "Behind by"]} />
      </div>
      <Top title="Nodes" {...nodeList} size={10} />
      <ObjectStore />
    </>
  );
}

/** The first rows of a list, with `only` some of its columns. */
function Top<Name extends ListName>({
  title,
  name,
  params,
  columns,
  keyOf,
  empty,
  only,
  size = 5,
}: ListProps<Name> & { title: string; only?: string[]; size?: number }) {
  const loaded = useRead(name, { ...params, size });
  if (loaded.error?.status === 403) return null;
  return (
    <section class="card">
      <header>
        <h2>{title}</h2>
        {Boolean(loaded.data?.total) && <a href={href([name])}>All {count(loaded.data?.total)} ›</a>}
      </header>
      <Await loaded={loaded}>
        {({ rows }) =>
          rows.length === 0 ? (
            <p class="empty">{empty}</p>
          ) : (
            <Table<RowOf<Name>>
              columns={columns.filter((each) => only?.includes(each.title) ?? true)}
              rows={rows}
              keyOf={keyOf}
            />
          )
        }
      </Await>
    </section>
  );
}
