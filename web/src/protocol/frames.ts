/**
 * The frames of the chat protocol, version 1. `generated.ts` contains their types, made from the server's Rust sources;
 * this file gives them the names that the web app uses.
 */
import type {
  AnswerTypes,
  ClientFrame as GeneratedClientFrame,
  Message,
  MessageUpdate,
  Re,
  ServerFrame as GeneratedServerFrame,
  UserInfo,
  VersionVector,
} from "./generated";

export type { ErrorCode, Limits, RoomInfo } from "./generated";
/** A frame from the server. The web bridge (the web server) sends `no_node` when it reaches no chat node. */
export type ServerFrame = (GeneratedServerFrame & { re?: Re }) | { type: "no_node" };
export type Vector = VersionVector;
export type UserRef = UserInfo;
/** A message as the server sends it, with its edits and reactions applied. */
export type WireMessage = Message;
/** A change to a message: an edit, a deletion, or an update of its reactions. */
export type WireUpdate = MessageUpdate;

export type FrameType = ServerFrame["type"];
export type Frame<T extends FrameType> = Extract<ServerFrame, { type: T }>;

/** A frame to the server. `re` is a request id, which the server echoes in its response. */
export type ClientFrame = GeneratedClientFrame & { re?: Re };
/** The types of the frames that answer a request, unless the server rejects it. */
export type AnswerType<R extends ClientFrame> = AnswerTypes[R["type"]];
export type AnswerTo<R extends ClientFrame> = Frame<AnswerType<R> | "error">;
