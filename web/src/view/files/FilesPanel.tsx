/** The files of the current room, the newest first. */
import { createSignal, For, onCleanup, Show, type JSX } from "solid-js";
import { isIgnored } from "../../machine/attention/ignoring";
import { placeName, type Room } from "../../machine/model/state";
import { isSentMessage } from "../../machine/model/timeline";
import { setPanel } from "../../machine/panels/ui";
import { jumpToMessage } from "../../machine/rooms/jump";
import type { WireMessage } from "../../protocol/frames";
import { attachmentsOf, type Attachment } from "../../text/fileLinks";
import { formatSize } from "../../text/fileNames";
import { sanitizeLine } from "../../text/sanitize";
import { serverUrl } from "../../transport/address";
import { useChat } from "../context";
import { useRequests } from "../parts/accountParts";
import { formatClock, formatDay } from "../parts/displayTime";
import type { CardPage } from "../parts/liveList";
import { MessageCards } from "../parts/MessageCards";
import { SidePanel } from "../parts/SidePanel";
import { DownloadLink, isPlainClick, viewImage } from "./fileParts";
import { Thumbnail } from "./Thumbnail";
import { Bubble } from "../parts/icons";

/** Building an index can take minutes, so the pauses between the loads of an incomplete list double up to this. */
const INCOMPLETE_PAUSE_MS_MAX = 30_000;

const filesOf = ({ id, text = "" }: { id: string; text?: string | undefined }) => attachmentsOf(id, text);

export function FilesPanel(props: { room: Room }): JSX.Element {
  const { state, run } = useChat();
  const { request, problem } = useRequests();
  const [isIncomplete, setIncomplete] = createSignal(false);
  const [incompleteLoads, setIncompleteLoads] = createSignal(0);
  let listed: Attachment[] = [];
  let timer: ReturnType<typeof setTimeout> | undefined;
  onCleanup(() => clearTimeout(timer));
  const load = async (before: number | undefined): Promise<CardPage | null> => {
    const page = await request("room_files", {
      type: "room_files",
      room: props.room.name,
      ...(before === undefined ? {} : { before }),
    });
    if (!page) return null;
    setIncomplete(!page.indexed);
    clearTimeout(timer);
    const pauseMs = Math.min(INCOMPLETE_PAUSE_MS_MAX, 100 * 2 ** incompleteLoads());
    if (!page.indexed) timer = setTimeout(() => setIncompleteLoads((count) => count + 1), pauseMs);
    const messages = page.messages.filter(({ from, uid }) => !isIgnored(state, from, uid));
    listed = [...(before === undefined ? [] : listed), ...messages.flatMap(filesOf)];
    return { messages, next: page.more ? page.messages.at(-1)?.ts : undefined };
  };
  // The list is loaded again when a file comes or goes among the room's loaded messages, and until it is complete.
  const membership = () => {
    const files = props.room.timeline.filter(isSentMessage).flatMap(filesOf);
    return [incompleteLoads(), files.length, files.at(-1)?.path];
  };
  return (
    <SidePanel title="Files" detail={sanitizeLine(placeName(state, props.room.name))}>
      <Show when={isIncomplete()}>
        <p class="px-4 pt-2 text-xs text-muted">
          The server is still indexing messages. There may be more files.
        </p>
      </Show>
      <MessageCards
        load={load}
        messagesOf={(message) => [message]}
        membership={membership}
        problem={problem()}
        empty="There are no files here yet. Paste or drop one, or choose the paperclip."
      >
        {(message) => (
          <For each={filesOf(message)}>
            {(file) => <FileRow file={file} message={message} view={() => run(viewImage, file, listed)} />}
          </For>
        )}
      </MessageCards>
    </SidePanel>
  );
}

function FileRow(props: { file: Attachment; message: WireMessage; view: () => void }): JSX.Element {
  const { state, run } = useChat();
  const name = () => sanitizeLine(props.file.name);
  const when = () => (formatDay(props.message.ts) === "Today" ? formatClock : formatDay)(props.message.ts);
  const showMessage = () => {
    const { room, id } = props.message;
    // On narrow screens, the panel covers the room.
    if (!matchMedia("(min-width: 64rem)").matches) run(setPanel, "none");
    run(jumpToMessage, room, id);
  };
  return (
    <div class="flex items-center gap-0.5">
      <a
        class="flex min-w-0 flex-1 items-center gap-2.5 rounded-lg p-1.5 hover:bg-hover"
        href={serverUrl(props.file.path)}
        target="_blank"
        title={name()}
        onClick={(event) => {
          if (props.file.pixels === null || !isPlainClick(event)) return;
          event.preventDefault();
          props.view();
        }}
      >
        <span class="flex size-11 flex-none items-center justify-center overflow-hidden rounded-lg bg-shade text-muted ring-1 ring-line">
          <Thumbnail file={props.file} />
        </span>
        <span class="min-w-0">
          <span class="remote block truncate text-sm font-medium">{name()}</span>
          <span class="block truncate text-xs text-muted">
            <span class="remote">
              {sanitizeLine(state.directory.markedName(props.message.from, props.message.uid))}
            </span>{" "}
            · {when()} · {formatSize(props.file.size)}
          </span>
        </span>
      </a>
      <button
        class="icon-button"
        aria-label={`Show the message with ${name()}`}
        title="Show the message"
        onClick={showMessage}
      >
        <Bubble />
      </button>
      <DownloadLink file={props.file} />
    </div>
  );
}
