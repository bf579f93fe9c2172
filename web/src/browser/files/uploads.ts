/**
 * The files in the composers, and their uploads. An upload begins at once, and goes on when the user changes rooms.
 * These files are not in the web app's state, which is plain data, and only their names outlast a reload.
 */
import { batch, createEffect, createRoot, on } from "solid-js";
import { createMutable, unwrap } from "solid-js/store";
import { takeReusedNameWarning } from "../../machine/commands/reusedNames";
import { findComposer, sendWithFiles, showProblem } from "../../machine/files/sending";
import { focusComposer, messageTextOf } from "../../machine/messages/composer";
import { draftKey, findRoom, placeName, type Room, type State } from "../../machine/model/state";
import { fullNameQuestion } from "../../machine/people/fullNames";
import { countScalars } from "../../text/countScalars";
import { attachmentsOf, messageOfLink, type Attachment } from "../../text/fileLinks";
import { nearestFileName } from "../../text/fileNames";
import { newNonce } from "../nonce";
import type { Chat } from "../runtime";
import { saveFileNames } from "./lostFiles";
import { putFile, type NamedFile, type UploadFailure } from "./putFile";
import { watchUnsentFiles, type UnsentFiles } from "./unsentFiles";

/** The links to all files have to fit into one message. */
const FILES_MAX = 10;

/** A node takes four uploads of a user at a time. One is left for another tab. */
const RUNNING_MAX = 3;

/** A message shows its sender's own copy of an image until the node's preview has come, for this long at most. */
const OWN_COPY_MS = 60_000;

export interface Upload extends NamedFile {
  size: number;
  /** The address of the browser's own copy, if the file is an image. */
  imageUrl: string | null;
  /** The composer's text, if the file was made from it. */
  text: string | null;
  status:
    | { is: "waiting" }
    | { is: "running"; bytes: number; abort: () => void }
    | { is: "done"; link: string; warning: string | null; at: number }
    | ({ is: "failed" } & UploadFailure);
}

/** The files of one composer. */
interface Tray {
  /** Returns the room or thread. Its name changes if the room is made private. */
  room: () => Room;
  /** The room itself, also for a thread. The next user of this tab gets another object, even for the same name. */
  parent: Room | undefined;
  nonce: string;
  uploads: Upload[];
  /** The draft's text when the user pressed Enter; null unless the message waits for its uploads. */
  waitingText: string | null;
}

const instances = new WeakMap<State, Uploads>();

export function uploadsOf(chat: Chat): Uploads {
  const uploads = instances.get(chat.state) ?? createRoot(() => new Uploads(chat), null);
  instances.set(chat.state, uploads);
  return uploads;
}

class Uploads {
  private readonly all = createMutable({ trays: [] as Tray[] });
  private readonly ownCopies = new Map<string, string>();
  private readonly unsent: UnsentFiles;

  constructor(private readonly chat: Chat) {
    const { state } = chat;
    this.unsent = watchUnsentFiles(chat);
    createEffect(() => this.followState());
    saveFileNames(chat, () =>
      this.all.trays.map(({ room, uploads }) => [draftKey(room()), uploads.map(({ name }) => name)]),
    );
    createEffect(
      on(
        () => state.sessionCount,
        () => this.resume(),
      ),
    );
    addEventListener("beforeunload", (event) => this.all.trays.length > 0 && event.preventDefault());
  }

  of(room: Room): Upload[] {
    return this.trayOf(room)?.uploads ?? [];
  }

  /** Returns whether the user has sent the draft, which now waits for its uploads. */
  isWaiting(room: Room): boolean {
    return (this.trayOf(room)?.waitingText ?? null) !== null;
  }

  /** Returns whether Enter sends a message with files. An edit or a command leaves the files in the composer. */
  canSend(room: Room): boolean {
    const tray = this.trayOf(room);
    const text = tray && room.draft.editing === null ? textBeside(tray, room.draft.text) : null;
    const { connection, limits } = this.chat.state;
    return text !== null && countScalars(text) <= limits.text && connection.phase !== "ended";
  }

  /** Returns the address of the browser's own copy of an image that the user has just sent. */
  ownCopy(path: string): string | undefined {
    return this.ownCopies.get(path);
  }

