// The console as the manual opens it to the network. The node and the browser each have a network namespace, and a veth pair is
// their only connection.
import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { createHash, X509Certificate } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { launcher, Program, until } from "../../../support/cluster";
import { sh } from "../../chaos/cluster/machine";
import { Tester } from "../browser";
import { temporaryFolder } from "../programs";

const [HOST, NODE_ADDRESS, BROWSER_ADDRESS, PORT] = ["node-1.example", "192.0.2.1", "192.0.2.2", 9644];
const ROLES = "controller,broker,coordinator,gateway";

export function whyNoNetwork(): string | undefined {
  const { status } = spawnSync("unshare", ["--net", "ip", "link", "add", "type", "veth"]);
  return status === 0 ? undefined : "network namespaces need root, unshare and ip";
}

/** A namespace that lasts as long as its process, whose input closes at the latest with this one. */
async function createNamespace() {
  const holder = new Program(spawn("unshare", ["--net", "sh", "-c", "ip link set lo up && echo ready && exec cat"]));
  await holder.printed(/ready/);
  return { holder, pid: `${holder.child.pid}`, enter: `--net=/proc/${holder.child.pid}/ns/net` };
}

export async function checkNetwork(chromium: string, shots: string | undefined): Promise<void> {
  await using cleanup = new AsyncDisposableStack();
  const folder = temporaryFolder();
  const [ofNode, ofBrowser] = [await createNamespace(), await createNamespace()];
  await sh(
    "nsenter",
    ofNode.enter,
    "ip",
    "link",
    "add",
    "name",
    "eth0",
    "type",
    "veth",
    "peer",
    "name",
    "eth0",
    "netns",
    ofBrowser.pid,
  );
  for (const [{ holder, enter }, address] of [
    [ofNode, NODE_ADDRESS],
    [ofBrowser, BROWSER_ADDRESS],
  ] as const) {
    cleanup.defer(async () => void (await holder.stop()));
    await sh("nsenter", enter, "sh", "-c", `ip address add ${address}/24 dev eth0 && ip link set eth0 up`);
  }

  const certificates = join(folder, "certs");
  const cert = (...args: string[]) => sh(process.execPath, launcher, "cert", ...args, "--dir", certificates);
  await cert("node", "1", "--roles", ROLES, "--host", HOST);
  await cert("server", NODE_ADDRESS);
  const settings = Object.entries({
    "node.id": 1,
    "log.dirs": join(folder, "data"),
    "process.roles": ROLES,
    "controller.quorum.voters": "1@127.0.0.1:9094",
    listeners: "SASL_SSL://:9093,RPC://127.0.0.1:9094",
    "advertised.listeners": `SASL_SSL://${NODE_ADDRESS}:9093`,
    "ssl.keystore.location": join(certificates, `server-${NODE_ADDRESS}/keystore.pem`),
    "sasl.enabled.mechanisms": "SCRAM-SHA-512",
    "moldau.controller.initial.users": JSON.stringify({ admin: "tea" }),
    "moldau.admin.listener": `0.0.0.0:${PORT}`,
    "moldau.cluster.certificates": join(certificates, "node-1"),
    "moldau.console.access": "network",
    "moldau.console.hosts": HOST,
    "moldau.console.writes": true,
  }).flatMap(([key, value]) => ["-o", `${key}=${value}`]);
  const node = new Program(spawn("nsenter", [ofNode.enter, process.execPath, launcher, "server", ...settings]));
  cleanup.defer(async () => void (await node.stop()));

  // Chromium can only be told to trust a key, so this client verifies the certificate's chain and name.
  const probe = `require("node:https").get(
    { host: "${NODE_ADDRESS}", port: ${PORT}, path: "/readyz", servername: "${HOST}", ca: fs.readFileSync(process.argv[1]) },
    ({ statusCode }) => process.exit(statusCode === 200 ? 0 : 1))`;
  let reason = "";
  await until(
    () => `the node is ready: ${reason}\n${node.output}`,
    () => {
      assert.equal(node.exit, undefined, node.output);
      return sh("nsenter", ofBrowser.enter, process.execPath, "-e", probe, join(certificates, "ca.crt")).then(
        () => true,
        (error: Error) => ((reason = error.message), false),
      );
    },
    { intervalMs: 500 },
  );

  const { publicKey } = new X509Certificate(readFileSync(join(certificates, "node-1/tls.crt")));
  const pin = createHash("sha256")
    .update(publicKey.export({ type: "spki", format: "der" }))
    .digest("base64");
  const flags = `--ignore-certificate-errors-spki-list=${pin} --host-resolver-rules="MAP *.example ${NODE_ADDRESS}"`;
  const browser = join(folder, "chromium");
  writeFileSync(browser, `#!/bin/sh\nexec nsenter ${ofBrowser.enter} "${chromium}" "$@" ${flags}\n`, { mode: 0o700 });
  const tester = await Tester.launch(browser, shots);
  cleanup.defer(() => tester.close());
  await checkPages(tester);
}

async function checkPages(tester: Tester): Promise<void> {
  const { page } = tester;
  const site = { url: `https://${HOST}:${PORT}/console/` };

  await tester.check("a user logs in from another machine, and works over HTTPS", async () => {
    await tester.open(site, "");
    await tester.logIn("admin", "tea");
    await tester.sees("Healthy.");
    await tester.open(site, "topics");
    await tester.press("Create topic");
    await tester.submit("Create", { topic: "orders" });
    await tester.open(site, "topics/orders?live=true");
    await tester.press("Produce");
    await tester.dialog.getByLabel("Value content").fill("green tea");
    await page.keyboard.press("Control+Enter");
    await tester.sees("green tea", tester.rows);
    await tester.open(site, "topics/orders");
    const download = page.waitForEvent("download");
    await tester.press("Download");
    assert.match(readFileSync(await (await download).path(), "utf8"), /"payload":"green tea"/);
    await tester.open(site, "traces");
    assert.deepEqual(await page.getByRole("alert").allInnerTexts(), []);
  });

  const rejected = {
    [`http://${HOST}:${PORT}`]: /use https/,
    [`https://other.example:${PORT}`]: /moldau\.console\.hosts|Host header/,
  };
  for (const [origin, remedy] of Object.entries(rejected)) {
    const response = await page.goto(`${origin}/console/`);
    assert.match(`${response!.status()} ${await response!.text()}`, new RegExp(`^403 .*(?:${remedy.source})`, "s"));
  }
}
