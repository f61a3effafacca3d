import { once } from "node:events";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { type Access, ConfigError, type Properties } from "@moldau/connect";
import { createAuthority, issueCertificate } from "@moldau/tls";
import { ConnectorHttp } from "./connector-http";
import { tlsOf } from "./tls";

const access: Access = { path: (path) => Promise.reject(new ConfigError(`${path} is not allowed`)), address() {} };

it("trusts the given CA, and checks the server's name unless that is turned off", async () => {
  const authority = await createAuthority("test");
  const { key, certificate } = await issueCertificate(authority, { subject: "CN=other", dnsNames: ["other"] });
  const server = createServer({ key, cert: certificate }, (_request, response) => response.end());
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = new URL(`https://127.0.0.1:${(server.address() as AddressInfo).port}`);
  async function get(properties: Properties): Promise<number> {
    const tls = await tlsOf({ properties, access }, "x.");
    const client = new ConnectorHttp({ access, tls, signal: new AbortController().signal, timeoutMs: 20_000 });
    return (await client.request({ method: "GET", url }).finally(() => client.close())).status;
  }
  try {
    const trusting = { "x.ssl.truststore.certificates": authority.certificate };
    await expect(get({})).rejects.toThrow(/certificate/);
    await expect(get(trusting)).rejects.toThrow(/altnames/);
    expect(await get({ ...trusting, "x.ssl.endpoint.identification.algorithm": "" })).toBe(200);
  } finally {
    server.close();
  }
});

it("reads a store only from an allowed place", async () => {
  const properties = { "ssl.keystore.location": "node.p12" };
  await expect(tlsOf({ properties, access }, "")).rejects.toThrow("node.p12 is not allowed");
});
