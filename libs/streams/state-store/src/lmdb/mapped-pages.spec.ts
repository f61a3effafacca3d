import { MappedPages } from "./mapped-pages";

it("closes the oldest files after its limit was lowered", () => {
  const pages = new MappedPages(() => 0);
  const closed: number[] = [];
  const open = (id: number) => {
    const mapping = {
      unmap() {
        closed.push(id);
        pages.remove(mapping);
      },
    };
    pages.add(mapping);
  };
  [1, 2, 3].forEach(open);
  pages.mappingsMax = 2;
  open(4);
  expect(closed).toEqual([1, 2]);
});
