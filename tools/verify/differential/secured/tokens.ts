// Delegation tokens: who may create, see, renew and end them, and logins with them.
import { ApiKey } from "@moldau/protocol";
import type { ScramMechanism } from "@moldau/sasl";
import { loginWith } from "../login";
import { extremeLongs, scenario } from "../scenarios/scenario";
import type { Answer, Stage } from "../stage";
import { administrator, grant, type Right, settled, stageWith, userWith } from "./rights";

const day = 86_400_000;
const named = (principalName: string, principalType = "User") => ({ principalType, principalName });
/** Lifetimes in minutes, since the clusters are not asked in the same millisecond. */
const minutes = (from: number, to: number) => Math.round((to - from) / 60_000);

const creates: readonly Right[] = [`CreateTokens User User:${administrator.user}`];
const describes: readonly Right[] = [`DescribeTokens User User:${administrator.user}`];

async function create(stage: Stage, label: string, body: object, version = 3): Promise<Answer> {
  const answer = await stage.ask(ApiKey.CreateDelegationToken, version, label, {
    ownerPrincipalType: null,
    ownerPrincipalName: null,
    renewers: [],
    maxLifetimeMs: -1,
    ...body,
  });
  if (answer?.errorCode === 0) {
    const { issueTimestampMs: issued, expiryTimestampMs, maxTimestampMs } = answer;
    stage.note("CreateDelegationToken", `${label}: minutes until it expires`, {
      expires: minutes(issued, expiryTimestampMs),
      atMost: minutes(issued, maxTimestampMs),
    });
  }
  return answer;
}

const withToken = (token: Answer, mechanism: ScramMechanism = "SCRAM-SHA-256") => ({
  mechanism,
  username: token.tokenId as string,
  password: Buffer.from(token.hmac).toString("base64"),
  byDelegationToken: true,
});

export const tokenScenario = scenario("delegation tokens", async (stage) => {
  const renews: readonly Right[] = ["Describe Topic d-renewer"];
  await grant(stage, [[], creates, describes, renews]);
  const [stranger, creator, viewer, renewer] = [[], creates, describes, renews].map((rights) =>
    stageWith(stage, rights),
  ) as [Stage, Stage, Stage, Stage];
  const renewerName = userWith(renews);
  for (let version = 1; version <= 3; version++) await create(stage, "for oneself", {}, version);
  await create(stage, "for an hour", { maxLifetimeMs: 3_600_000 });
  await create(stage, "longer than allowed", { maxLifetimeMs: 30 * day });
  await create(stage, "no lifetime", { maxLifetimeMs: 0 });
  await create(stage, "renewer of another type", { renewers: [named("ops", "Group")] });
  await create(stage, "by a user without rights", {});
  await create(stranger, "for oneself, without rights", {});
  const root = { ownerPrincipalType: "User", ownerPrincipalName: administrator.user };
  await create(stranger, "for another user, without the right", root);
  await create(creator, "for another user, with the right", root);
  const token = await create(stage, "with a renewer", { renewers: [named(renewerName)], maxLifetimeMs: 2 * day });

  await settled(stage);

  const renew = async (as: Stage, label: string, hmac: Uint8Array, renewPeriodMs: number | bigint) => {
    const asked = Date.now();
    for (let version = 1; version <= 2; version++) {
      const answer = await as.ask(ApiKey.RenewDelegationToken, version, label, { hmac, renewPeriodMs });
      if (answer?.errorCode === 0)
        stage.note(
          "RenewDelegationToken",
          `${label}: hours`,
          Math.round(minutes(asked, answer.expiryTimestampMs) / 60),
        );
    }
  };
  await renew(stage, "by its owner", token.hmac, 3_600_000 * 3);
  await renew(renewer, "by its renewer", token.hmac, -1);
  await renew(stranger, "by a stranger", token.hmac, -1);
  await renew(stage, "beyond its lifetime", token.hmac, 30 * day);
  await renew(stage, "unknown token", Uint8Array.of(1, 2, 3), -1);
  await renew(stage, "empty token", Uint8Array.of(), -1);

  await settled(stage);
  const describe = (as: Stage, label: string, owners: object[] | null) =>
    as.each(ApiKey.DescribeDelegationToken, label, { owners });
  await describe(stage, "all", null);
  await describe(stage, "of nobody", []);
  await describe(stage, "of one owner", [named(administrator.user)]);
  await describe(stage, "of an unknown owner", [named("nobody")]);
  await describe(stranger, "all, without rights", null);
  await describe(viewer, "all, with the right for one owner", null);
  await describe(renewer, "all, as a renewer", null);

  await stage.login("with a token", withToken(token));
  await stage.login("with a token, SHA-512", withToken(token, "SCRAM-SHA-512"));
  await stage.login("with a token, without saying so", { ...withToken(token), byDelegationToken: false });
  await stage.login("with a token and a wrong password", { ...withToken(token), password: "wrong" });
  const byToken = stage.as(loginWith(withToken(token)));
  await byToken.ask(ApiKey.DescribeCluster, 0, "with a token", { includeClusterAuthorizedOperations: true });
  await create(byToken, "by a token", {});
  await renew(byToken, "by a token", token.hmac, -1);
  await describe(byToken, "by a token", null);

  const expire = async (as: Stage, label: string, hmac: Uint8Array, expiryTimePeriodMs: number | bigint, from = 2) => {
    for (let version = from; version <= 2; version++)
      await as.ask(ApiKey.ExpireDelegationToken, version, label, { hmac, expiryTimePeriodMs });
  };
  await settled(stage);
  await expire(byToken, "by a token", token.hmac, 3_600_000);
  await expire(stranger, "by a stranger", token.hmac, -1);
  await expire(stage, "unknown token", Uint8Array.of(1, 2, 3), -1, 1);
  await expire(stage, "in an hour", token.hmac, 3_600_000, 1);
  await expire(stage, "at once", token.hmac, -1);
  await settled(stage);
  await expire(stage, "again", token.hmac, -1);
  await stage.login("with an expired token", withToken(token));
  await byToken.ask(ApiKey.DescribeCluster, 0, "connected before its token expired", {});
  for (const long of extremeLongs) {
    const extreme = await create(stage, `for ${long} ms`, { maxLifetimeMs: long });
    await settled(stage);
    await renew(stage, `for ${long} ms`, extreme.hmac, long);
    await expire(stage, `in ${long} ms`, extreme.hmac, long);
  }
  await create(stage, "for an owner of another type", { ownerPrincipalType: "Group", ownerPrincipalName: "ops" });
  for (const each of [stranger, creator, viewer, renewer, byToken]) each.close();
});
