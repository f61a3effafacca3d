import { servicesOf } from "./tenant-services";

it("gives a tenant only its own services", () => {
  const tenantUrls = ["shop:sql=https://a:1", "shop2:sql=https://b:1", "shop:connect=https://c:1/base?x=y"];
  expect(servicesOf({ tenantUrls }, "shop")).toEqual({ sql: "https://a:1", connect: "https://c:1/base?x=y" });
  expect(servicesOf({ tenantUrls }, "sho")).toEqual({});
});
