import { OffsetState, type Properties } from "@moldau/connect";
import { HiddenColumns } from "./hidden-columns";

const table = (name: string, ...capturedColumns: string[]) => ({ namespace: "s", name, capturedColumns });
const USERS = table("users", "id", "card");
const RULES: [string, (pattern: string) => [string[], Properties]][] = [
  ["an exclusion", (pattern) => [[pattern], {}]],
  ["a mask", (pattern) => [[], { "column.mask.with.4.chars": pattern }]],
  ["a truncation", (pattern) => [[], { "column.truncate.to.0.chars": pattern }]],
  ["a hash", (pattern) => [[], { "column.mask.hash.v2.SHA-256.with.salt.pepper": pattern }]],
];

describe.each(RULES)("%s", (_, rule) => {
  function start(pattern: string, catalog = [USERS], state = new OffsetState()) {
    const columns = new HiddenColumns(...rule(pattern), state);
    if (columns.needsCheck) columns.check(catalog);
    return { columns, state };
  }

  it("must match a column, and its error has no salt", () => {
    expect(() => start("s.users.card,users.id")).toThrow(/^(?!.*pepper)users\.id in .* matches no column/);
  });

  it.each([
    ["column", table("users", "id", "pan"), "(s.users.card|s.users.pan)"],
    ["table", table("clients", "id", "card"), "(s.users.card|s.clients.card)"],
    ["table, with a new column", table("next", "id", "x", "card"), "(s.users.card|s.next.card)"],
    ["column, in an online migration", table("_users_new", "id", "pan"), "(s.users.card|s._users_new.pan)"],
  ])("fails after a rename of the %s, until the pattern that it proposes is set", (_subject, renamed, proposed) => {
    const { columns, state } = start("s.users.card");
    expect(() => columns.review(renamed)).toThrow(proposed);
    expect(() => start("s.users.card", [renamed], state).columns.review(renamed)).toThrow(proposed);
    const changed = start(proposed, [renamed], state).columns;
    // The log still has events from before the rename.
    expect(() => [USERS, renamed].forEach((version) => changed.review(version))).not.toThrow();
  });

  it("allows a dropped column, later new ones, and a table that has always shown the same columns", () => {
    const twin = table("samples", "id", "card");
    const { columns, state } = start("s.users.card", [USERS, twin]);
    const versions = [twin, table("users", "id", "card", "age"), table("users", "id", "age"), table("other", "card")];
    expect(() => versions.forEach((version) => columns.review(version))).not.toThrow();
    const later = table("users", "id", "age", "town");
    expect(() => start("s.users.card", [later], state).columns.review(later)).not.toThrow();
  });
});
