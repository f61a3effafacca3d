import type { Health } from "@moldau/console-api";
import { Await, Heading, type Tone } from "../parts/basics";
import { LoadCharts } from "../parts/load-charts";
import { type ListName, type ListProps, type RowOf, Table } from "../parts/table";
import { useRead } from "../state/hooks";
import { href } from "../state/route";
import { count } from "../text/units";
import { groupList } from "./groups";
import { nodeList } from "./nodes";
import { ObjectStore } from "./object-store";
import { topicList } from "./topics/topics";

const verdicts: Record<Health["status"], [word: string, tone: Tone]> = {
  healthy: ["Healthy.", "good"],
  degraded: ["Degraded.", "warn"],
  unhealthy: ["Unhealthy.", "bad"],
};

export function OverviewPage() {
  const health = useRead("health", {});
  return (
    <>
      <Heading title="Overview" />
      <Await loaded={health}>
        {
          /* An old verdict would mislead. */ ({ status, sentence, others }) =>
            health.error === undefined && (
              <section class={`health ${verdicts[status][1]}`} role="status">
                <p>
                  <strong>{verdicts[status][0]}</strong> {sentence}
                </p>
                {others.map((problem) => (
                  <small>{problem}</small>
                ))}
              </section>
            )
        }
      </Await>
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
