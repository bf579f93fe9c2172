import { expect, test } from "vitest";
import { tooOldText } from "./serverVersion";

test.each(["chat/0.7.0", "chat/0.8.0-rc1", "chat/0.10.0", "chat/1.0.0"])("%s is supported", (server) =>
  expect(tooOldText(server)).toBeNull(),
);

test("the refusal names the server's version, if it has one, and says what to do", () => {
  expect(tooOldText("chat/0.6.9")).toBe(
    "The server runs version 0.6.9, which is too old for this client; ask its operator to upgrade it to version 0.7.0 or later.",
  );
  expect(tooOldText("chat")).toContain("runs an older version");
});
