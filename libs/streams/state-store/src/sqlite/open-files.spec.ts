import { OpenFiles } from "./open-files";

it("closes the oldest files after its limit was lowered", () => {
  const files = new OpenFiles();
  const closed: number[] = [];
  const open = (id: number) => {
    const file = {
      release() {
        closed.push(id);
        files.remove(file);
      },
    };
    files.add(file);
  };
  [1, 2, 3].forEach(open);
  files.countMax = 2;
  open(4);
  expect(closed).toEqual([1, 2]);
});
