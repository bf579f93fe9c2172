import { describe, expect, test } from "vitest";
import { cpuTimeMs } from "../cpuTime";
import { Roster } from "../machine/model/roster";
import { initialState, findOrAddRoom } from "../machine/model/state";
import { findPeople, knownPeople, userRef } from "../machine/people/knownPeople";
import { findCompletions, isCompletedByEnter } from "../view/composer/completions";
import { findSwitcherItems } from "../view/search/switcherItems";
import * as emoji from "./emoji";
import { bestMatches, fuzzyScore } from "./fuzzy";
import { highlightCode } from "./codeHighlight";
import { highlightMatches, searchTerms } from "./searchHighlight";
import { findTrigger } from "./trigger";

/** Returns the state of a tab whose user is mia, in two rooms. */
function twoRooms() {
  const state = initialState();
  state.me = { name: "mia", uid: "m" };
  const lobby = findOrAddRoom(state, "lobby");
  lobby.users = Roster.of([
    { name: "mia", uid: "m" },
    { name: "albert", uid: "a" },
    { name: "bob", uid: "b", away: true },
  ]);
  const ops = findOrAddRoom(state, "ops");
  ops.topic = "who is on call";
  ops.users = Roster.of([{ name: "alba", uid: "x" }]);
  ops.unread = 3;
  findOrAddRoom(state, "@bob").joined = true;
  state.otherRooms = [{ name: "deploys", topic: "", total: 2 }];
  state.current = "lobby";
  return { state, lobby };
}

describe("fuzzy matching", () => {
  test("a name matches if it contains the letters in order, and matches at the start come first", () => {
    expect(bestMatches("dep", ["my-deploys", "deploys", "dumb-elephants", "ops"], String)).toEqual([
      "deploys",
      "my-deploys",
      "dumb-elephants",
    ]);
    expect(fuzzyScore("xyz", "deploys")).toBe(0);
    expect(fuzzyScore("jose", "José")).toBe(1000);
  });

  test("the switcher lists unread rooms first, and offers to create a room that does not exist", () => {
    const { state } = twoRooms();
    expect(findSwitcherItems(state, "").map((item) => item.room)).toEqual([
      "ops",
      "@bob",
      "@alba",
      "@albert",
      "@mia",
      "deploys",
    ]);
    expect(findSwitcherItems(state, "al").map((item) => item.room)).toEqual([
      "@alba",
      "@albert",
      "al",
      "&al",
    ]);
    expect(findSwitcherItems(state, "#dep").map((item) => item.room)).toEqual(["deploys", "dep"]);
    expect(findSwitcherItems(state, "@o").map((item) => item.room)).toEqual(["@bob"]);
    expect(findSwitcherItems(state, "two words")).toEqual([]);
  });
});

