// Fails if the page's initial bundle is too large. Usage: `node budget.mjs [FOLDER]`. FOLDER holds the output of
// `npm run build`.
//
// The initial bundle consists of index.html's scripts, styles and preloads, and of every module that these scripts
// import statically. Dynamic imports do not count.

import { readFileSync } from "node:fs";
import { posix } from "node:path";
import { brotliCompressSync } from "node:zlib";

const KIB = 1024;
/** The maximum size of the initial bundle, in bytes after Brotli compression, as the browser receives it. */
const BUDGET = { js: 48 * KIB, css: 10 * KIB };

const folder = process.argv[2] ?? new URL("dist", import.meta.url).pathname;
const read = (path) => readFileSync(posix.join(folder, path));

const page = read("index.html").toString();
const wanted = [...page.matchAll(/<(script|link)\b[^>]*>/g)].flatMap(([tag, kind]) => {
  const attribute = (name) => tag.match(new RegExp(`\\b${name}="([^"]*)"`))?.[1];
  const rel = attribute("rel") ?? "";
  if (kind === "script") return attribute("src") ?? [];
  return /^(stylesheet|modulepreload|preload)$/.test(rel) ? (attribute("href") ?? []) : [];
});

const files = new Map();
for (let path = wanted.shift(); path !== undefined; path = wanted.shift()) {
  path = posix.normalize(path);
  if (files.has(path)) continue;
  const bytes = read(path);
  files.set(path, brotliCompressSync(bytes).length);
  if (!path.endsWith(".js")) continue;
  // Finds static imports: matches `import"./x.js"`, `import{a as b}from"./x.js"` and `export{a}from"./x.js"`, but not
  // `import("./x.js")`.
  const imports = bytes.toString().matchAll(/\b(?:import|from)\s*["'](\.{0,2}\/[^"']+)["']/g);
  for (const [, to] of imports) wanted.push(to.startsWith("/") ? to : posix.join(posix.dirname(path), to));
}

let fits = true;
for (const [kind, budget] of Object.entries(BUDGET)) {
  const parts = [...files].filter(([path]) => path.endsWith(`.${kind}`));
  const bytes = parts.reduce((sum, [, bytes]) => sum + bytes, 0);
  console.log(`${kind}: ${(bytes / KIB).toFixed(1)} KiB of ${budget / KIB} in ${parts.length} files`);
  if (parts.length === 0) throw new Error(`index.html loads no ${kind}`);
  if (bytes > budget) {
    for (const [path, bytes] of parts) console.log(`  ${path}: ${(bytes / KIB).toFixed(1)} KiB`);
    fits = false;
  }
}
if (!fits) {
  console.error("the first load is over its budget: import what is not needed at once when it is needed");
  process.exit(1);
}
