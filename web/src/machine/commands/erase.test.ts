import { expect, test } from "vitest";
import { TestClient } from "../testClient";

test("/erase says what would go, and erases only when it is confirmed", () => {
  const client = TestClient.inLobby();
  client.receive({ type: "rank", rank: "owner" });
  const request = (line: string) => {
    client.submitText(line, "n1");
    return client.takeSent().find((frame) => frame.type === "erase");
  };
  const asked = request("/erase @carol");
  expect(asked).toMatchObject({ user: "carol", confirm: false });
  const counts = { messages: 12, reactions: 1, devices: 2, former: [], nodes: [] };
  client.receive({
    type: "erased",
    re: asked?.re ?? 0,
    user: "carol",
    uid: "carolcarol",
    done: false,
    ...counts,
  });
  expect(client.lobby.note?.text).toBe(
    "This would remove carol and erase 12 messages, 1 reaction and 2 devices, for good.\n" +
      "To do it, type /erase =carolcarol confirm",
  );
  expect(request("/erase =carolcarol confirm")).toMatchObject({ user: "=carolcarol", confirm: true });
});
