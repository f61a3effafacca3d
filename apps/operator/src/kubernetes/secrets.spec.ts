import type { KubeObject } from "../core/objects";
import { openSecret, type SecretApi } from "./secrets";

it("replaces a Secret's earlier owner of the same kind, and keeps its other owners", async () => {
  const metadata = { name: "orders", namespace: "shop" };
  const foreign = { kind: "Application", name: "shop", uid: "1" };
  const ownerReferences = [foreign, { kind: "User", name: "orders", uid: "2" }];
  const stored = { apiVersion: "v1", kind: "Secret", metadata: { ...metadata, ownerReferences } };
  const save = jest.fn();
  const secret = await openSecret({ get: () => Promise.resolve(stored), save } as unknown as SecretApi, metadata);
  const owner = { apiVersion: "example/v1", kind: "User", metadata: { ...metadata, uid: "3" } } as KubeObject;
  await secret.write({ password: "secret" }, { owner, template: { labels: {}, annotations: {} } });
  expect(save.mock.calls).toMatchObject([[{ metadata: { ownerReferences: [foreign, { kind: "User", uid: "3" }] } }]]);
});
