/** The Administration view, and the dialogs that show one of its lists or changes by itself. */
import { onCleanup, Show, untrack, type JSX } from "solid-js";
import type { Overlay } from "../../machine/model/state";
import type { FormValues, ListName } from "../../protocol/generated";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { AccountDialog, useClose } from "../parts/accountParts";
import { SectionsView } from "../parts/SectionsView";
import { Change } from "./Change";
import { List } from "./List";
import { Status } from "./Status";
import { restoreCommand } from "../../machine/model/failures";
import { isAdministrator } from "../../machine/people/personActions";

const TITLES: Record<ListName, string> = {
  people: "People",
  invitations: "Invitations",
  rooms: "Rooms",
  groups: "Groups",
  shifts: "On call",
  pages: "Pages",
  apps: "Apps and webhooks",
  audit_log: "Audit log",
  settings: "Team settings",
  status: "Status",
};

export function Administration(props: { overlay: Extract<Overlay, { kind: "admin" }> }): JSX.Element {
  const { state } = useChat();
  const sections = () =>
    (Object.keys(TITLES) as ListName[]).map((list) => ({
      title: TITLES[list],
      overlay: { kind: "admin", list } as const,
      isShown: list === props.overlay.list,
    }));
  return (
    <Show when={isAdministrator(state.rank)} fallback={<NoLongerAdministrator />}>
      <SectionsView title="Administration" sections={sections()} class="w-[74rem]">
        <Show when={props.overlay.list !== "status" && props.overlay} keyed fallback={<Status />}>
          {(shown) => (
            <List list={shown.list} title={TITLES[shown.list]} filter={shown.filter} row={shown.row} />
          )}
        </Show>
      </SectionsView>
    </Show>
  );
}

function NoLongerAdministrator(): JSX.Element {
  return (
    <AccountDialog title="Administration">
      <p role="alert" class="text-sm">
        You are no longer an administrator.
      </p>
    </AccountDialog>
  );
}

export function ShiftsDialog(): JSX.Element {
  return (
    <AccountDialog title="On call" class="w-[62rem]">
      <List list="shifts" title="On call" />
    </AccountDialog>
  );
}

export function RoomAuditDialog(props: { room: string }): JSX.Element {
  return (
    <AccountDialog title={`Audit log of ${sanitizeLine(props.room)}`} class="w-[52rem]">
      <List list="audit_log" title="Audit log" scope={`room:${props.room}`} />
    </AccountDialog>
  );
}

/**
 * The change of a slash command, with the node's question and result. If the change has failed, the command returns to
 * its composer when the dialog closes.
 */
export function ChangeDialog(props: {
  title: string;
  change: FormValues;
  isConfirmed?: true | undefined;
}): JSX.Element {
  const { state, run } = useChat();
  const close = useClose();
  const command = untrack(() => (state.overlay.kind === "change" ? state.overlay.command : undefined));
  let hasFailed = false;
  onCleanup(() => command && hasFailed && queueMicrotask(() => run(restoreCommand, command)));
  return (
    <AccountDialog title={props.title} class="w-[34rem]">
      <Change
        form={{ label: "", change: props.change, fields: [] }}
        isConfirmed={props.isConfirmed}
        close={close}
        onOutcome={(isFailure) => (hasFailed = isFailure)}
      />
    </AccountDialog>
  );
}
