import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { Tester } from "./browser";
import type { Cluster } from "./programs";

const [WIDTH, HEIGHT] = [1360, 680];
const FRAMES = 6;
/** The charts gain a sample in this time. */
const APART_MS = 10_000;
const FRAME_SECONDS = 1.5;

/** A minute of the first page as an animated SVG, which needs no video encoder and plays in a README. */
export async function record(tester: Tester, cluster: Cluster): Promise<void> {
  const { page } = tester;
  await page.setViewportSize({ width: WIDTH, height: HEIGHT });
  await tester.open(cluster, "");
  const devTools = await page.context().newCDPSession(page);
  const frames: string[] = [];
  for (let i = 0; i < FRAMES; i++) {
    await delay(APART_MS);
    const { data } = await devTools.send("Page.captureScreenshot", { format: "webp", quality: 70 });
    const shown = `<animate attributeName="opacity" values="0;1" keyTimes="0;${(i / FRAMES).toFixed(3)}" calcMode="discrete" dur="${FRAMES * FRAME_SECONDS}s" repeatCount="indefinite"/>`;
    frames.push(
      `<image width="${WIDTH}" height="${HEIGHT}" href="data:image/webp;base64,${data}">${i === 0 ? "" : shown}</image>`,
    );
    console.log(`frame ${i + 1} of ${FRAMES}`);
  }
  const file = join(__dirname, "overview.svg");
  writeFileSync(
    file,
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${HEIGHT}">\n${frames.join("\n")}\n</svg>\n`,
  );
  console.log(`wrote ${file}`);
}

/** The open Pipeline page, for the README. */
export async function recordPipeline({ page }: Tester): Promise<void> {
  const size = page.viewportSize()!;
  await page.setViewportSize({ width: 1760, height: 600 });
  // Rates need two samples to settle.
  await delay(2 * APART_MS);
  await page.screenshot({ path: join(__dirname, "pipeline.png") });
  await page.setViewportSize(size);
}
