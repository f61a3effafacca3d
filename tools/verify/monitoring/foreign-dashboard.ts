// Reads the queries of a Grafana dashboard that was made for Apache Kafka, to see which of them Moldau's metrics answer.
import { readFileSync } from "node:fs";

interface Panel {
  title?: string;
  targets?: { expr?: string }[];
  panels?: Panel[];
  rows?: Panel[];
}

interface Dashboard extends Panel {
  templating?: { list: { type: string; name: string; query: string | { query: string } }[] };
}

/** The queries by panel and by variable. A variable without values leaves all panels empty that select by it. */
export function foreignQueries(file: string): { name: string; queries: string[] }[] {
  const dashboard = JSON.parse(readFileSync(file, "utf8")) as Dashboard;
  const below = (panel: Panel): Panel[] => [panel, ...(panel.panels ?? panel.rows ?? []).flatMap(below)];
  const panels = below(dashboard).map(({ title, targets = [] }) => ({
    name: `panel ${title}`,
    queries: targets.flatMap(({ expr }) => (expr ? withAnyValue(expr) : [])),
  }));
  const variables = (dashboard.templating?.list ?? [])
    .filter(({ type }) => type === "query")
    .map(({ name, query }) => {
      const call = typeof query === "string" ? query : query.query;
      return { name: `variable ${name}`, queries: [withAnyValue(call.replace(/^\w+\((.*?)(,\s*\w+)?\)$/, "$1"))] };
    });
  return [...variables, ...panels.filter(({ queries }) => queries.length > 0)];
}

/** A label that is compared with a variable may have any value, but must be there. */
function withAnyValue(query: string): string {
  return query.replace(/(\w)=~?["'][^"']*\$[^"']*["']/g, '$1=~".+"').replace(/\[\$\w+\]/g, "[1m]");
}
