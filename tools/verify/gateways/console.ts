import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { hostname } from "node:os";
import { createAdmin, createProducer } from "@moldau/client";
import { freePort } from "../../support/cluster";
import type { Tester } from "../console-test/browser";
import { PASSWORD, type Site } from "./site";

const INSTANCES = 40;
const OTHER_TOPICS = 7;
const OVERFLOW = `(({ scrollWidth, clientWidth, scrollHeight, clientHeight }) =>
  scrollWidth - clientWidth + scrollHeight - clientHeight)(document.querySelector(".graph"))`;

export async function checkConsole(site: Site, tester: Tester): Promise<void> {
  const { page } = tester;
  const at = { url: `${site.gateway.adminUrl}/console/` };
  const logIn = async (user: string, path: string) => {
    await tester.open(at, path);
    await tester.fill({ user, password: PASSWORD });
    await page.keyboard.press("Enter");
  };
  site.runAs("admin", "registry", "--listen", `127.0.0.1:${await freePort()}`);
  const gateway = await site.start("gateway", { "moldau.gateway.pool": "shops" }, { isReachable: false });
  const admin = createAdmin(site.client());
  const topics = ["salaries", ...Array.from({ length: OTHER_TOPICS }, (_, i) => `stock-${i}`)];
  for (const name of ["sales", ...topics]) await admin.createTopic({ name });
  const office = createProducer({ ...site.client(), clientId: "payroll" });
  const tills = Array.from({ length: INSTANCES }, (_, i) =>
    createProducer({ ...site.client(gateway), clientId: `till-${i}` }),
  );
  const sell = () => Promise.allSettled(tills.map((till) => till.send({ topic: "sales", value: randomBytes(2_000) })));
  await Promise.all([sell(), office.sendAll(topics.map((topic) => ({ topic, value: "tea" })))]);
  const selling = setInterval(() => void sell(), 1_000);
  try {
    await tester.check("the instances of a producer are one box, in a picture that fits and zooms", async () => {
      await logIn("admin", "pipeline");
      await tester.sees(`${INSTANCES} producers`);
      assert.equal(await page.locator("[data-stage^='producer:']").count(), 2);
      await tester.press("Fit");
      assert.equal(await page.evaluate(OVERFLOW), 0);
      await tester.look("pipeline fitted");
      for (let i = 0; i < 2; i++) await tester.press("Zoom in");
      assert.notEqual(await page.evaluate(OVERFLOW), 0);
      await tester.look("pipeline zoomed");
      await tester.press("Fit");
      assert.equal(await page.evaluate(OVERFLOW), 0);
    });
    await tester.check("services, and the load of a gateway without an RPC listener", async () => {
      await tester.open(at, "nodes");
      await tester.sees("Schema registry", page.getByRole("region", { name: "Services" }));
      const row = page.getByRole("region", { name: "Gateways" }).getByRole("row").filter({ hasText: "shops" });
      await tester.sees(/kB\/s/i, row);
      assert(Number(await row.getByRole("cell").nth(2).innerText()) >= INSTANCES);
      await tester.look("nodes and services");
      await row.getByRole("link").click();
      await tester.sees(/kB\/s/i, page.locator(".chart"));
      await tester.look("gateway");
    });
    await tester.check("gateways are shown by host name, and scripts still get their ids", async () => {
      const name = `${hostname()}:${gateway.port}`;
      await tester.open(at, "nodes");
      await tester.sees(name, tester.rows.getByRole("link"));
      assert.doesNotMatch(await page.locator("main").innerText(), /\d{10}/);
      assert.match(await site.moldau("cluster health"), /^ +gateways: +\d{10},/m);
      assert.match(await site.moldau("cluster info"), /^ *\d{10} .* gateway +up$/m);
      assert.match(await site.moldau("cluster info --output json"), new RegExp(`"name": "${name}"`));
      assert.match(await site.moldau("cluster health --output json"), /"gateway": \[\s*\d{10},/);
    });
    await tester.check("traces show only the names that the user may describe", async () => {
      await admin.alterUserScramCredentials([{ user: "intern", mechanism: "SCRAM-SHA-512", password: PASSWORD }]);
      const acl = {
        principal: "User:intern",
        host: "*",
        permission: "allow",
        operation: "describe",
        patternType: "literal",
      } as const;
      await admin.createAcls([
        { ...acl, resourceType: "cluster", resourceName: "kafka-cluster" },
        { ...acl, resourceType: "topic", resourceName: "sales" },
      ]);
      const id = randomBytes(16).toString("hex");
      for (const topic of ["sales", "salaries"])
        await office.send({ topic, value: "tea", headers: { traceparent: `00-${id}-00f067aa0ba902b7-01` } });
      const command = `trace --id ${id} --json --admin ${site.gateway.adminUrl}`;
      assert.match(await site.moldau(command), /payroll.*salaries/s);
      const drawn = await site.moldau(command.replace(" --json", ""));
      await tester.open(at, `traces/${id}`);
      await tester.sees(`gateway ${hostname()}:${site.gateway.port}`);
      assert.match(drawn, /gateway \d{10}/);
      await tester.press("Log out");
      await tester.sees("Log in as a user");
      const response = page.waitForResponse((each) => each.ok() && each.url().includes(`id=${id}`));
      await logIn("intern", `traces/${id}`);
      for (const shown of [await (await response).text(), await site.moldau(command, "intern")]) {
        assert.match(shown, /"sales"/);
        assert.doesNotMatch(shown, /payroll|salaries/);
      }
    });
  } finally {
    clearInterval(selling);
    await Promise.all([admin, office, ...tills].map((client) => client.close()));
  }
}
