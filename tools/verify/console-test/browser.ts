import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { type Browser, chromium, type Locator, type Page } from "playwright-core";

const WIDE = { width: 1440, height: 900 };
const NARROW = { width: 390, height: 844 };
/** The numbers and times below a page's title that take more than one line. */
const BROKEN_FIGURES = `[...document.querySelectorAll(".facts dd")].flatMap(({ firstChild: text }) =>
  [...(text?.data ?? "").matchAll(/\\d[\\d.,:]*/g)].flatMap(({ 0: figure, index }) => {
    const range = new Range();
    range.setStart(text, index);
    range.setEnd(text, index + figure.length);
    return range.getClientRects().length > 1 ? [figure] : [];
  }),
)`;

/** What a phone does not show of the tables: hidden cells, columns beyond the edge, cells that are cut off despite room, and words that take two lines. */
const TABLE_FAULTS = `[
  ...[...document.querySelectorAll("main .scroll:has(> table.rows)")].flatMap((box) =>
    box.scrollWidth > box.clientWidth + 1 ? ["a table is too wide"] : []),
  ...[...document.querySelectorAll("main table.rows td:not(:empty)")].flatMap((cell) => {
    if (!cell.checkVisibility()) return cell.closest("table").checkVisibility() ? ["hides " + cell.textContent] : [];
    if (cell.scrollWidth > cell.clientWidth + 1 && cell.clientWidth < cell.parentElement.clientWidth / 2)
      return ["cuts off " + cell.textContent];
    const texts = document.createTreeWalker(cell, NodeFilter.SHOW_TEXT);
    const broken = [];
    for (let text; (text = texts.nextNode()); )
      for (const { 0: word, index } of text.data.matchAll(/(?<=^|\\s)[a-z]{2,20}(?=\\s|$)/gi)) {
        const range = new Range();
        range.setStart(text, index);
        range.setEnd(text, index + word.length);
        if (new Set([...range.getClientRects()].map(({ top }) => top)).size > 1) broken.push("breaks " + word);
      }
    return broken;
  }),
]`;

export function findChromium(): string | undefined {
  const folders = (process.env.PATH ?? "").split(delimiter);
  return folders
    .flatMap((folder) => ["chromium", "chromium-browser"].map((name) => join(folder, name)))
    .find((path) => existsSync(path));
}

/** One tab. */
export class Tester {
  private origin = "";
  private readonly faults: string[] = [];

  static async launch(executablePath: string, shots: string | undefined): Promise<Tester> {
    // No name resolves: the console must work without the internet.
    const args = [
      "--disable-gpu",
      "--disable-quic",
      "--no-proxy-server",
      "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
    ];
    const browser = await chromium.launch({ executablePath, args, handleSIGINT: false });
    const context = await browser.newContext({ viewport: WIDE, timezoneId: "UTC" });
    return new Tester(browser, await context.newPage(), shots);
  }

  private constructor(
    readonly browser: Browser,
    readonly page: Page,
    private readonly shots: string | undefined,
  ) {
    page.setDefaultTimeout(60_000);
    page.on("pageerror", (error) => this.faults.push(String(error)));
    page.on("request", (request) => {
      const url = request.url();
      if (!url.startsWith(this.origin) && !url.startsWith("data:")) this.faults.push(`request for ${url}`);
    });
    page.on("console", (message) => {
      // The browser also logs each refusal by the server, which checks provoke.
      if (message.type() === "error" && !message.text().startsWith("Failed to load resource"))
        this.faults.push(message.text());
    });
  }

  /** One step of a test. `run` may return a remark for its line. */
  async check(name: string, run: () => Promise<string | void>): Promise<void> {
    try {
      const remark = await run();
      assert.deepEqual(this.faults.splice(0), []);
      assert.equal(await this.page.locator("main b, main img[src=x]").count(), 0, "a text has become markup");
      console.log(`ok     ${remark ? `${name.padEnd(24)} ${remark}` : name}`);
    } catch (error) {
      const shown = (await this.page.locator("body").innerText()).replace(/\s+/g, " ").slice(0, 600);
      throw new Error([name, ...this.faults.splice(0), `The page shows: ${shown}`].join("\n"), { cause: error });
    }
  }

