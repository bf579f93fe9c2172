import { expect, test } from "vitest";
import { TestClient } from "../testClient";
import { BOB, only } from "../testFrames";

const HOUR_MS = 3_600_000;

test("/status --for tells the node when the status ends", () => {
  const client = TestClient.member();
  client.submitText("/status --for 1h at lunch", "n1");
  expect(only("profile", client.takeSent())).toMatchObject([
    { status: "at lunch", status_until: (client.now + HOUR_MS) * 1000 },
  ]);
});

test("another person's status ends at its time, without a word from the node", () => {
  const client = new TestClient();
  client.node.people = [{ ...BOB, status: "in the lift", status_until: (client.now + 10_000) * 1000 }];
  client.startAsMember();
  const status = () => client.state.directory.byUid(BOB.uid)?.status;
  client.settle(9500);
  expect(status()).toBe("in the lift");
  client.advance(500);
  expect(status()).toBeUndefined();
});
