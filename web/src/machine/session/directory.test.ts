import { expect, test } from "vitest";
import type { ServerFrame } from "../../protocol/frames";
import { setOverlay } from "../panels/ui";
import { TestClient } from "../testClient";
import { BOB, MY_UID, only, wireMessage } from "../testFrames";
import { setPicture } from "./directory";

test("the switcher reads a directory that is a minute old again, in pages, and follows new names", () => {
  const client = TestClient.member([wireMessage(1, { reactions: { "👍": ["bob", "lena"] } })]);
  client.node.override("directory", ({ type, after }) => ({
    type,
    apps: [],
    ...(after ? { people: [] } : { people: [{ ...BOB, name: "robert" }], next: "bob" }),
  }));
  const requestsOf = (kind: "switcher" | "keys") => (
    client.run(setOverlay, { kind }),
    only("directory", client.answer()).length
  );
  expect(requestsOf("switcher")).toBe(0);
  client.settle(60_000);
  expect([requestsOf("keys"), requestsOf("switcher")]).toEqual([0, 2]);
  expect([client.state.directory.size, client.messages()[0]?.reactions]).toEqual([
    1,
    { "👍": ["robert", "lena"] },
  ]);
});

test("a new picture or status is shown at once, and a picture closes its dialog", () => {
  const client = TestClient.member();
  const changed = (fields: object): ServerFrame => ({
    type: "directory",
    people: [{ name: "mia", uid: MY_UID, presence: "online", ...fields }],
    apps: [],
  });
  client.node.override("set_picture", ({ data }) => changed({ picture: data?.length }));
  client.node.override("profile", ({ status }) => changed({ status }));
  client.run(setOverlay, { kind: "picture" });
  client.run(setPicture, "jpeg");
  client.answer();
  expect([client.state.directory.byUid(MY_UID)?.picture, client.state.overlay.kind]).toEqual([4, "none"]);
  client.submitText("/status lunch", "n1");
  client.answer();
  expect(client.state.directory.byUid(MY_UID)?.status).toBe("lunch");
});

test("a picture that was chosen from the settings leads back to them", () => {
  const client = TestClient.member();
  client.node.override("set_picture", () => ({ type: "directory", people: [], apps: [] }));
  client.run(setOverlay, { kind: "picture", back: { kind: "account" } });
  client.run(setPicture, "jpeg");
  client.answer();
  expect(client.state.overlay).toEqual({ kind: "account" });
});
