/**
 * Searches for messages: sends the user's query, and collects the results page by page. A new query replaces the old
 * one. The web app loads this code together with the search panel.
 */
import type { Frame, ServerFrame, WireMessage } from "../../protocol/frames";
import { SEARCH_RESULTS } from "../../protocol/limits";
import type { ChangePosition } from "../model/listChanges";
import type { SearchState } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { catchUp } from "./changesSince";

/**
 * Starts a search. `query` is what the user typed. `serverQuery` is the same query, but with its dates converted to the
 * numbers that the server expects.
 */
export function startSearch(
  context: UpdateContext,
  query: string,
  serverQuery: string,
  room: string | null,
): void {
  const { search } = context.state;
  const trimmed = query.trim();
  Object.assign(search, {
    query: trimmed,
    serverQuery: serverQuery.trim(),
    room,
    results: [],
    more: false,
    partial: false,
    notes: [],
    problem: null,
    phase: "idle",
  });
  search.serial++;
  if (trimmed !== "") sendSearch(context, null);
}

export function loadMoreResults(context: UpdateContext): void {
  const { search } = context.state;
  const last = search.results.at(-1);
  if (last && search.more && search.phase === "done") sendSearch(context, last.ts);
}

/**
 * Asks again for the results that are listed, to drop those that are gone or no longer match. It adds none, so that the
 * rows do not move while the user reads them.
 */
export function refreshResults(context: UpdateContext): void {
  const newest = context.state.search.results[0];
  if (newest && context.state.connection.phase === "up") refreshPage(context, newest.ts + 1);
}

function refreshPage(context: UpdateContext, before: number): void {
  const { search, listChanges: askedAt } = context.state;
  const { serial } = search;
  context.ask(findRequest(search, before), (answer, context) => {
    const { search } = context.state;
    // An incomplete index may lack messages that exist.
    if (serial !== search.serial || answer?.type !== "found" || answer.indexed === false) return;
    const oldest = answer.more ? (answer.messages.at(-1)?.ts ?? before) : 0;
    const found = new Map(currentMessages(answer, askedAt).map((message) => [message.id, message]));
    search.results = search.results.flatMap((result) => {
      if (result.ts >= before || result.ts < oldest) return result;
      const fresh = found.get(result.id);
      if (!fresh) return [];
      // An unchanged result keeps its row, and with that the focus.
      return fresh.text === result.text && fresh.room === result.room ? result : fresh;
    });
    if (oldest < before && search.results.some(({ ts }) => ts < oldest)) refreshPage(context, oldest);
  });
}

function findRequest({ serverQuery, room }: SearchState, before: number | null) {
  return {
    type: "find",
    exclude: true,
    query: serverQuery,
    limit: SEARCH_RESULTS,
    ...(room !== null ? { room } : {}),
    ...(before !== null ? { before } : {}),
  } as const;
}

function currentMessages({ messages }: Frame<"found">, askedAt: ChangePosition): WireMessage[] {
  return messages.filter((message) => catchUp(message, askedAt));
}

function sendSearch(context: UpdateContext, before: number | null): void {
  const { search, connection, listChanges: askedAt } = context.state;
  if (connection.phase !== "up") {
    search.phase = "done";
    search.problem = "There is no connection at the moment. Search again when it is back.";
    return;
  }
  search.phase = "loading";
  search.problem = null;
  const { serial } = search;
  context.ask(findRequest(search, before), (answer, context) => {
    // The user may have begun another search meanwhile.
    if (serial === context.state.search.serial) onAnswer(context, answer, askedAt);
  });
}

function onAnswer(context: UpdateContext, answer: ServerFrame | null, askedAt: ChangePosition): void {
  const { search } = context.state;
  if (answer?.type === "found")
    return addResults(context, { ...answer, messages: currentMessages(answer, askedAt) });
  search.phase = "done";
  search.problem = answer?.type === "error" ? explainError(answer) : "The server did not answer. Try again.";
}

function addResults(context: UpdateContext, frame: Frame<"found">): void {
  const { search } = context.state;
  const knownIds = new Set(search.results.map((message) => message.id));
  const newResults = frame.messages.filter((message) => !knownIds.has(message.id));
  if (knownIds.size === 0) search.notes = frame.notes ?? [];
  search.results.push(...newResults);
  // Stops the pagination if the response had no new result, because the next request would be identical to the last.
  search.more = frame.more && newResults.length > 0;
  search.partial = frame.indexed === false;
  search.phase = "done";
}

function explainError(error: Frame<"error">): string {
  switch (error.code) {
    case "rate_limited":
      return "Too many searches at once. Try again in a moment.";
    case "unavailable":
    case "internal":
      return "The search does not work at the moment. Try again later.";
    default:
      return error.message.replace(/^field "query": /i, "");
  }
}
