import { KafkaError } from "@moldau/base";
import type { MirrorNote } from "@moldau/extensions";
import type { MirrorAcl } from "@moldau/metadata";
import {
  ApiKey,
  readDescribeUserScramCredentialsResponse,
  writeDescribeUserScramCredentialsRequest,
} from "@moldau/protocol";
import { AclPermission } from "@moldau/security";
import { mirrorNotes } from "@moldau/problems";
import { callOf } from "../calls";
import type { LocalCluster } from "../local-cluster";
import type { Source } from "../source/source";
import { infoAbout } from "./notes";

const describeUsers = callOf(
  ApiKey.DescribeUserScramCredentials,
  writeDescribeUserScramCredentialsRequest,
  readDescribeUserScramCredentialsResponse,
);

/** Names the source's users who may be unable to authenticate here. No request returns a password. */
export async function missingAccounts(
  local: LocalCluster,
  source: Source,
  copied: readonly MirrorAcl[],
): Promise<MirrorNote[]> {
  // Without this request, which Kafka has since 2.7, the ACLs still name most users.
  const response = await source.client.requestAny(describeUsers, { users: null }).catch(() => undefined);
  const results = response?.results ?? [];
  const scramUsers = new Set(results.flatMap(({ user, errorCode }) => (errorCode === KafkaError.NONE ? [user] : [])));
  const named = copied.flatMap(({ principal, permissionType }) => {
    // A name with `=` is the subject of a certificate, which needs no account.
    const user = /^User:(?!\*$|ANONYMOUS$)([^=]+)$/.exec(principal)?.[1];
    return user !== undefined && permissionType === AclPermission.ALLOW && !scramUsers.has(user) ? [user] : [];
  });
  const missing = (users: Iterable<string>) =>
    [...new Set(users)].filter((user) => user !== source.user && !local.image.scramCredentials.has(user)).sort();
  return [
    ...mirrorNotes("accounts-missing", { names: missing(scramUsers) }),
    ...infoAbout(missing(named), "user", (names) => {
      return `Copied ACLs name users who have no SCRAM account here: ${names}. Unless they authenticate in another way, create each account with moldau user create.`;
    }),
  ];
}
