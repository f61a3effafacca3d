import { imageOf, storedDocuments } from "@moldau/metadata";
import { tenantOf, tenantOwning } from "./membership";

const { tenant } = storedDocuments.tenants;
const { member } = storedDocuments.tenantMembers;
const records = [
  tenant.record({ name: "shop", prefix: "shop.", limits: {} }, "shop"),
  tenant.record({ name: "bank", prefix: "fin-", limits: {} }, "bank"),
  tenant.record({ name: "old", prefix: "old.", limits: {}, isDeleted: true }, "old"),
  member.record({ tenant: "shop", admin: true }, "User:ada"),
  member.record({ tenant: "shop", admin: true, isBlocked: true }, "User:former"),
];
const image = imageOf(records, { offset: 0, epoch: 1 });

it.each([
  ["User:ada", { name: "shop", prefix: "shop.", admin: true }],
  ["User:shop.bob", { name: "shop", prefix: "shop.", admin: false }],
  ["User:fin-eve", { name: "bank", prefix: "fin-", admin: false }],
  ["User:old.app", { name: "old", prefix: "old.", admin: false, isBlocked: true }],
  ["User:former", { name: "shop", prefix: "shop.", admin: false, isBlocked: true }],
  ["User:shop", undefined],
  ["User:bank.eve", undefined],
  ["Team:shop.bob", undefined],
])("finds the tenant of %s", (principal, expected) => {
  expect(tenantOf(image, principal)).toEqual(expected);
});

it("finds the owner of a name, unless it was deleted", () => {
  const owners = ["shop.a", "fin-a", "shop_a", "old.a", ""].map((name) => tenantOwning(image, name)?.name);
  expect(owners).toEqual(["shop", "bank", undefined, undefined, undefined]);
});
