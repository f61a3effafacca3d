// Draws the single-process table of the performance page, so that each figure is written down only once.
import { readPage } from "./markdown-files";

const [WIDTH, TOP, ROW_HEIGHT] = [860, 58, 24];
const TICKS = [0.125, 0.25, 0.5, 1, 2, 4, 8];
const xOf = (factor: number): number => Math.round(620 + 52 * Math.log2(factor));

export function performancePlot(): string {
  const table = /### Single process\n(.*?)\n#/s.exec(readPage("docs/reference/performance.md"))![1]!;
  const rows = [...table.matchAll(/^\| (.*?) \|.*?\| ([\d.]+) \(([\d.]+) to ([\d.]+)\)/gm)].map(
    ([, name, ...ratios], i) => {
      const isRate = /MB\/s|per second/.test(name!);
      const [median, from, to] = ratios.map((ratio) => (isRate ? Number(ratio) : 1 / Number(ratio))) as [
        number,
        number,
        number,
      ];
      const color = (from - 1) * (to - 1) <= 0 ? "#8c959f" : median > 1 ? "#1a7f37" : "#cf222e";
      const y = TOP + (i + 0.5) * ROW_HEIGHT;
      return (
        `<text x="12" y="${y + 4}">${name}</text><path d="M${xOf(from)} ${y}H${xOf(to)}" stroke="${color}" stroke-width="2"/>` +
        `<circle cx="${xOf(median)}" cy="${y}" r="5" fill="${color}"/>`
      );
    },
  );
  const bottom = TOP + rows.length * ROW_HEIGHT;
  const axis = TICKS.map(
    (tick) =>
      `<path d="M${xOf(tick)} ${TOP}V${bottom}" stroke="${tick === 1 ? "#24292f" : "#e1e4e8"}"/>` +
      `<text x="${xOf(tick)}" y="${bottom + 18}" text-anchor="middle">${tick < 1 ? `1/${1 / tick}` : tick}×</text>`,
  );
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${bottom + 30}" font-family="sans-serif" font-size="13" fill="#24292f">`,
    '<rect width="100%" height="100%" fill="#fff"/>',
    '<text x="12" y="24" font-size="15" font-weight="bold">One Moldau process compared with Apache Kafka</text>',
    '<text x="12" y="44">Median and range of paired runs. To the right of 1×, Moldau is better. A gray range shows no clear winner.</text>',
    ...axis,
    ...rows,
    "</svg>\n",
  ].join("\n");
}
