// Tests the composer's formatting, and pasting what the browser itself has copied from another page.

import { assert_accessible } from "./support/axe.mjs";
import { join_as } from "./support/browser.mjs";
import { composer, stage } from "./support/stack.mjs";
import { expect, test } from "./support/test.mjs";

let on, page, source;

test.beforeAll(async ({ browser }) => {
  on = await stage(browser);
  page = await join_as(on.browser, on.url, "ann");
  source = await page.context().newPage();
});

test.afterAll(async () => {
  await page?.context().close();
  await on?.close();
});

async function paste(html, { key = "Control+v", typed = "" } = {}) {
  await source.setContent(html);
  await source.keyboard.press("Control+a");
  await source.keyboard.press("Control+c");
  await composer(page).fill(typed);
  await page.keyboard.press(key);
}

const draft = async () => (await composer(page).inputValue()).trim();

const LINK = '<p>Read <a href="https://wiki.example.org/a_(b)">the <b>report</b></a> on snake_case</p>';

test("links, lists and tables become Markdown", async () => {
  await paste(LINK);
  await expect.poll(draft).toBe("Read [the **report**](https://wiki.example.org/a_%28b%29) on snake_case");
  await paste("<ol start=3><li>stop<ul><li><code>db1</code></ul><li><p>start</p></ol>");
  await expect.poll(draft).toBe("3. stop\n   - `db1`\n4. start");
  const rows = "<tr><th>Name<th>Seats<th>Due<tr><td rowspan=2>A|B<td>1<td>May<tr><td><td>June";
  await paste(`<table>${rows}</table>`, { typed: "see" });
  await expect.poll(draft).toBe("see\n| Name | Seats | Due |\n|---|---|---|\n| A\\|B | 1 | May |\n|  |  | June |");
  await paste(`${LINK}<pre><div>cd /x</div><div>  rm y</div></pre>`);
  await expect.poll(draft).toMatch(/```\ncd \/x\n  rm y\n```$/);
  await paste(`${LINK}<div style="white-space:pre">a:\n  b: 1</div>`);
  await expect.poll(draft).toMatch(/\na:\n  b: 1$/);
  await paste('<p>a <a href="javascript:x()">trap</a> and <b>bold</b></p>');
  await expect.poll(draft).toBe("a trap and bold");
});

test("a key, a button and a code block keep the text plain", async () => {
  const plain = "Read the report on snake_case";
  await paste(LINK, { key: "Control+Shift+v" });
  await expect.poll(draft).toBe(plain);
  await paste(LINK, { typed: "```\n" });
  await expect.poll(draft).toBe(`\`\`\`\n${plain}`);
  await paste(LINK);
  await page.getByRole("button", { name: "Paste as plain text" }).click();
  await expect(composer(page)).toHaveValue(plain);
});

test("Enter breaks the line inside a code fence, and a pasted log becomes a code block on request", async () => {
  await composer(page).fill("");
  await page.keyboard.type("```sql\nselect 1;\n```\n");
  await page.locator("article[data-status=sent] pre", { hasText: "select 1;" }).waitFor();
  await expect(page.locator("article")).toHaveCount(1);

  await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  const box = composer(page);
  const paste_text = async (text) => {
    await page.evaluate((text) => navigator.clipboard.writeText(text), text);
    await box.press("Control+V");
  };
  const offer = page.getByRole("button", { name: "Make it a code block" });
  await paste_text("See you at noon.\nBring the *keys*!");
  await expect(offer).toHaveCount(0);
  const log = "2026-01-31 10:15:02 ERROR *pool* is_full\n2026-01-31 10:15:03 retry_after=5 *pool*";
  await box.fill("look: ");
  await paste_text(`${log}\n`);
  await offer.click();
  await expect(box).toHaveValue(`look: \n\`\`\`\n${log}\n\`\`\`\n`);
  await expect(offer).toHaveCount(0);
  await page.keyboard.press("Enter");
  await expect.poll(async () => (await page.locator("article pre").last().innerText()).trim()).toBe(log);
});

test("keys and buttons format the text, and the preview shows it", async () => {
  await composer(page).fill("");
  for (const name of ["Formatting", "Bulleted list", "Preview"]) await page.getByRole("button", { name }).click();
  for (const key of ["Control+b", "a", "Control+b", "Shift+Enter", "b"]) await page.keyboard.press(key);
  await expect(composer(page)).toHaveValue("- **a**\n- b");
  await page.getByRole("group", { name: "Preview" }).locator("li strong").waitFor();
  await assert_accessible(page, "formats and preview");
});
