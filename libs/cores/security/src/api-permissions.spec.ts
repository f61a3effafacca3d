// Compares the table of permissions with the manual's.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { AclOperation, AclResourceType } from "./acl-codes";
import { apiPermissions } from "./api-permissions";
import { wordOfCode } from "./code-names";

const manual = readFileSync(join(__dirname, "../../../../docs/security/acls.md"), "utf8");
const right = /[A-Z]\w+ (?:Topic|Group|Cluster|TransactionalId|User|DelegationToken)\b/g;

it("the manual names the permissions that each request needs", () => {
  const documented = manual
    .split("\n")
    .map((line) => line.split("|").map((cell) => cell.trim()))
    .flatMap(([, requests = "", needs = ""]) => requests.split(", ").map((name) => [name, needs] as const))
    .filter(([name]) => [...apiPermissions.values()].some((api) => api.name === name))
    .map(([name, needs]) => [name, [...new Set(needs.match(right))].sort()]);
  const served = [...apiPermissions.values()]
    .filter(({ needs }) => needs.length > 0)
    .map(({ name, needs }) => [
      name,
      [
        ...new Set(
          needs.map((each) => `${wordOfCode(AclOperation, each.operation)} ${wordOfCode(AclResourceType, each.type)}`),
        ),
      ].sort(),
    ]);
  expect(Object.fromEntries(documented)).toEqual(Object.fromEntries(served));
});
