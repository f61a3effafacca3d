// What a listener with logins answers before and during them.
import { ApiKey } from "@moldau/protocol";
import { writePlain } from "@moldau/sasl";
import { scenario } from "../scenarios/scenario";
import type { Stage } from "../stage";
import { administrator, passwordOf, userWith } from "./rights";

const client = { clientSoftwareName: "differential", clientSoftwareVersion: "1.0" };
const soon = { waitMs: 2_000 };
const { user, password } = administrator;

/** Runs the steps on a new connection that has not logged in. */
async function fresh(stage: Stage, steps: (connection: Stage) => Promise<unknown>): Promise<void> {
  const connection = stage.as({});
  await steps(connection);
  connection.close();
}

const handshake = (stage: Stage, label: string, mechanism = "PLAIN", version = 1) =>
  stage.ask(ApiKey.SaslHandshake, version, label, { mechanism }, soon);
const authenticate = (stage: Stage, label: string, authBytes: Uint8Array, version = 2) =>
  stage.ask(ApiKey.SaslAuthenticate, version, label, { authBytes }, soon);
const plain = (name: string, secret: string, authorizationId = "") =>
  writePlain({ authorizationId, user: name, password: secret });

async function logins(stage: Stage): Promise<void> {
  for (let version = 0; version <= 4; version++) {
    await fresh(stage, (each) => each.ask(ApiKey.ApiVersions, version, "before the login", version < 3 ? {} : client));
  }
  await fresh(stage, async (each) => {
    await each.ask(ApiKey.ApiVersions, 3, "first", client, soon);
    await each.ask(ApiKey.ApiVersions, 3, "second", client, soon);
  });
  await fresh(stage, async (each) => {
    await each.bytes("ApiVersions of the future", Uint8Array.from([0, 18, 0, 99, 0, 0, 0, 9, 0, 1, 97, 0]), soon);
    await each.ask(ApiKey.ApiVersions, 3, "after one of the future", client, soon);
  });
  await fresh(stage, (each) => each.ask(ApiKey.Metadata, 12, "without a login", { topics: [] }, soon));
  await fresh(stage, (each) => authenticate(each, "without a handshake", plain(user, password)));
  for (const version of [0, 1]) {
    for (const mechanism of ["GSSAPI", "", "plain", "OAUTHBEARER", "SCRAM-SHA-1"]) {
      await fresh(stage, async (each) => {
        await handshake(each, `mechanism "${mechanism}"`, mechanism, version);
        await handshake(each, `after mechanism "${mechanism}"`, "PLAIN", version);
      });
    }
    await fresh(stage, async (each) => {
      await handshake(each, "good", "PLAIN", version);
      await each.ask(ApiKey.Metadata, 12, `between handshake v${version} and login`, { topics: [] }, soon);
    });
    await fresh(stage, async (each) => {
      await handshake(each, "first", "PLAIN", version);
      await handshake(each, "second", "PLAIN", version);
    });
  }
  await fresh(stage, async (each) => {
    await handshake(each, "with raw tokens", "PLAIN", 0);
    await each.bytes("raw token", plain(user, password), soon);
    await each.ask(ApiKey.DescribeCluster, 0, "after a raw token", {});
  });
  await fresh(stage, async (each) => {
    await handshake(each, "with a wrong raw token", "PLAIN", 0);
    await each.bytes("wrong raw token", plain(user, "wrong"), soon);
  });
  const other = userWith([]);
  const attempts: Readonly<Record<string, Uint8Array>> = {
    good: plain(user, password),
    "wrong password": plain(user, "wrong"),
    "unknown user": plain("nobody", password),
    "name in capitals": plain(user.toUpperCase(), password),
    "as itself": plain(user, password, user),
    "as another user": plain(other, passwordOf(other), user),
    "no password": new TextEncoder().encode(`\0${user}\0`),
    "no name": new TextEncoder().encode(`\0\0${password}`),
    "one part": new TextEncoder().encode(user),
    "four parts": new TextEncoder().encode(`\0${user}\0${password}\0more`),
    "no bytes": new Uint8Array(0),
    "no UTF-8": Uint8Array.of(0, 0xff, 0xfe, 0, 0xff),
  };
  for (const [label, message] of Object.entries(attempts)) {
    for (let version = 0; version <= 2; version++) {
      await fresh(stage, async (each) => {
        await handshake(each, label);
        await authenticate(each, label, message, version);
        await each.ask(ApiKey.DescribeCluster, 0, `after ${label}`, {}, soon);
      });
    }
  }
  for (const text of [
    "n,,n=ann",
    "n,,n=ann,r=",
    "y,,n=ann,r=abc",
    "p=tls-unique,,n=ann,r=abc",
    "n,a=root,n=ann,r=abc",
    "x",
  ]) {
    await fresh(stage, async (each) => {
      await handshake(each, `SCRAM, "${text}"`, "SCRAM-SHA-256");
      await authenticate(each, `SCRAM, "${text}"`, new TextEncoder().encode(text));
    });
  }
  await fresh(stage, async (each) => {
    await handshake(each, "once");
    await authenticate(each, "once", plain(user, password));
    await handshake(each, "again");
    await authenticate(each, "again", plain(user, password));
    await each.ask(ApiKey.DescribeCluster, 0, "after a second login", {}, soon);
    await handshake(each, "as another user");
    await authenticate(each, "as another user after the login", plain(other, passwordOf(other)));
  });
  await fresh(stage, async (each) => {
    await handshake(each, "before another mechanism");
    await authenticate(each, "before another mechanism", plain(user, password));
    await handshake(each, "another mechanism after the login", "SCRAM-SHA-256");
  });
  await fresh(stage, async (each) => {
    await handshake(each, "before a login without a handshake");
    await authenticate(each, "before a login without a handshake", plain(user, password));
    await authenticate(each, "without another handshake", plain(user, password));
  });
}

export const loginScenario = scenario("logins", logins);
/** With `connections.max.reauth.ms`, clients may log in again on their connection. */
export const reauthenticationScenario = scenario("re-authentication", logins);
