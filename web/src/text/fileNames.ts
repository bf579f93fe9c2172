/** The names and sizes of files. */

/** The name of a file that has no usable one. */
export const UNNAMED = "file";

/** The node refuses a name with more bytes. */
export const NAME_BYTES_MAX = 255;

/** A shortened name keeps an ending of up to this many bytes, such as `.tar`. */
const ENDING_BYTES_MAX = 16;

/** Stands for the part of a name that an address leaves out. */
export const GAP = "…";

const FORBIDDEN = /[/\p{Cc}\p{Cs}\p{Bidi_Control}\u2028\u2029]/gu;
const INVISIBLE = /^(?:[\s\u00ad\u2060-\u2064]|\u200b|\u200c|\u200d)*$/;

export type FileKind = "image" | "video" | "audio" | "text" | "other";

const ENDINGS: [FileKind, RegExp][] = [
  ["image", /\.(png|jpe?g|gif|webp)$/i],
  ["video", /\.(mp4|m4v|mov|3gp|webm|mkv|ogv)$/i],
  ["audio", /\.(mp3|m4a|m4b|aac|flac|wav|ogg|oga|opus)$/i],
  ["text", /\.(txt|log|out|md|csv|tsv|jsonl?|ya?ml|toml|ini|conf|cfg|xml|html?|css|diff|patch|sql)$/i],
  ["text", /\.(sh|bat|cmd|ps1|py|rb|rs|go|c|h|cpp|cs|java|kt|swift|php|lua|m?js|[jt]sx|ts)$/i],
];

const bytesOf = (text: string) => new TextEncoder().encode(text).length;

export function isFileName(name: string): boolean {
  const isAllowed = bytesOf(name) <= NAME_BYTES_MAX && name.search(FORBIDDEN) < 0;
  return isAllowed && !INVISIBLE.test(name) && name !== "." && name !== "..";
}

/** Returns the valid name that is nearest to any text. */
export function nearestFileName(text: string): string {
  let name = text.replace(FORBIDDEN, "-");
  // macOS takes letters apart, which can triple their bytes.
  if (bytesOf(name) > NAME_BYTES_MAX) name = name.normalize("NFC");
  if (bytesOf(name) > NAME_BYTES_MAX) {
    const found = /\.[^.]*$/.exec(name)?.[0] ?? "";
    const ending = bytesOf(found) <= ENDING_BYTES_MAX ? found : "";
    name = within(lettersOf(name), NAME_BYTES_MAX - bytesOf(ending)).join("") + ending;
  }
  return isFileName(name) ? name : UNNAMED;
}

/** Splits a text into whole letters and syllables, if the browser can. */
function lettersOf(text: string): string[] {
  if (!Intl.Segmenter) return [...text];
  return Array.from(new Intl.Segmenter().segment(text), ({ segment }) => segment);
}

function within(letters: string[], bytes: number): string[] {
  return letters.filter((letter) => (bytes -= bytesOf(letter)) >= 0);
}

/** Guesses what a file is. The guess only reserves space in the list; the node decides by the file's first bytes. */
export function kindOfName(name: string): FileKind {
  return ENDINGS.find(([, pattern]) => pattern.test(name))?.[0] ?? "other";
}

export function formatSize(bytes: number): string {
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  let amount = bytes;
  let unit = 0;
  for (; amount >= 1024 && unit < units.length - 1; unit++) amount /= 1024;
  return `${Number(amount.toFixed(amount < 100 ? 1 : 0))} ${units[unit]}`;
}
