import { expect, test } from "vitest";
import { initialState } from "../../machine/model/state";
import { createForm } from "./form";

const PROFILE = { name: "Ann", status: "away", rooms: ["ops"] };

/** Each test has its own user, whose forms begin unchanged. */
function openForm(initial = () => PROFILE, uid = expect.getState().currentTestName ?? "", id = "profile") {
  const state = initialState();
  state.me = { name: "ann", uid };
  return createForm(state, id, initial);
}

test("a field that the user has left alone follows a change from elsewhere, and is not sent", () => {
  let profile = PROFILE;
  const form = openForm(() => profile);
  form.set("status", "on call");
  profile = { ...PROFILE, name: "Ann Lee", status: "lunch" };
  expect(form.values()).toEqual({ name: "Ann Lee", status: "on call", rooms: ["ops"] });
  expect(form.changes()).toEqual({ status: "on call" });
});

test("a change is outdated once its field has changed elsewhere, until the user has seen that", () => {
  let profile = PROFILE;
  const form = openForm(() => profile);
  form.set("status", "on");
  profile = { ...profile, name: "Ann Lee" };
  expect(form.isOutdated()).toBe(false);
  profile = { ...profile, status: "lunch" };
  form.set("status", "on call");
  expect([form.isOutdated(), openForm(() => profile).isOutdated()]).toEqual([true, true]);
  form.markSeen();
  expect(form.isOutdated()).toBe(false);
});

test("an emptied field is a change, and one that has its value again is none", () => {
  const form = openForm();
  form.set("status", "");
  form.set("rooms", []);
  expect(form.changes()).toEqual({ status: "", rooms: [] });
  form.set("rooms", ["ops"]);
  expect(form.changes()).toEqual({ status: "" });
});

test("a form opens with its changes again, until the user discards them", () => {
  openForm().set("status", "on call");
  const reopened = openForm();
  expect([reopened.isRestored(), reopened.changes()]).toEqual([true, { status: "on call" }]);
  reopened.discard();
  expect([openForm().isRestored(), openForm().changes()]).toEqual([false, {}]);
});

test("saving keeps what the user has typed while the request was under way", () => {
  const form = openForm();
  form.set("name", "Ann Lee");
  form.set("status", "on");
  const sent = form.changes();
  form.set("status", "on call");
  form.markSaved(sent);
  expect(form.changes()).toEqual({ status: "on call" });
});

test("neither another form nor another user gets the changes", () => {
  openForm(undefined, "ann").set("status", "on call");
  expect(openForm(undefined, "ann", "another form").changes()).toEqual({});
  expect(openForm(undefined, "bob").changes()).toEqual({});
});

/** These forms keep no input: it is a secret, a single search word, or only valid for the moment. */
const WITHOUT_MODEL = {
  secrets: [
    "BecomeOwner",
    "CodeForm",
    "NewPersonForm",
    "PasswordDialog",
    "SecondFactor",
    "SignInPage",
    "Targets",
  ],
  searches: ["ForwardDialog", "JoinRoomDialog", "SearchPanel"],
  questions: ["CloseRoomDialog", "MemberQuestion", "RemindDialog"],
  keptElsewhere: ["Composer", "LandingRooms"],
};

test("every other form has the model, and says when it shows earlier input", () => {
  const views = Object.entries(
    import.meta.glob<string>("../**/*.tsx", { query: "?raw", import: "default", eager: true }),
  );
  const hasModel = (source: string) =>
    /createForm\b|createPeopleChoice\(/.test(source) && source.includes("<RestoredNote");
  const without = views
    .filter(([, source]) => /<form\b/.test(source) && !hasModel(source))
    .map(([path]) => path.replace(/.*\/|\.tsx$/g, ""));
  expect(without.sort()).toEqual(Object.values(WITHOUT_MODEL).flat().sort());
});
