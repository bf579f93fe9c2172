import { expect, test } from "vitest";
import { openRoom } from "../../machine/rooms/rooms";
import { TestClient } from "../../machine/testClient";
import { roomCandidates, suggestChoices, suggestNext, suggestOne } from "./suggestions";

const PEOPLE = [
  { name: "ben" },
  { name: "ann", fullName: "Ann Lee" },
  { name: "zm", fullName: "Zoë Marsh" },
  { name: "ben" },
  { name: "anna" },
];

test.each([
  ["", ["ben", "ann", "zm", "anna"]],
  ["@an", ["ann", "anna"]],
  ["zoe m", ["zm"]],
  ["ann", ["anna", "ben", "zm"]],
  ["nobody", []],
])("a field for one person with the text %j suggests %j", (text, expected) => {
  expect(suggestOne(PEOPLE, text).map((suggestion) => suggestion.text)).toEqual(expected);
});

test.each([
  ["ben, ann, ", ["ben, ann, zm, ", "ben, ann, anna, "]],
  ["ben marsh", ["ben zm, "]],
  ["ben, Zoe Ma", ["ben, zm, "]],
  ["ann ", ["ann ben, ", "ann zm, ", "ann anna, "]],
  ["ben, be", []],
])("a list of people with the text %j can become %j", (text, expected) => {
  expect(suggestNext(PEOPLE, text).map((suggestion) => suggestion.text)).toEqual(expected);
});

test("a text's other choices are always suggested, the matching ones first", () => {
  const names = (text: string) => suggestChoices(["5 min", "30 min", "off"], text).map(({ name }) => name);
  expect(names("5 min")).toEqual(["30 min", "off"]);
  expect(names("o")).toEqual(["off", "5 min", "30 min"]);
});

test("at most six names are suggested", () => {
  const many = [..."abcdefg"].map((name) => ({ name }));
  expect([suggestOne(many, "").length, suggestNext(many, "").length]).toEqual([6, 6]);
});

test("an archived room is not suggested, although the user has it open", () => {
  const client = TestClient.inLobby();
  for (const room of ["ops", "old"]) client.run(openRoom, room);
  client.state.roomStates.archived = ["old"];
  expect(roomCandidates(client.state, { action: "invite" })).toEqual([{ name: "lobby" }, { name: "ops" }]);
});

test.each(["invite_external", "set_external"])("the form for %s does not suggest the lobby", (action) => {
  const client = TestClient.inLobby();
  client.run(openRoom, "ops");
  expect(roomCandidates(client.state, { action })).toEqual([{ name: "ops" }]);
});
