import { createHash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import tailwindcss from "@tailwindcss/vite";
import type { Plugin } from "vite";
import solid from "vite-plugin-solid";
import { defineConfig } from "vitest/config";

/** The URL of the web server (`chat-web`) to which `npx vite` forwards requests during development. */
const bridge = process.env.CHAT_WEB ?? "http://127.0.0.1:8080";

export default defineConfig(({ mode }) => ({
  plugins: mode === "test" ? [] : [solid({ hot: false }), tailwindcss(), listFilesInWorker()],
  // The built page uses relative URLs for its assets, because a proxy can serve it under a path such as `/chat/`.
  base: "./",
  build: {
    // These are the oldest browsers in which the web app starts: see `src/browser/supported.ts`.
    target: ["chrome111", "firefox121", "safari16.4", "ios16.4"],
    // Never inlines assets, because the web app's content security policy forbids `data:` scripts and styles. Every
    // asset is a file with a hashed name.
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
    reportCompressedSize: false,
    // Keeps the initial bundle in a single file, because one file compresses better than several.
    rolldownOptions: {
      output: { codeSplitting: { groups: [{ name: "first", tags: ["$initial"] }] } },
      // On a slow machine, it would warn that compiling Solid takes most of the time.
      checks: { bundlerTimings: false },
    },
  },
  server: {
    proxy: {
      "/ws": { target: bridge, ws: true },
      "/send": bridge,
      "/poll": bridge,
    },
  },
  test: {
    environment: "node",
    include: ["src/**/*.test.ts"],
    // Node.js would get Solid's build for servers, in which effects never run.
    alias: [
      { find: /^solid-js$/, replacement: "solid-js/dist/solid.js" },
      { find: /^solid-js\/store$/, replacement: "solid-js/store/dist/store.js" },
    ],
    server: { deps: { inline: ["solid-js"] } },
    // Modules read `localStorage` when they are loaded, and the one of Node.js warns that it has no file.
    execArgv: ["--no-experimental-webstorage"],
    // Test files share their modules, which more than halves the time. A test must restore the globals that it replaces.
    isolate: false,
    // Some tests try thousands of cases; on a busy machine they take longer than the default of five seconds.
    testTimeout: 30_000,
  },
}));

/**
 * Tells the service worker which files make up the web app. A new build thus changes the worker, and browsers update
 * it.
 */
function listFilesInWorker(): Plugin {
  return {
    name: "list-files-in-worker",
    writeBundle({ dir = "" }, bundle) {
      const files = Object.values(bundle);
      const assets = files.map(({ fileName }) => fileName).filter((name) => name.startsWith("assets/"));
      assets.sort();
      const script = files.find((file) => file.type === "chunk" && file.isEntry)?.fileName;
      const hash = createHash("sha256")
        .update(readFileSync(join(dir, "index.html")))
        .update(assets.join());
      const build = JSON.stringify({ hash: hash.digest("hex").slice(0, 16), script, assets });
      const worker = join(dir, "notify.js");
      const source = readFileSync(worker, "utf8");
      writeFileSync(worker, source.replace(/^const BUILD = .*$/m, `const BUILD = ${build};`));
    },
  };
}
