// The source is a stub, because only Apache Kafka stores an ACL that this cluster rejects.
import { KafkaError } from "@moldau/base";
import { remedied } from "@moldau/e2e-support";
import { emptyImage } from "@moldau/metadata";
import { DEFAULT_OPTIONS } from "@moldau/mirror";
import { AclOperation, AclPatternType, AclPermission, AclResourceType } from "@moldau/security";
import type { LocalCluster } from "../local-cluster";
import type { Source } from "../source/source";
import { readSourceAcls } from "./source-acls";

test("names the ACLs that this cluster cannot store", async () => {
  const acl = {
    principal: "User:*",
    host: "10.0.0.0/99",
    operation: AclOperation.READ,
    permissionType: AclPermission.ALLOW,
  };
  const resource = { resourceType: AclResourceType.TOPIC, resourceName: "orders", patternType: AclPatternType.LITERAL };
  const response = { errorCode: KafkaError.NONE, resources: [{ ...resource, acls: [acl] }] };
  const source = { client: { requestAny: () => Promise.resolve(response) } } as unknown as Source;
  const local = { image: emptyImage(), context: { access: { isOn: true }, config: { boolean: () => false } } };
  const read = () =>
    readSourceAcls(local as unknown as LocalCluster, source, {
      name: "old",
      options: DEFAULT_OPTIONS,
      topics: ["orders"],
    });
  const notes = async () => (await read()).notes;
  await remedied("acls-unsupported", notes, () => (acl.host = "10.0.0.0/8"));
  expect((await read()).wanted).toEqual([{ ...resource, ...acl }]);
});
