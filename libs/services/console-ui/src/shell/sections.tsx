import type { ComponentChildren } from "preact";
import { AccessPage } from "../pages/access";
import { BalancerPage } from "../pages/balancer";
import { ClientsPage } from "../pages/clients";
import { ConfigurationPage } from "../pages/configs";
import { ConnectorsSection } from "../pages/connect/connectors";
import { GroupPage, GroupsPage } from "../pages/groups";
import { MirrorPage, MirrorsPage } from "../pages/mirrors";
import { NodePage, NodesPage } from "../pages/nodes";
import { OverviewPage } from "../pages/overview";
import { PipelinePage } from "../pages/pipeline/pipeline";
import { QuotasPage } from "../pages/quotas";
import { SchedulesPage } from "../pages/schedules";
import { TenantsPage } from "../pages/tenants";
import { SchemaPage, SchemasPage } from "../pages/schemas/schemas";
import { SqlPage } from "../pages/sql/sql-page";
import { TopicPage, TopicsPage } from "../pages/topics/topics";
import { TracePage, TracesPage } from "../pages/traces";

export interface Section {
  path: string;
  title: string;
  /** Typed after `g`. */
  key: string;
  /** An SVG path in a square of 20. */
  icon: string;
  page(name?: string, tab?: string): ComponentChildren;
}

export const sections: readonly Section[] = [
  { path: "", title: "Overview", key: "o", icon: "M2 10h3.5L8 4l4 12 2.5-6H18", page: () => <OverviewPage /> },
  {
    path: "pipeline",
    title: "Pipeline",
    key: "i",
    icon: "M2 8h4v4H2zM14 3h4v4h-4zM14 13h4v4h-4zM6 10h4M14 5h-4v10h4",
    page: () => <PipelinePage />,
  },
  {
    path: "topics",
    title: "Topics",
    key: "t",
    icon: "M10 3l7 3.5-7 3.5-7-3.5zM3 10l7 3.5 7-3.5M3 13.5l7 3.5 7-3.5",
    page: (name, tab) => (name ? <TopicPage topic={name} tab={tab} /> : <TopicsPage />),
  },
  {
    path: "groups",
    title: "Groups",
    key: "g",
    icon: "M8 3.5a3 3 0 100 6 3 3 0 000-6M2.5 16.5c0-5.5 11-5.5 11 0M13.5 4a3 3 0 010 5M15.5 12.5q2 1 2 4",
    page: (name, tab) => (name ? <GroupPage group={name} tab={tab} /> : <GroupsPage />),
  },
  {
    path: "clients",
    title: "Clients",
    key: "k",
    icon: "M4 4.5h12v8H4zM2 15.5h16",
    page: () => <ClientsPage />,
  },
  {
    path: "schedules",
    title: "Schedules",
    key: "h",
    icon: "M10 3a7 7 0 100 14 7 7 0 000-14M10 6v4l3 2",
    page: () => <SchedulesPage />,
  },
  {
    path: "schemas",
    title: "Schemas",
    key: "s",
    icon: "M7.5 3C3 3 7 10 3 10c4 0 0 7 4.5 7M12.5 3C17 3 13 10 17 10c-4 0 0 7-4.5 7",
    page: (name, tab) => (name ? <SchemaPage subject={name} tab={tab} /> : <SchemasPage />),
  },
  {
    path: "sql",
    title: "SQL",
    key: "l",
    icon: "M3.5 5.5L8 10l-4.5 4.5M10.5 14.5h6",
    page: (tab) => <SqlPage tab={tab} />,
  },
  {
    path: "connectors",
    title: "Connectors",
    key: "e",
    icon: "M7.5 2.5v4M12.5 2.5v4M5 6.5h10V9a5 5 0 01-10 0zM10 14v3.5",
    page: (name, tab) => <ConnectorsSection name={name} tab={tab} />,
  },
  {
    path: "nodes",
    title: "Nodes",
    key: "n",
    icon: "M3 3.5h14v5H3zM3 11.5h14v5H3zM6 6h.1M6 14h.1",
    page: (name) => (name ? <NodePage id={name} /> : <NodesPage />),
  },
  {
    path: "balancer",
    title: "Balancer",
    key: "b",
    icon: "M3 6.5h13M13 3.5l3 3-3 3M17 13.5H4M7 10.5l-3 3 3 3",
    page: () => <BalancerPage />,
  },
  {
    path: "mirrors",
    title: "Mirrors",
    key: "m",
    icon: "M10 2.5v15M7 5.5v9H2.5zM13 5.5v9h4.5z",
    page: (name, tab) => (name ? <MirrorPage mirror={name} tab={tab} /> : <MirrorsPage />),
  },
  {
    path: "traces",
    title: "Traces",
    key: "r",
    icon: "M3 4h14M5 8h6M8 12h6M13 16h4",
    page: (name) => (name ? <TracePage id={name} /> : <TracesPage />),
  },
  {
    path: "configuration",
    title: "Configuration",
    key: "c",
    icon: "M3 6h9M15 6h2M12 3.5v5M3 14h2M8 14h9M8 11.5v5",
    page: () => <ConfigurationPage />,
  },
  { path: "quotas", title: "Quotas", key: "q", icon: "M4 16a7.5 7.5 0 1112 0M10 12l3-4", page: () => <QuotasPage /> },
  {
    path: "tenants",
    title: "Tenants",
    key: "a",
    icon: "M3 3.5h14v13H3zM10 3.5v13M10 10h7",
    page: (tab) => <TenantsPage tab={tab} />,
  },
  {
    path: "access",
    title: "Users and ACLs",
    key: "u",
    icon: "M4.5 9h11v8h-11zM7 9V6a3 3 0 016 0v3",
    page: (tab) => <AccessPage tab={tab} />,
  },
];
