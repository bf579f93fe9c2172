// Runs the parts, and prints each row as soon as it is measured. `bench/run files` runs it.

import { stop_all } from "./servers.mjs";
import { start } from "./start.mjs";
import { download, load, start_chat, upload } from "./transfers.mjs";

/** The rest of two minutes is for removing the files. */
const DEADLINE_MS = 110_000;
/** `load` comes first, because it compares the memory with that before any transfer. */
const TRANSFERS = { load, download, upload };
const PARTS = [...Object.keys(TRANSFERS), "start"];

const shown = (figure) => figure.toFixed(figure >= 100 ? 0 : 1);

function print({ what, ours, beside, other, least, most }) {
  const judged = beside ? ours / other : ours;
  const mark = (text) => (judged < least || judged > most ? `**${text}**` : text);
  const cells = beside ? [shown(ours), `${beside} ${shown(other)}`, mark(judged.toFixed(2))] : [mark(shown(ours)), "", ""];
  console.log(`| ${what} | ${cells.join(" | ")} | ${least ?? most} |`);
}

async function measure(parts) {
  const unknown = parts.find((part) => !PARTS.includes(part));
  if (unknown) throw new Error(`there is no part ${unknown}: choose from ${PARTS.join(", ")}`);
  console.log("| what | chat | beside it, same run | ratio | wanted |\n|---|---:|---:|---:|---|");
  let chat;
  for (const [part, rows] of Object.entries(TRANSFERS)) {
    if (parts.includes(part)) (await rows((chat ??= await start_chat()))).forEach(print);
  }
  await Promise.all(Object.values(chat?.programs ?? {}).map((program) => program.stop()));
  if (parts.includes("start")) (await start()).forEach(print);
}

const ended_early = new Promise((_, reject) => {
  setTimeout(() => reject(new Error("the time is over: name the missing parts in another run")), DEADLINE_MS);
  for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => reject(new Error("interrupted")));
});

try {
  await Promise.race([measure(process.argv.length > 2 ? process.argv.slice(2) : PARTS), ended_early]);
} catch (error) {
  console.error(`bench/run files: ${error.message}`);
  process.exitCode = 1;
}
await stop_all();
process.exit();
