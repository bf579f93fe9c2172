/**
 * Splits code into tokens with highlight.js. The package `lowlight` returns these tokens as a tree of plain data
 * instead of HTML. The web app loads this file when it first shows a code block that names a language.
 */
import bash from "highlight.js/lib/languages/bash";
import c from "highlight.js/lib/languages/c";
import cpp from "highlight.js/lib/languages/cpp";
import csharp from "highlight.js/lib/languages/csharp";
import css from "highlight.js/lib/languages/css";
import diff from "highlight.js/lib/languages/diff";
import dockerfile from "highlight.js/lib/languages/dockerfile";
import go from "highlight.js/lib/languages/go";
import ini from "highlight.js/lib/languages/ini";
import java from "highlight.js/lib/languages/java";
import javascript from "highlight.js/lib/languages/javascript";
import json from "highlight.js/lib/languages/json";
import kotlin from "highlight.js/lib/languages/kotlin";
import lua from "highlight.js/lib/languages/lua";
import makefile from "highlight.js/lib/languages/makefile";
import nginx from "highlight.js/lib/languages/nginx";
import php from "highlight.js/lib/languages/php";
import python from "highlight.js/lib/languages/python";
import ruby from "highlight.js/lib/languages/ruby";
import rust from "highlight.js/lib/languages/rust";
import shell from "highlight.js/lib/languages/shell";
import sql from "highlight.js/lib/languages/sql";
import swift from "highlight.js/lib/languages/swift";
import typescript from "highlight.js/lib/languages/typescript";
import xml from "highlight.js/lib/languages/xml";
import yaml from "highlight.js/lib/languages/yaml";
import { createLowlight } from "lowlight";

/** A piece of code and its kind. `styles.css` has a class `code-…` for each kind. */
export interface Token {
  kind: "comment" | "keyword" | "string" | "number" | "name" | "type" | "added" | "removed" | null;
  text: string;
}

/** The maximum length of a code block to highlight. No message is longer than this. */
const CODE_CHARS_MAX = 20_000;

const lowlight = createLowlight({
  ...{ bash, c, cpp, csharp, css, diff, dockerfile, go, ini, java, javascript, json, kotlin, lua, makefile },
  ...{ nginx, php, python, ruby, rust, shell, sql, swift, typescript, xml, yaml },
});

/**
 * highlight.js has about fifty kinds of tokens ("scopes"). This table maps them to a few kinds with distinct colours.
 */
const TOKEN_KINDS: Record<string, Token["kind"]> = {
  comment: "comment",
  quote: "comment",
  doctag: "comment",
  meta: "comment",
  keyword: "keyword",
  literal: "keyword",
  operator: "keyword",
  "selector-tag": "keyword",
  tag: "keyword",
  name: "keyword",
  string: "string",
  regexp: "string",
  char: "string",
  symbol: "string",
  link: "string",
  number: "number",
  variable: "number",
  "template-variable": "number",
  title: "name",
  section: "name",
  attr: "name",
  attribute: "name",
  property: "name",
  "selector-class": "name",
  "selector-id": "name",
  type: "type",
  built_in: "type",
  class: "type",
  addition: "added",
  deletion: "removed",
};

/** Splits code into tokens. If the language is unknown or the code is too long, the result is a single token. */
export function highlightCode(language: string, code: string): Token[] {
  const name = language.toLowerCase();
  if (!lowlight.registered(name) || code.length > CODE_CHARS_MAX) return [{ kind: null, text: code }];
  const tokens: Token[] = [];
  try {
    flatten(lowlight.highlight(name, code).children as SyntaxNode[], null, tokens);
  } catch {
    return [{ kind: null, text: code }];
  }
  return tokens;
}

/** The fields of a node in lowlight's tree that this file uses. */
interface SyntaxNode {
  type: string;
  value?: string;
  properties?: { className?: unknown };
  children?: SyntaxNode[];
}

function flatten(nodes: SyntaxNode[], kind: Token["kind"], tokens: Token[]): void {
  for (const node of nodes) {
    if (node.type === "text") tokens.push({ kind, text: node.value ?? "" });
    else flatten(node.children ?? [], kindOf(node) ?? kind, tokens);
  }
}

function kindOf(node: SyntaxNode): Token["kind"] {
  const [first] = Array.isArray(node.properties?.className) ? node.properties.className : [];
  return TOKEN_KINDS[String(first).replace(/^hljs-/, "")] ?? null;
}
