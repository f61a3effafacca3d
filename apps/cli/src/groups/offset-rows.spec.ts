import { offsetRows } from "@moldau/admin-kit";
import { parseOffsetsFile } from "./offsets-file";

const own = [
  { topic: "orders", partition: 0, offset: 7 },
  { topic: "orders", partition: 1, offset: 1234567 },
];

it.each([
  ["names of the columns", "topic,partition,offset\norders,0,7\norders,1,1234567\n"],
  ["columns in another order", "Offset,Topic,Partition\n7,orders,0\n1234567,orders,1\n"],
  ["semicolons", "Topic;Partition;Offset\r\norders;0;7\r\norders;1;1234567\r\n"],
  ["tabs", "orders\t0\t7\norders\t1\t1234567\n"],
  ["other columns", "topic,partition,remark,offset\norders,0,old,7\norders,1,,1234567\n"],
  ["empty cells and rows", "orders,0,7,,\n,,,,\norders,1,1234567,,\n,,,,\n"],
  ["fractions", "orders,0.0,7.0\norders,1.0,1234567.0\n"],
  ["a separator named for a spreadsheet", 'sep=;\n"orders";"0";"7"\n"orders";"1";"1234567"\n'],
  ["the column of the group", "GROUP,TOPIC,PARTITION,OFFSET\ng,orders,0,7\ng,orders,1,1234567\nother,orders,1,3\n"],
  ["line ends of old Macs", "orders,0,7\rorders,1,1234567\r"],
])("reads offsets with %s", (_what, text) => {
  expect(parseOffsetsFile("f", text, "g")).toEqual(own);
});

it("keeps separators and quotes within quotes, and comments apart from groups that begin with #", () => {
  const [row, ...others] = offsetRows('# saved, by "me", on Monday, at 9\n"a,""b""",orders,0,7\n#g,orders,0,8\n');
  expect(row).toMatchObject({ group: 'a,"b"', topic: "orders", partition: "0", offset: "7" });
  expect(others).toMatchObject([{ group: "#g", offset: "8" }]);
});

it.each([
  [
    "Thema;Partition;Offset\norders;0;7\n",
    "f line 1: Thema;Partition;Offset is not topic,partition,offset; if it names",
  ],
  ["orders;0;1,23E+15\n", "a spreadsheet has rounded 1,23E+15"],
  ["orders 0 7\n", "f line 1: orders 0 7 is not topic,partition,offset"],
])("names the cause if it cannot read %j", (text, message) => {
  expect(() => parseOffsetsFile("f", text, "g")).toThrow(message);
});