  /** Attaches files of this device, or copies of the files of other messages. */
  add(room: Room, files: (File | Attachment)[], text: string | null = null): void {
    const { run } = this.chat;
    if (room.draft.editing !== null)
      return run(showProblem, room, "An edit cannot add files. Send them in a new message.");
    const fitting = files.slice(0, FILES_MAX - this.of(room).length);
    const left = files.slice(fitting.length).map(({ name }) => name);
    run((context) => {
      const composer = findComposer(context.state, room);
      if (composer) composer.note = null;
      focusComposer(context, room, false);
      const cut = fitting.find(
        ({ name }) => nearestFileName(name).normalize().length < name.normalize().length,
      );
      if (cut) showProblem(context, room, `${cut.name} is sent as ${nearestFileName(cut.name)}.`);
      if (left.length > 0)
        showProblem(
          context,
          room,
          `A message has ${FILES_MAX} files at most. Not attached: ${left.join(", ")}`,
        );
    });
    if (fitting.length === 0) return;
    const added = fitting.map((file) =>
      createMutable<Upload>({
        name: nearestFileName(file.name),
        size: file.size,
        ...(file instanceof Blob ? { blob: file } : { blob: new Blob(), original: file.path }),
        imageUrl:
          "type" in file && /^image\/(png|jpeg|gif|webp)$/.test(file.type) ? URL.createObjectURL(file) : null,
        text,
        status: { is: "waiting" },
      }),
    );
    batch(() => {
      const tray = this.trayOf(room) ?? this.addTray(room);
      // An Enter that was pressed earlier must not send these files.
      tray.waitingText = null;
      tray.uploads = [...tray.uploads, ...added];
    });
  }

  /** Cancels an upload, or takes an uploaded file out of the draft. */
  remove(room: Room, upload: Upload): void {
    const tray = this.trayOf(room);
    if (!tray) return;
    batch(() => {
      tray.waitingText = null;
      tray.uploads = tray.uploads.filter((other) => other !== upload);
      if (tray.uploads.length === 0) this.drop(tray);
      release(upload);
    });
  }

  retry(upload: Upload): void {
    upload.status = { is: "waiting" };
  }

  /** Sends the draft as soon as all its files are uploaded. Failed uploads begin again. */
  send(room: Room): void {
    const tray = this.trayOf(room);
    if (!tray) return;
    let isWarned = false;
    this.chat.run((context) => {
      const composer = findComposer(context.state, room);
      const warning =
        fullNameQuestion(context.state, room.draft.text) ?? takeReusedNameWarning(context.state, room.name);
      if (composer) composer.note = warning;
      isWarned = warning !== null;
    });
    if (isWarned) return;
    batch(() => {
      for (const upload of tray.uploads) if (upload.status.is === "failed") this.retry(upload);
      tray.room = () => room;
      tray.waitingText = room.draft.text;
    });
  }

  stopWaiting(room: Room): void {
    const tray = this.trayOf(room);
    if (tray) tray.waitingText = null;
  }

  /** Sends the draft's text as a file. The text stays in the composer until the node has the file. */
  sendAsFile(room: Room): void {
    const { text } = room.draft;
    for (const upload of this.of(room)) if (upload.text !== null) this.remove(room, upload);
    this.add(room, [new File([text], "paste.txt")], text);
    if (this.canSend(room)) this.send(room);
  }

  private addTray(room: Room): Tray {
    const parent = findRoom(this.chat.state, room.name);
    const tray = createMutable<Tray>({
      room: () => room,
      parent,
      nonce: newNonce(),
      uploads: [],
      waitingText: null,
    });
    this.all.trays = [...this.all.trays, tray];
    return tray;
  }

  private drop(tray: Tray): void {
    this.all.trays = this.all.trays.filter((other) => other !== tray);
  }

  private trayOf(room: Room): Tray | undefined {
    return this.all.trays.find((tray) => draftKey(tray.room()) === draftKey(room));
  }

