// Generates cron expressions from the forms that the manuals of Quartz and Spring describe. Each dialect also gets the other's forms.
import type { SeededRandom } from "@moldau/base";

const MONTHS = ["JAN", "FEB", "MAR", "APR", "MAY", "JUN", "JUL", "AUG", "SEP", "OCT", "NOV", "DEC"];
const WEEKDAYS = ["SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT"];

export function drawExpression(random: SeededRandom, dialect: "quartz" | "spring"): string {
  const between = (min: number, max: number) => min + random.below(max - min + 1);
  const field = (min: number, max: number, names?: readonly string[]): string => {
    const item = (): string => {
      const isNamed = names !== undefined && random.chance(0.4);
      const value = () => (isNamed ? random.pick(names) : String(between(min, max)));
      const step = `/${between(1, Math.min(max - min, 15))}`;
      const range = `${value()}-${value()}`;
      return random.pick([value(), value(), range, range, range + step, value() + step, `*${step}`, step]);
    };
    const text = Array.from({ length: random.pick([1, 1, 1, 2, 3]) }, item).join();
    return random.chance(0.1) ? text.toLowerCase() : text;
  };
  const sometimes = (chance: number, draw: () => string, otherwise: string) =>
    random.chance(chance) ? draw() : otherwise;
  // In a short month, Spring moves L-28 into the month before, and omits 28W if that is a Sunday, both against its manual.
  const lastDay = dialect === "spring" ? 27 : 30;
  const specialDay = () =>
    random.pick([
      "L",
      "LW",
      `L-${between(1, lastDay)}`,
      `L-${between(1, 5)}`,
      `L-${between(1, 9)}W`,
      `${between(1, lastDay)}W`,
    ]);
  const day = () => random.pick([field(1, 31), field(1, 31), specialDay(), `${between(1, 28)},${specialDay()}`]);
  const firstWeekday = dialect === "quartz" ? 1 : 0;
  const oneWeekday = () => random.pick([String(between(firstWeekday, 7)), random.pick(WEEKDAYS)]);
  const weekday = () =>
    sometimes(
      0.7,
      () => field(firstWeekday, 7, WEEKDAYS),
      random.pick(["L", `${oneWeekday()}L`, `${oneWeekday()}#${between(1, 5)}`]),
    );

  const any = dialect === "quartz" ? "?" : random.pick(["?", "*"]);
  const [days, weekdays] = random.pick([
    [day(), any],
    [day(), any],
    [any, weekday()],
    [any, weekday()],
    ["*", any],
    [day(), weekday()],
  ]);
  // Few occurrences a day let the compared ones reach other days and months.
  const time = [59, 59, 23].map((max) => sometimes(0.15, () => field(0, max), String(between(0, max))));
  const year = dialect === "quartz" && random.chance(0.2) ? [random.pick(["*", field(2026, 2040)])] : [];
  return [...time, days, sometimes(0.3, () => field(1, 12, MONTHS), "*"), weekdays, ...year].join(" ");
}