  /** Runs a step that must cause one error in the page. */
  async expectsError(pattern: RegExp, run: () => Promise<void>): Promise<void> {
    await Promise.all([this.page.waitForEvent("pageerror"), run()]);
    assert.match(this.faults.pop()!, pattern);
  }

  /** A second tab of the same browser profile. */
  async anotherTab(): Promise<Tester> {
    return new Tester(this.browser, await this.page.context().newPage(), this.shots);
  }

  /** Fills the login form, and waits until it is accepted. */
  async logIn(user: string, password: string): Promise<void> {
    await this.fill({ user, password });
    await this.press("Log in");
    await this.page.getByRole("button", { name: "Log out" }).waitFor();
  }

  /** Loads a page anew. Resolves with the ms from the start of the navigation until all its parts have their data. */
  async open({ url }: { url: string }, path: string): Promise<number> {
    await this.leave();
    this.origin = new URL(url).origin;
    await this.page.goto(`${url}#/${path}`, { waitUntil: "commit" });
    return this.settled();
  }

  async leave(): Promise<void> {
    await this.page.goto("about:blank");
  }

  settled(): Promise<number> {
    return this.page.evaluate<number>(`new Promise((resolve, reject) => {
      const isDone = () => document.querySelector("main") && !document.querySelector("[aria-busy=true]");
      const look = () => (isDone() ? resolve(performance.now()) : setTimeout(look, 10));
      setTimeout(() => reject(new Error("the page is still loading")), 300000);
      setTimeout(look);
    })`);
  }

  async sees(text: string | RegExp, within: Page | Locator = this.page): Promise<void> {
    await within.getByText(text).first().waitFor();
  }

  /** Waits for these figures below the page's title. */
  async seesFacts(facts: Record<string, string | RegExp>): Promise<void> {
    for (const [name, value] of Object.entries(facts))
      await this.page.locator(`.facts dt:text-is("${name}") + dd`).getByText(value, { exact: true }).waitFor();
  }

  press(name: string, within: Page | Locator = this.page): Promise<void> {
    return within.getByRole("button", { name, exact: true }).click();
  }

  get dialog(): Locator {
    return this.page.getByRole("dialog");
  }

  get rows(): Locator {
    return this.page.locator("main tbody tr");
  }

  async fill(fields: Record<string, string>): Promise<void> {
    for (const [name, value] of Object.entries(fields)) await this.page.locator(`input[name=${name}]`).fill(value);
  }

  /** Fills the open dialog and waits until its change is accepted. */
  async submit(action: string, fields: Record<string, string> = {}): Promise<void> {
    await this.fill(fields);
    await this.press(action, this.dialog);
    await this.dialog.waitFor({ state: "detached" });
  }

  /** Checks that the page fits a phone, and takes its screenshots if they are wanted. */
  async look(name: string): Promise<void> {
    const { page, shots } = this;
    const shoot = async (variant: string) => {
      if (shots === undefined) return;
      await page.emulateMedia({ colorScheme: variant === "dark" ? "dark" : "light" });
      await page.locator(`[data-theme=${variant === "dark" ? "dark" : "light"}]`).waitFor();
      await page.screenshot({
        path: join(shots, `${name.replaceAll(" ", "-")}-${variant}.png`),
        caret: "initial",
        fullPage: name === "overview",
      });
    };
    await shoot("light");
    await shoot("dark");
    await page.setViewportSize(NARROW);
    await shoot("narrow");
    const width = await page.evaluate<number>("document.documentElement.scrollWidth");
    const broken = await page.evaluate<string[]>(BROKEN_FIGURES);
    const tableFaults = await page.evaluate<string[]>(TABLE_FAULTS);
    await page.setViewportSize(WIDE);
    assert.deepEqual(tableFaults, [], `on a phone, a table of ${name} ${tableFaults.join(", ")}`);
    assert(width <= NARROW.width, `${name} is ${width} px wide on a phone`);
    assert.deepEqual(broken, [], `on a phone, ${name} breaks ${broken.join(" and ")} between digits`);
  }

  close(): Promise<void> {
    return this.browser.close();
  }
}
