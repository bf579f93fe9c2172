/**
 * Searches for messages: sends the user's query, and collects the results page by page. A new query replaces the old
 * one. The web app loads this code together with the search panel.
 */
import type { Frame, ServerFrame } from "../../protocol/frames";
import { SEARCH_RESULTS } from "../../protocol/limits";
import type { UpdateContext } from "../model/updateContext";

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

function sendSearch(context: UpdateContext, before: number | null): void {
  const { search, connection } = context.state;
  if (connection.phase !== "up") {
    search.phase = "done";
    search.problem = "There is no connection at the moment. Search again when it is back.";
    return;
  }
  search.phase = "loading";
  search.problem = null;
  const { serial } = search;
  context.ask(
    {
      type: "find",
      exclude: true,
      query: search.serverQuery,
      limit: SEARCH_RESULTS,
      ...(search.room !== null ? { room: search.room } : {}),
      ...(before !== null ? { before } : {}),
    },
    (answer, context) => {
      // The user may have begun another search meanwhile.
      if (serial === context.state.search.serial) onAnswer(context, answer);
    },
  );
}

function onAnswer(context: UpdateContext, answer: ServerFrame | null): void {
  const { search } = context.state;
  if (answer?.type === "found") return addResults(context, answer);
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
