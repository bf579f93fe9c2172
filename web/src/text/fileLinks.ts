/**
 * The links by which a message has files: `[LABEL](BASEfiles/MESSAGE/FILE/NAME)`. A long name is whole only in the
 * label. The node has the same rules, and `tests/cases/file-links.json` has their cases.
 */
import { GAP, isFileName, UNNAMED } from "./fileNames";

export interface Attachment {
  /** `files/MESSAGE/FILE/NAME`, below the address of the web app. The link's own base may be out of date. */
  path: string;
  name: string;
  /** The size in bytes. */
  size: number;
  /** The size of an image as it is shown; null for all other files. */
  pixels: { width: number; height: number } | null;
}

/** A message's text, taken apart. */
export interface TextAndLinks {
  /** The text without `links`. */
  text: string;
  /** The lines that consist of a link to a file of the message. */
  links: string[];
}

const MESSAGE = /^[A-Za-z0-9]+\.[A-Za-z0-9]{1,32}$/;
const NUMBER = "(0|[1-9][0-9]*)";
const FILE_AND_NAME = new RegExp(`^([0-9a-f]{32}-${NUMBER}(?:-${NUMBER}x${NUMBER})?)/([\\w.%-]*)`);
const LINK_LINE = /^\[(?:[^[\]\\]|\\.)*\]\([^\s()]+\)$/;
const LABEL_BEFORE = /(?:^|\n)\[(.*)\]\(\S*$/;
const MARKUP = /[[\]*~`\\]/g;

/** Returns the files of the message with this id, each once. A link to a file of another message is none. */
export function attachmentsOf(id: string, text: string): Attachment[] {
  const folder = `files/${id}/`;
  if (!text.includes(folder) || !MESSAGE.test(id)) return [];
  const found = new Map<string, Attachment>();
  const pieces = text.split(folder);
  for (const [at, rest] of pieces.slice(1).entries()) {
    const [, file, size, width, height, encoded = ""] = FILE_AND_NAME.exec(rest) ?? [];
    if (file === undefined) continue;
    const name = wholeName(decodeName(encoded), pieces[at] ?? "");
    const pixels = width === undefined ? null : { width: Number(width), height: Number(height) };
    const path = `${folder}${file}/${encodeName(name)}`;
    found.set(path, { path, name, size: Number(size), pixels });
  }
  return [...found.values()];
}

/** Returns the files of any messages to which a text links. */
export function linkedFiles(text: string): Attachment[] {
  const ids = Array.from(text.matchAll(/files\/([A-Za-z0-9]+\.[A-Za-z0-9]+)(?=\/)/g), ([, id]) => id ?? "");
  return [...new Set(ids)].flatMap((id) => attachmentsOf(id, text));
}

export function splitLinks(id: string, text: string): TextAndLinks {
  if (!text.includes(`files/${id}/`)) return { text, links: [] };
  const isLink = (line: string) => LINK_LINE.test(line) && attachmentsOf(id, line).length === 1;
  const lines = text.split("\n");
  return { text: lines.filter((line) => !isLink(line)).join("\n"), links: lines.filter(isLink) };
}

/** Returns the id of the message to which a text's last link belongs. */
export function messageOfLink(text: string): string {
  return text.split("/").at(-3) ?? "";
}

export function encodeName(name: string): string {
  const escape = (char: string) => `%${char.charCodeAt(0).toString(16).toUpperCase()}`;
  return encodeURIComponent(name).replace(/[!'()*~]/g, escape);
}

/** Returns the name in the label at the end of `before`, if the address has its start and its end. */
function wholeName(name: string, before: string): string {
  const label = name.includes(GAP) ? LABEL_BEFORE.exec(before)?.[1] : undefined;
  if (label === undefined || label === name.replace(MARKUP, "-")) return name;
  const whole = label.replace(/\\(.?)/g, "$1");
  const isAround = ({ index }: RegExpExecArray) =>
    whole.startsWith(name.slice(0, index)) && whole.endsWith(name.slice(index + GAP.length));
  return isFileName(whole) && [...name.matchAll(new RegExp(GAP, "g"))].some(isAround) ? whole : name;
}

/** An edit that spoils the name does not lose the file. */
function decodeName(encoded: string): string {
  try {
    const name = decodeURIComponent(encoded);
    return isFileName(name) ? name : UNNAMED;
  } catch {
    return UNNAMED;
  }
}

/** Returns the file to which a single link leads. */
export function fileOfLink(link: string): Attachment | undefined {
  return attachmentsOf(messageOfLink(link), link)[0];
}
