import { expect, test } from "vitest";
import type { ClientFrame } from "../../protocol/frames";
import { localZone } from "../../text/zones";
import { TestClient } from "../testClient";
import { errorFrame, notifyFrame, only } from "../testFrames";

const zonesIn = (sent: ClientFrame[]) => only("notify", sent).flatMap(({ zone }) => zone ?? []);

test("an account without a time zone gets this device's, once", () => {
  const client = new TestClient();
  expect(zonesIn(client.startAsMember())).toEqual([localZone()]);
  client.loseConnection();
  expect(zonesIn([...client.connect(), ...client.settle()])).toEqual([]);
});

test("a stored time zone stays", () => {
  const client = new TestClient();
  client.node.notify.zone = "Pacific/Chatham";
  expect(zonesIn(client.startAsMember())).toEqual([]);
});

test("a refused time zone is not sent again with each change of the settings", () => {
  const client = new TestClient();
  client.node.override("notify", ({ zone }) => (zone ? errorFrame("bad_frame") : notifyFrame()));
  client.startAsMember();
  client.receive(notifyFrame());
  expect(zonesIn(client.takeSent())).toEqual([]);
});
