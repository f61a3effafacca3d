import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ADMIN_PORT_KEYS } from "@moldau/admin-kit";
import { createAuthority, issueCertificate } from "@moldau/tls";
import { adminPortsOf } from "./admin-port";
import { spanReader } from "./traces/read-spans";

it("shows the certificate in MOLDAU_ADMIN_CERTIFICATES or the profile, and trusts only its authority", async () => {
  const folder = mkdtempSync(join(tmpdir(), "moldau-admin-"));
  const authority = await createAuthority("cluster");
  const own = await issueCertificate(authority, { subject: "monitor" });
  const serve = async (issuer: typeof authority) => {
    const { key, certificate } = await issueCertificate(issuer, { subject: "node 1", dnsNames: ["moldau"] });
    const options = { key, cert: certificate, ca: authority.certificate, requestCert: true };
    const server = createServer(options, (_request, response) => response.end("[]")).listen(0, "127.0.0.1");
    await new Promise((resolve) => server.once("listening", resolve));
    return { address: `127.0.0.1:${(server.address() as AddressInfo).port}`, close: () => server.close() };
  };
  const servers = [await serve(authority), await serve(await createAuthority("other"))] as const;
  try {
    const ports = adminPortsOf(new Map(), { MOLDAU_ADMIN_CERTIFICATES: folder });
    const readSpans = (addresses: string[], query: object) => spanReader(ports, addresses)(query);
    await expect(readSpans([servers[0].address], {})).rejects.toThrow("moldau cert monitor");
    for (const [name, text] of [
      ["ca.crt", authority.certificate],
      ["tls.crt", own.certificate],
      ["tls.key", own.key],
    ]) {
      writeFileSync(join(folder, name!), text!);
    }
    expect(await readSpans([servers[0].address], {})).toEqual([]);
    await expect(readSpans([servers[1].address], {})).rejects.toThrow("no response from the admin port");

    const ofProfile = (...addresses: string[]) => {
      const { servers: list, ca, certificate, key } = ADMIN_PORT_KEYS;
      const profile = {
        [list]: addresses.join(),
        [ca]: authority.certificate,
        [certificate]: own.certificate,
        [key]: own.key,
      };
      return spanReader(adminPortsOf(new Map(Object.entries(profile)), {}), undefined)({});
    };
    expect(await ofProfile(servers[1].address, servers[0].address)).toEqual([]);
    await expect(ofProfile(servers[1].address)).rejects.toThrow(
      `no response from the admin port ${servers[1].address}`,
    );
  } finally {
    for (const server of servers) server.close();
    rmSync(folder, { recursive: true });
  }
});