  /** Runs after each change of the trays, or of the state that concerns them. */
  private followState(): void {
    const { state } = this.chat;
    for (const tray of this.all.trays) {
      const room = findComposer(state, tray.room()) ?? tray.room();
      // The user has left the room, or has signed out, or somebody else has signed in.
      if (findRoom(state, room.name) !== tray.parent)
        for (const upload of tray.uploads) this.remove(room, upload);
      else if (tray.waitingText === null) continue;
      else if (tray.waitingText !== room.draft.text || !this.canSend(room)) tray.waitingText = null;
      else if (state.me !== null && tray.uploads.every(({ status }) => status.is === "done"))
        this.finish(tray);
    }
    if (!isOnline(state)) return;
    let running = this.all.trays
      .flatMap(({ uploads }) => uploads)
      .filter(({ status }) => status.is === "running").length;
    for (const tray of this.all.trays)
      for (const upload of tray.uploads)
        if (upload.status.is === "waiting" && running++ < RUNNING_MAX) void this.start(tray, upload);
  }

  /** After a new sign-in, repeats the uploads that were cut off, and those that were made under a former uid. */
  private resume(): void {
    for (const tray of this.all.trays)
      for (const upload of tray.uploads) {
        const { status } = upload;
        const isOthers = status.is === "done" && !this.isOwnLink(tray, status.link);
        if (isOthers || (status.is === "failed" && status.code === "cut_off")) this.retry(upload);
      }
  }

  private isOwnLink({ nonce }: Tray, link: string): boolean {
    return messageOfLink(link) === `${this.chat.state.me?.uid}.${nonce}`;
  }

  private async start(tray: Tray, upload: Upload): Promise<void> {
    const { state, run } = this.chat;
    const uid = state.me?.uid;
    const stop = new AbortController();
    upload.status = { is: "running", bytes: 0, abort: () => stop.abort() };
    const to = { room: tray.room().name, nonce: tray.nonce, token: state.token ?? "" };
    const result = await putFile(upload, to, stop.signal, (bytes) => {
      if (upload.status.is === "running") upload.status = { ...upload.status, bytes };
    });
    if (stop.signal.aborted) return;
    if (state.me?.uid !== uid) return this.retry(upload);
    if ("link" in result) {
      // A message that waits for its files leaves before the composer could show the warning.
      if (result.warning !== null && tray.waitingText !== null)
        run((context) => context.showToast(`${upload.name} ${result.warning}.`, "warn"));
      return void (upload.status = { is: "done", ...result, at: Date.now() });
    }
    if (result.code === "cut_off" && !isOnline(state)) return this.retry(upload);
    const room = findComposer(state, tray.room());
    if (room?.name !== state.current) {
      const text = `${upload.name} for ${placeName(state, to.room)} was not sent. ${result.problem}`;
      run((context) => context.showToast(text, "warn"));
    }
    tray.waitingText = null;
    upload.status = { is: "failed", ...result };
  }

  private finish(tray: Tray): void {
    const { state, run } = this.chat;
    const done = tray.uploads.flatMap(({ status }) => (status.is === "done" ? [status] : []));
    const links = [...new Set(done.map(({ link }) => link))];
    const text = textBeside(tray, tray.waitingText ?? "") ?? "";
    tray.waitingText = null;
    if (countScalars(links.join("\n")) > state.limits.text)
      return run(
        showProblem,
        tray.room(),
        "Not sent: the links to these files do not fit into one message. Remove a file.",
      );
    for (const upload of tray.uploads) this.keepOwnCopy(upload);
    this.drop(tray);
    const uploadedAt = Math.min(...done.map(({ at }) => at));
    run(sendWithFiles, unwrap(tray.room()), { nonce: tray.nonce, text, links, uploadedAt });
    this.unsent.keep(
      tray.nonce,
      tray.uploads.map(({ name, blob, original }) => ({ name, blob, original })),
    );
  }

  private keepOwnCopy({ status, imageUrl }: Upload): void {
    if (status.is !== "done" || imageUrl === null) return;
    const path = attachmentsOf(messageOfLink(status.link), status.link)[0]?.path ?? "";
    this.ownCopies.set(path, imageUrl);
    setTimeout(() => {
      this.ownCopies.delete(path);
      URL.revokeObjectURL(imageUrl);
    }, OWN_COPY_MS);
  }
}

export function isOnline({ connection }: State): boolean {
  return connection.phase === "up" && connection.hasNetwork;
}

/** Returns the text that goes with the files, or null if the draft is a command. */
function textBeside({ uploads }: Tray, typed: string): string | null {
  return uploads.some(({ text }) => text === typed) ? "" : messageTextOf(typed);
}

function release({ status, imageUrl }: Upload): void {
  if (status.is === "running") status.abort();
  if (imageUrl !== null) URL.revokeObjectURL(imageUrl);
}