describe("completion", () => {
  test.each([
    ["@", "mention", ""],
    ["hey @al", "mention", "al"],
    ["(@al", "mention", "al"],
    ["see #op", "room", "op"],
    ["see &le", "private_room", "le"],
    ["ok :thu", "emoji", "thu"],
  ])("%j", (text, kind, query) => expect(findTrigger(text, text.length)).toMatchObject({ kind, query }));

  test.each(["a@b", "12:30", "x :) ", ":p", "http://x", "@al, done", "C#sharp", "R&D", "salt &"])(
    "%j completes nothing",
    (text) => expect(findTrigger(text, text.length)).toBeNull(),
  );

  test("only the text before the caret triggers a completion", () => {
    expect(findTrigger("hey @al and more", 7)).toEqual({
      kind: "mention",
      query: "al",
      from: 4,
    });
  });

  const names = (text: string) => {
    const { state, lobby } = twoRooms();
    const trigger = findTrigger(text, text.length);
    return trigger ? findCompletions(state, lobby, trigger, emoji).map((option) => option.name) : [];
  };

  test.each([
    ["/a", "add"],
    ["/f", "favourite"],
    ["/he", "help"],
    ["/sa", "saved"],
    ["/t", "topic"],
    ["/th", "threads"],
  ])("%s first offers /%s", (text, first) => {
    expect(names(text)[0]).toBe(first);
  });

  test("people in the room come before people in other rooms, and the user themselves is missing", () => {
    expect(names("@")).toEqual(["albert", "bob", "alba", "here", "room"]);
    expect(names("@alb")).toEqual(["alba", "albert"]);
    expect(names("@mi")).toEqual([]);
  });

  test("a complete name gets no suggestions, so that Enter sends the message", () => {
    expect(names("@bob")).toEqual([]);
    expect(names("#deploys")).toEqual([]);
  });

  test.each([
    ["@al", true],
    ["#dep", true],
    ["#de.p", false],
    ["@", false],
    ["#3", false],
    ["#ploys", false],
    [":tad", false],
    [":ok", false],
  ])("Enter completes %j: %j", (text, isCompleted) => {
    const { state, lobby } = twoRooms();
    state.otherRooms.push({ name: "3d", topic: "", total: 0 });
    const trigger = findTrigger(text, text.length);
    expect(trigger && isCompletedByEnter(trigger, findCompletions(state, lobby, trigger, emoji))).toBe(
      isCompleted,
    );
  });

  test.each([
    ["fixed in #3", false],
    ["it returns :ok", false],
    ["git push origin :dev", false],
    ["pass :key", false],
    ["see #demo1", false],
    ["see #dem", true],
  ])("in a sentence, Enter completes only an unfinished room name: %j", (text, isCompleted) => {
    const { state, lobby } = twoRooms();
    for (const name of ["tier3", "demo1"]) state.otherRooms.push({ name, topic: "", total: 1 });
    const trigger = findTrigger(text, text.length);
    expect(trigger && isCompletedByEnter(trigger, findCompletions(state, lobby, trigger, emoji))).toBe(
      isCompleted,
    );
  });

  test("Enter does not replace a complete name with a longer one", () => {
    const { state, lobby } = twoRooms();
    state.otherRooms.push({ name: "deploys-2", topic: "", total: 0 });
    const trigger = findTrigger("#deploys", 8);
    expect(trigger && isCompletedByEnter(trigger, findCompletions(state, lobby, trigger, emoji))).toBe(false);
  });

  test("`&` completes private rooms only, and `#` all rooms", () => {
    const { state, lobby } = twoRooms();
    findOrAddRoom(state, "&leads").joined = true;
    const texts = (text: string) => {
      const trigger = findTrigger(text, text.length);
      return trigger ? findCompletions(state, lobby, trigger, emoji).map((option) => option.text) : [];
    };
    expect(texts("&l")).toEqual(["&leads"]);
    expect(texts("#l")).toEqual(["#lobby", "&leads", "#deploys"]);
  });

  test("`#` completes rooms, and `:` completes emoji", () => {
    expect(names("#")).toEqual(["lobby", "ops", "deploys"]);
    expect(names(":thumbs")[0]).toBe(":thumbsup:");
    expect(names(":+1")[0]).toBe(":+1:");
    expect(names(":thinking_f")[0]).toBe(":thinking_face:");
    expect(names(":tada:")).toEqual([]);
  });
});

describe("choosing people", () => {
  test("people who are online come first, and the last one has exactly the typed name", () => {
    const { state } = twoRooms();
    findOrAddRoom(state, "&leads").members = [
      { name: "mia", uid: "m" },
      { name: "bobby", uid: "y" },
    ];
    const people = knownPeople(state);
    expect(people.map(({ name }) => name)).toEqual(["albert", "bob", "alba", "bobby"]);
    expect(findPeople(people, "bo").map(userRef)).toEqual(["=b", "=y", "bo"]);
    expect(findPeople(people, "@Bob").map(userRef)).toEqual(["=b", "=y"]);
    expect(findPeople(people, " ")).toEqual([]);
  });
});

