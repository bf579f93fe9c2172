// Draws the web app's icons as PNG from their SVG: node icons/draw.mjs (in web/, after `npm ci`; it needs chromium).
//
// The PNG files are committed, because each version of Chromium draws them a little differently, and building the web
// app must not need a browser.

import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { chromium } from "playwright-core";

const here = (path) => join(import.meta.dirname, path);
const icon = readFileSync(here("../public/favicon.svg"), "utf8");
const maskable = readFileSync(here("maskable.svg"), "utf8");

/**
 * Each entry describes one PNG file: its SVG source, its width in pixels, and its name. Maskable icons fill the whole
 * square, because each phone crops them to the shape of its icons.
 */
const pictures = [
  [icon, 192, "icon-192"],
  [icon, 512, "icon-512"],
  [maskable, 192, "maskable-192"],
  [maskable, 512, "maskable-512"],
  [maskable, 180, "apple-touch-icon"],
];

mkdirSync(here("../public/icons"), { recursive: true });
const browser = await chromium.launch({ executablePath: "/usr/bin/chromium", args: ["--no-sandbox"] });
for (const [svg, pixels, name] of pictures) {
  const page = await browser.newPage({ viewport: { width: pixels, height: pixels } });
  await page.setContent(`<style>body{margin:0}svg{display:block;width:100vw;height:100vh}</style>${svg}`);
  await page.screenshot({ path: here(`../public/icons/${name}.png`), omitBackground: true });
  await page.close();
}
await browser.close();
