/** The context that all views share: the state of the web app, and `run`, with which they change it. */
import { createContext, useContext } from "solid-js";
import type { Chat } from "../browser/runtime";

export interface ViewContext extends Chat {
  systemDark: () => boolean;
}

export const ChatContext = createContext<ViewContext>();

export function useChat(): ViewContext {
  const chat = useContext(ChatContext);
  if (!chat) throw new Error("a view outside of the web app");
  return chat;
}
