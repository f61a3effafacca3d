// npm run verify -- tenants: a tenant tries to reach another one with every version of every API.
import assert from "node:assert/strict";
import { apis } from "@moldau/protocol";
import { servedApis } from "../../../libs/roles/gateway/src/requests/served-apis";
import { callsOf } from "../../../libs/roles/gateway/src/tenants/rules/call-rules";
import { argumentsOf, check, includesLong } from "../../support/suites";
import { Isolation } from "./isolation";
import { checkOfferedTopics } from "./offered-topics-checks";
import { omissions } from "./omissions";
import { RegistryIsolation, registryOmissions } from "./registry";
import { whyUnnoticed } from "./unnoticed";

const { values: options } = argumentsOf(
  `Sends every version of every API as one tenant, with the names, ids and patterns of another.

  --brief        without the planted omissions
  --only a,b     tests by patterns for their names
  --planted X    only the omissions whose titles match this regular expression

Examples:
  npm run verify -- tenants --brief
  npm run verify -- tenants --only Fetch
  npm run verify -- tenants --only planted --planted '^Fetch'`,
  { planted: { type: "string", default: "" } },
);

const FINDINGS_SHOWN = 8;
const isolation = new Isolation();
afterAll(() => isolation.stop());

describe("confines", () => {
  let versions = 0;
  for (const [key, { min, max }] of servedApis) {
    const { name } = apis.get(key)!;
    for (const withCalls of callsOf(name).length > 0 ? [false, true] : [false]) {
      test(withCalls ? `the calls on ${name}` : name, async () => {
        const findings = await isolation.check({ key, withCalls });
        assert(findings.length === 0, findings.slice(0, FINDINGS_SHOWN).join("\n"));
        if (!withCalls) versions += max - min + 1;
      });
    }
  }
  afterAll(() => console.log(`${isolation.requests} requests in ${versions} versions of APIs`));
});

checkOfferedTopics();

describe("the schema registry", () => {
  const registry = new RegistryIsolation();
  afterAll(() => registry.stop());
  check("serves a tenant as if it were alone", async () => {
    const findings = await registry.check();
    assert(findings.length === 0, findings.slice(0, FINDINGS_SHOWN).join("\n"));
    return `${registry.requests} requests`;
  });
  for (const { title, plant } of includesLong ? registryOmissions() : []) {
    test(`shows it if ${title}`, async () => {
      await registry.prepare();
      const restore = plant();
      assert.notDeepEqual(await registry.check().finally(restore), []);
    });
  }
});

if (includesLong) {
  check("notices planted omissions", async () => {
    const planted = omissions().filter(({ title }) => new RegExp(options.planted).test(title));
    const unnoticed: string[] = [];
    for (const omission of planted) {
      await isolation.prepare(omission.subject);
      const restore = omission.plant();
      const findings = await isolation.check(omission.subject).finally(restore);
      if (findings.length === 0) unnoticed.push(omission.title);
      console.log(`${findings.length === 0 ? "not noticed" : "noticed"}: ${omission.title}`);
    }
    assert.deepEqual(
      unnoticed.filter((title) => whyUnnoticed(title) === undefined),
      [],
    );
    const reasons = unnoticed.map((title) => whyUnnoticed(title)!);
    const counts = [...new Set(reasons)].map(
      (reason) => `${reasons.filter((each) => each === reason).length}: ${reason}`,
    );
    return [
      `${planted.length - unnoticed.length} of ${planted.length} omissions were noticed. The others:`,
      ...counts,
    ].join("\n  ");
  });
}
