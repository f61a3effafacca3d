// Dashboards of Grafana, from short descriptions. Grafana's own format repeats everything that all panels have in common.

export interface Panel {
  title: string;
  /** What a reader should know; shown at the panel's title. */
  help?: string;
  /** Grafana's name of a unit. */
  unit: string;
  /** Legends with their queries, in PromQL. */
  queries: Readonly<Record<string, string>>;
  /** A single number, green up to here and red above. */
  redAbove?: number;
  /** A single number, red below this. */
  redBelow?: number;
  /** Highest value of the axis. */
  max?: number;
}

export interface Dashboard {
  /** Stays the same in all versions: it is part of the dashboard's address. */
  uid: string;
  title: string;
  /** Labels that a reader can choose by, with a metric that has them. */
  choices: Readonly<Record<string, string>>;
  rows: Readonly<Record<string, readonly Panel[]>>;
}

const WIDTH = 24;
const source = { type: "prometheus", uid: "${datasource}" };

export function grafanaJson({ uid, title, choices, rows }: Dashboard): string {
  const panels: object[] = [];
  let y = 0;
  for (const [name, inRow] of Object.entries(rows)) {
    panels.push({
      id: panels.length + 1,
      type: "row",
      title: name,
      collapsed: false,
      gridPos: { x: 0, y, w: WIDTH, h: 1 },
    });
    y++;
    const numbers = inRow.every(isNumber);
    const [w, h] = numbers ? [WIDTH / inRow.length, 4] : [WIDTH / 2, 8];
    inRow.forEach((panel, i) => {
      const gridPos = { x: (i * w) % WIDTH, y: y + Math.floor((i * w) / WIDTH) * h, w, h };
      panels.push({ id: panels.length + 1, ...grafanaPanel(panel), gridPos });
    });
    y += Math.ceil((inRow.length * w) / WIDTH) * h;
  }
  const dashboard = {
    uid,
    title,
    tags: ["moldau", "kafka"],
    schemaVersion: 39,
    editable: true,
    graphTooltip: 1,
    refresh: "30s",
    time: { from: "now-1h", to: "now" },
    templating: { list: [dataSource, ...Object.entries(choices).map(choice)] },
    panels,
  };
  return `${JSON.stringify(dashboard, null, 2)}\n`;
}

function isNumber({ redAbove, redBelow }: Panel): boolean {
  return redAbove !== undefined || redBelow !== undefined;
}

function grafanaPanel(panel: Panel): object {
  const { title, help, unit, queries, max } = panel;
  const targets = Object.entries(queries).map(([legendFormat, expr], i) => ({
    refId: String.fromCharCode(65 + i),
    datasource: source,
    expr,
    legendFormat,
    ...(isNumber(panel) && { instant: true }),
  }));
  const common = { title, description: help, datasource: source, targets };
  if (isNumber(panel)) {
    return {
      ...common,
      type: "stat",
      fieldConfig: { defaults: { unit, thresholds: { mode: "absolute", steps: stepsOf(panel) } }, overrides: [] },
      options: { colorMode: "background", graphMode: "none", reduceOptions: { calcs: ["lastNotNull"] } },
    };
  }
  return {
    ...common,
    type: "timeseries",
    fieldConfig: { defaults: { unit, min: 0, max, custom: { fillOpacity: 10, showPoints: "never" } }, overrides: [] },
    options: { legend: { displayMode: "list", placement: "bottom" }, tooltip: { mode: "multi", sort: "desc" } },
  };
}

function stepsOf({ redAbove, redBelow }: Panel): object[] {
  const steps: object[] = [{ color: redBelow === undefined ? "green" : "red", value: null }];
  if (redBelow !== undefined) steps.push({ color: "green", value: redBelow });
  // A step begins at its value, and these numbers are whole.
  if (redAbove !== undefined) steps.push({ color: "red", value: redAbove + 1 });
  return steps;
}

const dataSource = { name: "datasource", label: "Data source", type: "datasource", query: "prometheus" };

function choice([label, metric]: [string, string]): object {
  const query = `label_values(${metric}, ${label})`;
  return {
    name: label,
    type: "query",
    datasource: source,
    definition: query,
    query: { query, refId: label },
    refresh: 2,
    sort: 1,
    multi: true,
    includeAll: true,
    allValue: ".*",
    current: { selected: true, text: ["All"], value: ["$__all"] },
  };
}
