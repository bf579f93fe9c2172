import { expect, test } from "vitest";
import { TestClient } from "../testClient";
import { requestWithToast } from "./accountRequests";

const TOO_OLD = "The server is too old for this: it needs an upgrade.";

test.each([
  ['field "list": is not valid: unknown variant `pages`, expected one of `people`, `rooms`', TOO_OLD],
  ["cannot read the time soon", "cannot read the time soon"],
])("the refusal %j is shown as %j", (message, shown) => {
  const client = TestClient.member();
  client.node.refuse("admin_list", "bad_frame", { message });
  client.run(requestWithToast, { type: "admin_list", list: "pages" });
  client.answer();
  expect(client.state.toasts.map(({ text }) => text)).toEqual([shown]);
});
