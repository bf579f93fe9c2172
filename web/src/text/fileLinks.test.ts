import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { attachmentsOf, encodeName, linkedFiles, messageOfLink, splitLinks } from "./fileLinks";
import { formatSize, isFileName, NAME_BYTES_MAX, nearestFileName } from "./fileNames";
import { withFileNames } from "./linkLabels";

const cases = JSON.parse(
  readFileSync(new URL("../../../tests/cases/file-links.json", import.meta.url), "utf8"),
) as {
  message: string;
  file: string;
  names: { name: string; label: string; encoded: string }[];
  bad_names: string[];
  bad_messages: string[];
  bad_files: string[];
};
const ID = cases.message;

const link = (encoded: string, { label = "x", id = ID, file = cases.file } = {}) =>
  `[${label}](https://chat.example/files/files/${id}/${file}/${encoded})`;

describe("links to files", () => {
  test("are read as the shared cases say", () => {
    for (const { name, label, encoded } of cases.names) {
      const path = `files/${ID}/${cases.file}/${encodeName(name)}`;
      const pixels = { width: 1280, height: 720 };
      expect(attachmentsOf(ID, link(encoded, { label }))).toEqual([{ path, name, size: 48213, pixels }]);
      expect(withFileNames(`look\n${link(encoded, { label })}`)).toBe(`look\n${label.replaceAll("\\", "")}`);
    }
    expect(cases.bad_names.filter(isFileName)).toEqual([]);
    for (const id of cases.bad_messages) expect(attachmentsOf(id, link("a", { id })), id).toEqual([]);
    for (const file of cases.bad_files) expect(attachmentsOf(ID, link("a", { file })), file).toEqual([]);
  });

  test("are attachments only in their own message, and only once", () => {
    const text = `look\n${link("a.png")}\n${link("a.png")}\n${link("copy.png")}`;
    expect(attachmentsOf(ID, text).map(({ name }) => name)).toEqual(["a.png", "copy.png"]);
    expect(attachmentsOf("k7q2m4zt5a3c.other", text)).toEqual([]);
    expect(splitLinks("k7q2m4zt5a3c.other", text)).toEqual({ text, links: [] });
    expect(messageOfLink(text)).toBe(ID);
  });

  test("stay in the text if their line says more", () => {
    const text = `see ${link("a.png")}`;
    expect(splitLinks(ID, text)).toEqual({ text, links: [] });
    expect(attachmentsOf(ID, text)).toHaveLength(1);
  });

  test("keep their file if an edit has spoilt the name", () => {
    for (const encoded of ["", "..", "%2E%2E", "%C3", "a%2Fb"])
      expect(attachmentsOf(ID, link(encoded))[0]?.path).toBe(`files/${ID}/${cases.file}/file`);
  });
});

test("a name has 255 bytes, and a longer one keeps its ending and whole syllables", () => {
  expect(isFileName("a".repeat(NAME_BYTES_MAX))).toBe(true);
  expect(isFileName("a".repeat(NAME_BYTES_MAX + 1))).toBe(false);
  expect(nearestFileName(`${"ä".repeat(200)}.pdf`)).toBe(`${"ä".repeat(125)}.pdf`);
  expect(nearestFileName(`${"कि".repeat(50)}.pdf`)).toBe(`${"कि".repeat(41)}.pdf`);
  expect(nearestFileName("한".repeat(40).normalize("NFD"))).toBe("한".repeat(40));
});

test("a link whose address has only the start and the end of a long name gives the whole name", () => {
  const name = `${"я".repeat(60)} 2 ${"ю".repeat(60)}.pdf`;
  const line = link(encodeName("яяя…ююю.pdf")).replace(/^\[.*\]\(/, `[${name}](`);
  expect(linkedFiles(`look\n${line}`).map((file) => file.name)).toEqual([name]);
  expect(splitLinks(ID, line).links).toEqual([line]);
});

test("sizes have units", () => {
  const sizes = [0, 1023, 1536, 200_000, 50 << 20].map(formatSize);
  expect(sizes).toEqual(["0 B", "1023 B", "1.5 KiB", "195 KiB", "50 MiB"]);
});

describe.each([1, 2, 3])("with the seed %i", (first) => {
  let seed = first;
  const random = (end: number) => (seed = (seed * 48271) % 2147483647) % end;
  const textOf = (pieces: string[], max: number) =>
    Array.from({ length: random(max) }, () => pieces[random(pieces.length)]).join("");
  const CHARS = [..."aZ9 .-_%/\\[]()*~`'?#\n\t\0äß語😀\u202e\u200b", "\ud83d"];

  test("any text gives a name that comes back from its link, and the text before the link stays", () => {
    for (let round = 0; round < 1000; round++) {
      const name = nearestFileName(textOf(CHARS, random(2) === 0 ? 4 : 120));
      const text = textOf(CHARS, 20);
      const line = link(encodeName(name));
      expect(isFileName(name), name).toBe(true);
      expect(attachmentsOf(ID, `${text}\n${line}`).map((file) => file.name)).toEqual([name]);
      expect(splitLinks(ID, `${text}\n${line}`)).toEqual({ text, links: [line] });
    }
  });

  test("no text gives a path that leaves its message's folder, or loses a line", () => {
    const start = `files/${ID}/${cases.file}/`;
    const pieces = [start, start, `[a](${start}`, `files/${ID}/`, "..", "%2e", "%2F", "%", ")", ...CHARS];
    for (let round = 0; round < 1000; round++) {
      const whole = textOf(pieces, 12);
      for (const { path } of attachmentsOf(ID, whole)) {
        expect(new URL(path, "https://chat.example/").pathname).toBe(`/${path}`);
        expect(path.split("/")).toHaveLength(4);
      }
      const { text, links } = splitLinks(ID, whole);
      const lines = (all: string[]) => all.filter((line) => line !== "").sort();
      expect(lines([...text.split("\n"), ...links])).toEqual(lines(whole.split("\n")));
    }
  });
});
