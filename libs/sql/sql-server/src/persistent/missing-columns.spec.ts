import type { ColumnState } from "@moldau/sql";
import type { IncidentRecord } from "../commands/records";
import type { StoredQuery } from "../commands/service-state";
import { Freshness } from "./freshness";
import { Incidents } from "./incidents";
import { MissingColumns } from "./missing-columns";

const query = { id: "Q", applicationId: "q", sink: { name: "V" }, sources: [] } as unknown as StoredQuery;

function open() {
  const stored = new Map<string, IncidentRecord>();
  const unread: [string, IncidentRecord | null][] = [];
  const state = { sequence: 1, dismissals: new Map(), terminated: new Set(), endedWriters: new Map() };
  const writeIncident = (key: string, value: IncidentRecord | null) => Promise.resolve(void unread.push([key, value]));
  const start = () => {
    const incidents = new Incidents({ state, incidents: stored, writeIncident } as never, () => {});
    const { onColumn } = new MissingColumns(query, incidents);
    const hosted = {
      isStuck: () => false,
      lagMs: () => 0,
      backlog: () => 0,
      initialBacklog: () => 0,
      messageOf: (kind: IncidentRecord["kind"]) => incidents.find(query, kind)?.message,
    };
    const freshness = new Freshness(
      { ...state, queries: new Map([["Q", query]]) } as never,
      { queries: new Map([["Q", hosted]]) } as never,
      { affectedTopics: new Set() },
      {
        problemOf: () => undefined,
        shortageOf: () => undefined,
        isAbandoned: () => false,
        isRepairing: () => false,
        omissionOf: () => undefined,
      },
    );
    return {
      see: (column: string, found: ColumnState["state"]) => onColumn({ table: "T", column, state: found }),
      warnings: () => freshness.warningsOf({ name: "V", topic: "V" }, { isPull: true }).join(),
    };
  };
  const readBack = () => {
    for (const [key, value] of unread.splice(0)) {
      if (value) stored.set(key, value);
      else stored.delete(key);
    }
  };
  return { start, readBack };
}

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

it("warns readers, also after a restart, until the column has returned", () => {
  const { start, readBack } = open();
  start().see("CAT", "removed");
  readBack();
  const { see, warnings } = start();
  see("PRICE", "present");
  expect(warnings()).toMatch(/rows of T no longer have the column CAT.*CREATE OR REPLACE VIEW/);
  see("CAT", "present");
  expect(warnings()).toBe("");
  readBack();
  expect(start().warnings()).toBe("");
});

it("names a further column when the first has returned, before the end is read back", () => {
  const { start, readBack } = open();
  const { see, warnings } = start();
  see("CAT", "removed");
  see("PRICE", "removed");
  readBack();
  see("CAT", "present");
  expect(warnings()).toContain("PRICE");
  readBack();
  expect(start().warnings()).toContain("PRICE");
});

it("warns of a column that no record has had only if the newest record lacks it", () => {
  const { see, warnings } = open().start();
  see("ADDED", "unseen");
  see("GONE", "unseen");
  expect(warnings()).toBe("");
  see("ADDED", "present");
  jest.runAllTimers();
  expect(warnings()).toContain("GONE");
});