describe("highlighting search results", () => {
  test("`searchTerms` returns the words of a query without its filters", () => {
    expect(searchTerms('disk "full up" from:alice room:ops dep* -not')).toEqual(["disk", "full up", "dep"]);
  });

  test("`highlightMatches` marks the terms at the start of words, even if they contain special characters", () => {
    const hits = (text: string, query: string) =>
      highlightMatches(text, query)
        .filter((segment) => segment.isMatch)
        .map((segment) => segment.text);
    expect(hits("The disk, DISKS and asterisk", "disk")).toEqual(["disk", "DISK"]);
    expect(hits("a (b) [c", "(b) [c")).toEqual(["(b)", "[c"]);
    expect(hits("Café, 負荷分散", "cafe 分散").map((hit) => hit.normalize("NFC"))).toEqual(["Café", "分散"]);
    expect(hits("שָׁלוֹם עולם", "שלום עוֹלָם")).toEqual(["שָׁלוֹם".normalize(), "עולם"]);
    expect(hits("إِصْلَاح الخـادم", "اصلاح الخادم")).toEqual(["إِصْلَاح".normalize(), "الخـادم"]);
    expect(hits("anything", "from:x")).toEqual([]);
    for (const odd of ["(", "[a-", "\\", "*", '"', "a{2", "$^|"])
      expect(() => highlightMatches("a text", odd)).not.toThrow();
  });

  test("`highlightMatches` accepts typographic quotation marks, and shortens runs of spaces", () => {
    const found = highlightMatches("the disk is full, disk full", "“disk full”").filter(
      (segment) => segment.isMatch,
    );
    expect(found.map((segment) => segment.text)).toEqual(["disk full"]);
    const segments = highlightMatches(`${"x     ".repeat(170)}needle ${"y ".repeat(400)}`, "needle");
    expect(segments.some((segment) => segment.isMatch)).toBe(true);
  });

  test("`highlightMatches` cuts a long text to an excerpt around the first match", () => {
    const segments = highlightMatches(`${"x ".repeat(400)}needle ${"y ".repeat(400)}`, "needle");
    expect(segments.some((segment) => segment.isMatch)).toBe(true);
    expect(segments.map((segment) => segment.text).join("").length).toBeLessThan(300);
  });
});

describe("highlighting code", () => {
  test("`highlightCode` splits code into tokens and loses no text", () => {
    const code = 'fn main() {\n    let x = "<b>"; // why\n}';
    const tokens = highlightCode("rust", code);
    expect(tokens.map((token) => token.text).join("")).toBe(code);
    expect(tokens).toContainEqual({ kind: "keyword", text: "fn" });
    expect(tokens).toContainEqual({ kind: "string", text: '"<b>"' });
    expect(tokens).toContainEqual({ kind: "comment", text: "// why" });
  });

  test("code in an unknown language stays plain", () => {
    expect(highlightCode("klingon", "a = 1")).toEqual([{ kind: null, text: "a = 1" }]);
  });

  test("`highlightCode` handles hostile code within three seconds", () => {
    const languages =
      "bash c cpp css diff go ini java js json kotlin lua php python ruby rust sql swift ts html yaml".split(
        " ",
      );
    const units = [
      "(",
      "<",
      '"',
      "'",
      "/*",
      "a.",
      "a-",
      "{{",
      "$(",
      "0",
      "\\",
      "<a ",
      "=\n",
      "# ",
      "${",
      "a:",
      "@",
    ];
    for (const language of languages) {
      const began = cpuTimeMs();
      for (const unit of units) highlightCode(language, unit.repeat(4000 / unit.length));
      expect(cpuTimeMs() - began, language).toBeLessThan(3000);
    }
  });
});

test("a search result keeps Korean syllables whole", () => {
  const texts = highlightMatches("배포를 배폰", "배포").map(({ text }) => text);
  expect(texts).toEqual(["배포", "를 ", "배폰"]);
});
