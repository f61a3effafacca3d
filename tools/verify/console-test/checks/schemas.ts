// Registering and comparing schemas, and compatibility levels.
import assert from "node:assert/strict";
import type { Tester } from "../browser";
import { avroRecord, MARKUP, registryOf } from "../data/records";
import type { Cluster } from "../programs";

export async function checkSchemas(tester: Tester, cluster: Cluster): Promise<void> {
  const { page, dialog } = tester;
  const registry = registryOf(cluster);
  const subject = `credits ${MARKUP}`;
  const path = `schemas/${encodeURIComponent(subject)}`;
  const id = { name: "id", type: "long", doc: MARKUP };
  const register = dialog.getByRole("button", { name: "Register", exact: true });
  const check = async (schema: string, outcome: string | RegExp) => {
    await dialog.getByLabel("Schema", { exact: true }).fill(schema);
    assert.equal(await register.count(), 0);
    await tester.press("Check compatibility");
    await tester.sees(outcome, dialog);
  };
  const setLevel = async (button: string, level: string) => {
    await tester.press(button);
    await dialog.locator(`[type=radio][value="${level}"]`).check();
    await tester.submit("Save");
  };

  await tester.check("a schema is registered only after its check", async () => {
    await tester.open(cluster, "schemas");
    await page.keyboard.press("n");
    await page.keyboard.type(subject);
    await check(MARKUP, /not JSON/);
    await check(avroRecord([id]), "first version");
    assert(!(await registry.subjects()).includes(subject));
    await tester.submit("Register");
    await tester.sees("Schema id");
    assert.equal(await page.locator("h1").innerText(), subject);
  });

  await tester.check("an incompatible version is explained, and a compatible one is saved", async () => {
    await tester.open(cluster, path);
    await tester.press("New version");
    await tester.press("Check compatibility");
    await tester.sees("already registered as version 1");
    await check(avroRecord([id, { name: "note", type: "string" }]), "would reject");
    await tester.sees(/note.*default/, dialog.getByRole("status"));
    assert.equal(await register.count(), 0);
    await tester.look("schema rejected");
    await check(avroRecord([id, { name: "note", type: "string", default: "" }]), "is compatible");
    await tester.look("schema compatible");
    await tester.submit("Register");
    await tester.sees("Registered version 2");
    assert.deepEqual(await registry.versions(subject), [1, 2]);
  });

  await tester.check("compatibility levels are set and unset", async () => {
    const config = (scope = `/${encodeURIComponent(subject)}`) => registry.request("GET", `/config${scope}`);
    await tester.open(cluster, path);
    await tester.press("Compatibility");
    await tester.look("compatibility");
    await page.keyboard.press("Escape");
    await setLevel("Compatibility", "NONE");
    assert.deepEqual(await config(), { compatibilityLevel: "NONE" });
    await registry.register(subject, { schema: avroRecord([{ ...id, type: "int" }]) });
    await setLevel("Compatibility", "");
    await assert.rejects(config(), { status: 404 });
    await tester.open(cluster, "schemas");
    await setLevel("Default compatibility", "FULL_TRANSITIVE");
    assert.deepEqual(await config(""), { compatibilityLevel: "FULL_TRANSITIVE" });
    await registry.request("PUT", "/config", { compatibility: "BACKWARD" });
  });

  await tester.check("versions are compared", async () => {
    await tester.open(cluster, `${path}/compare`);
    await tester.sees("not backward compatible");
    await tester.sees('"type": "int"', page.locator("ins"));
    await tester.sees('"name": "note"', page.locator("del"));
    await tester.look("compare");
    await page.getByLabel("Old version").selectOption("3");
    await tester.sees("The schemas are the same");
  });

  await tester.check("a schema refers to another", async () => {
    await tester.open(cluster, "schemas");
    await tester.press("Register schema");
    await tester.fill({ subject: "statements-value" });
    await tester.press("Add reference");
    await dialog.getByLabel("Reference name").fill("Refund");
    await dialog.getByLabel("Reference subject").fill(subject);
    await check('{"type": "array", "items": "Refund"}', "first version");
    await tester.submit("Register");
    await tester.sees(`${subject}, version 1`);
  });
  registry.close();
}
