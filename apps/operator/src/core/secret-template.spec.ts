import { withTemplate } from "./secret-template";

it("removes what an earlier template has set, and keeps the keys of others", () => {
  const others = { labels: { backup: "daily" }, annotations: { team: "other" } };
  const first = withTemplate(others, { labels: { team: "shop" }, annotations: { reflect: "true" } });
  expect(first).toMatchObject({ labels: { backup: "daily", team: "shop" }, annotations: { reflect: "true" } });
  expect(withTemplate(first, {})).toEqual(others);
});
