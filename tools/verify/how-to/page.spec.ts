import { missingLine, stepsOf } from "./page";

it("reads events, commands, files and blocks for each node", () => {
  const page = [
    "<!-- event: fire -->",
    "```console\n$ cat <<END\na\nEND\na\n$ false  # exit status 1\n```",
    "<!-- for each node -->\n\n```console\nnode-1$ wait 1 --node 1\n```",
  ];
  expect(stepsOf(page.join("\n\nText.\n\n"))).toMatchObject([
    { event: "fire" },
    { machine: "", line: "cat <<END\na\nEND", status: 0, shown: ["a"] },
    { status: 1, shown: [] },
    ...[1, 2, 3].map((id) => ({ machine: `node-${id}`, line: `wait 1 --node ${id}` })),
  ]);
});

it("wants whole lines in their order", () => {
  const output = "Status:   unhealthy\nother\ntook (3 ms)\n";
  expect(missingLine(["Status: unhealthy", "took (… ms)"], output)).toBeUndefined();
  expect(missingLine(["healthy"], output)).toBe("healthy");
  expect(missingLine(["other", "Status: …"], output)).toBe("Status: …");
});
