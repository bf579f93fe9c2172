/** Converts the messages and message updates of the protocol to the form in which the web app holds them. */
import type { WireMessage, WireUpdate } from "../../protocol/frames";
import type { Message, MessageChange } from "./state";

/** Converts a message from the protocol's form to the web app's. */
export function fromWire(wireMessage: WireMessage): Message {
  return {
    kind: "message",
    id: wireMessage.id,
    nonce: wireMessage.nonce,
    from: wireMessage.from,
    uid: wireMessage.uid,
    ts: wireMessage.ts,
    origin: wireMessage.origin,
    seq: wireMessage.seq,
    text: wireMessage.deleted ? "" : (wireMessage.text ?? ""),
    replyTo: wireMessage.reply_to ?? null,
    edited: wireMessage.edited ?? null,
    deleted: wireMessage.deleted ?? false,
    reactions: wireMessage.deleted ? {} : (wireMessage.reactions ?? {}),
    late: wireMessage.late ?? false,
    status: "sent",
    problem: null,
  };
}

export function changeOf(update: WireUpdate): MessageChange {
  return {
    ...(update.text !== undefined ? { text: update.text, edited: update.edited ?? update.ts } : {}),
    ...(update.deleted ? { deleted: true } : {}),
    ...(update.reactions ? { reactions: update.reactions } : {}),
  };
}
