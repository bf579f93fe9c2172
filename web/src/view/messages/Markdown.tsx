/**
 * Renders the Markdown tree as elements. No text is ever parsed as HTML, and the parser has already checked the URLs.
 */
import { createEffect, on, Show, type JSX } from "solid-js";
import { openRoom } from "../../machine/rooms/rooms";
import { currentRoom, findRoom, ownNames } from "../../machine/model/state";
import { lookForRoom } from "../../machine/rooms/unknownRooms";
import { findMentionsOf, isAddress, mentionedName } from "../../text/findMentions";
import type { Inline } from "../../text/inlineMarkdown";
import type { Block, ListItem } from "../../text/markdown";
import type { Table } from "../../text/markdownTable";
import { countLines, toPlainText } from "../../text/plainText";
import { sanitizeLine } from "../../text/sanitize";
import { FoldedBlock } from "./FoldedBlock";
import { CodeBlock } from "./CodeBlock";
import { useChat } from "../context";
import { isRightToLeft } from "../../text/direction";
import { ownGroups } from "../../machine/attention/mentions";
import { mentionsSomebody } from "../../machine/people/mentionedNames";
import { findRotation, onCallText } from "../../machine/people/onCall";
import { setOverlay } from "../../machine/panels/ui";
import { explainedName } from "../../machine/model/roomStates";

/** A block with more lines than this is folded. */
const UNFOLDED_LINES_MAX = 15;

/** All headings of messages rank just below the room's name, because their writers skip levels. */
const HEADING_LEVEL = 2;

/**
 * Renders blocks, and folds long ones unless they are `nested` in another block. A single paragraph, as in most
 * messages, needs no element around it.
 */
export function MarkdownBlocks(props: { blocks: Block[]; nested?: boolean }): JSX.Element {
  return props.blocks.map((block) => {
    const lines = props.nested ? 0 : countLines(block);
    if (lines > UNFOLDED_LINES_MAX)
      return (
        <FoldedBlock key={JSON.stringify(block)} lines={lines}>
          <BlockView block={block} />
        </FoldedBlock>
      );
    const isAlone = props.blocks.length === 1 && block.kind === "paragraph";
    return isAlone ? <InlineViews nodes={block.children} /> : <BlockView block={block} />;
  });
}

function BlockView(props: { block: Block }): JSX.Element {
  const block = props.block;
  switch (block.kind) {
    case "paragraph":
      return (
        <p>
          <InlineViews nodes={block.children} />
        </p>
      );
    case "heading":
      return (
        <p
          role="heading"
          aria-level={HEADING_LEVEL}
          class={`mt-2 mb-0.5 leading-snug font-bold first:mt-0.5 ${["text-[1.25em]", "text-[1.125em]"][block.level - 1] ?? ""}`}
        >
          <InlineViews nodes={block.children} />
        </p>
      );
    case "table":
      return <TableView table={block} />;
    case "code":
      return <CodeBlock language={block.language} text={block.text} />;
    case "quote":
      return (
        <blockquote class="my-0.5 border-s-3 border-line-strong/60 ps-3 text-muted">
          <MarkdownBlocks blocks={block.children} nested />
        </blockquote>
      );
    case "list":
      return <ListView items={block.items} />;
  }
}

/** Renders a table. Its words stay whole, so on a narrow screen it may scroll sideways. */
function TableView(props: { table: Table }): JSX.Element {
  const [header = [], ...body] = props.table.rows;
  const style = (column: number) => {
    const alignment = props.table.alignments[column];
    return { "text-align": alignment === "left" ? ("start" as const) : alignment };
  };
  return (
    <div
      class="my-1 w-fit max-w-full overflow-x-auto rounded-lg border border-line"
      tabindex="0"
      role="group"
      aria-label="Table"
    >
      <table class="text-[0.93em] wrap-normal tabular-nums">
        <thead class="bg-shade">
          <tr>
            {header.map((cell, column) => (
              <th scope="col" class="px-2.5 py-1 align-bottom font-semibold" style={style(column)}>
                <InlineViews nodes={cell} />
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {body.map((row) => (
            <tr class="border-t border-line">
              {row.map((cell, column) => (
                <td class="px-2.5 py-1 align-top" style={style(column)}>
                  <InlineViews nodes={cell} />
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

/** The check box of a task. Only an edit of the message changes it. */
function TaskBox(props: { done: boolean }): JSX.Element {
  return (
    <span
      role="img"
      aria-label={props.done ? "Done" : "To do"}
      class={`inline-block size-3.5 rounded border text-center align-middle text-2xs leading-3 font-bold ${props.done ? "border-accent bg-accent text-accent-ink" : "border-muted"}`}
    >
      {props.done ? "✓" : ""}
    </span>
  );
}

/**
 * Renders a list. Numbers and bullets are real text instead of CSS markers, so that users can copy them with the items.
 * `styles.css` positions them.
 */
function ListView(props: { items: ListItem[] }): JSX.Element {
  const items = props.items.map(({ number, done, children: [first, ...rest] }) => (
    <li value={number === "" ? undefined : number}>
      <span class="item-sign">
        {number !== "" ? `${number}.` : done === null ? "•" : <TaskBox done={done} />}
      </span>{" "}
      {number !== "" && done !== null && [<TaskBox done={done} />, " "]}
      {first?.kind === "paragraph" ? (
        <InlineViews nodes={first.children} />
      ) : (
        first && <BlockView block={first} />
      )}
      {rest.map((block) => (
        <BlockView block={block} />
      ))}
    </li>
  ));
  const digits = Math.max(...props.items.map((item) => item.number.length));
  if (digits === 0) return <ul class="items">{items}</ul>;
  // Long numbers, such as years or ticket numbers, need a wider indentation.
  return (
    <ol class="items" style={{ "--set-in": `calc(${digits}ch + 1.1em)` }}>
      {items}
    </ol>
  );
}

/** Bold text or a link's label keeps its own direction within a line, as the summary of an alert needs. */
function InlineViews(props: { nodes: Inline[] }): JSX.Element {
  return props.nodes.map((piece) =>
    "children" in piece && isRightToLeft(toPlainText([{ kind: "paragraph", children: piece.children }])) ? (
      <span class="right-to-left">
        <InlineView piece={piece} />
      </span>
    ) : (
      <InlineView piece={piece} />
    ),
  );
}

function InlineView(props: { piece: Inline }): JSX.Element {
  const piece = props.piece;
  switch (piece.kind) {
    case "text":
      return <PlainText text={piece.text} />;
    case "strong":
      return (
        <strong class="font-semibold">
          <InlineViews nodes={piece.children} />
        </strong>
      );
    case "emphasis":
      return (
        <em>
          <InlineViews nodes={piece.children} />
        </em>
      );
    case "strike":
      return (
        <s>
          <InlineViews nodes={piece.children} />
        </s>
      );
    case "code":
      return <code class="rounded bg-hover px-1 py-px font-mono text-[0.9em]">{piece.text}</code>;
    case "link":
      return (
        <>
          <a
            class="text-accent underline underline-offset-2"
            href={piece.href}
            target="_blank"
            rel="noopener noreferrer"
          >
            {isBareMessageLink(piece) ? "link to a message" : <InlineViews nodes={piece.children} />}
          </a>
          {piece.host !== null && <span class="text-[0.85em] text-muted"> ({piece.host})</span>}
        </>
      );
    case "mention":
      return <Mention run={piece.text} />;
    case "room":
      return <RoomName text={piece.text} name={piece.name} />;
  }
}

function isBareMessageLink({ href, children: [label] }: Extract<Inline, { kind: "link" }>): boolean {
  return (
    href.startsWith(`${location.origin}${location.pathname}#message=`) &&
    label?.kind === "text" &&
    label.text === href
  );
}

/** Matches the name of a private room, such as `&leads`. */
const PRIVATE_ROOM = /(?<![\p{L}\p{N}\p{M}_&])&([\p{L}\p{N}\p{M}_.-]*[\p{L}\p{N}\p{M}_])/gu;

/** Renders plain text. A private room's name, such as `&leads`, becomes a link if the user is a member of the room. */
function PlainText(props: { text: string }): JSX.Element {
  if (!props.text.includes("&")) return <TextWithMentions text={props.text} />;
  const pieces: JSX.Element[] = [];
  let at = 0;
  for (const { 0: name, index } of props.text.matchAll(PRIVATE_ROOM)) {
    pieces.push(
      <TextWithMentions text={props.text.slice(at, index)} />,
      <RoomName text={name} name={name} />,
    );
    at = index + name.length;
  }
  return [pieces, <TextWithMentions text={props.text.slice(at)} />];
}

/** Renders a text, and highlights the user's names where they count as mentions. */
function TextWithMentions(props: { text: string }): JSX.Element {
  const { state } = useChat();
  const pieces: JSX.Element[] = [];
  let at = 0;
  for (const range of findMentionsOf(ownNames(state), props.text)) {
    const name = props.text.slice(range.from, range.to);
    const isAlwaysMention = name.startsWith("@") || isAddress(props.text, range);
    pieces.push(
      props.text.slice(at, range.from),
      <>{isAlwaysMention || state.attention.bareNames ? <OwnName text={name} /> : name}</>,
    );
    at = range.to;
  }
  return at === 0 ? props.text : [pieces, props.text.slice(at)];
}

/** Shows `@ann.lee` as `@Ann Lee`, unless that full name could deceive. */
function MentionedName(props: { typed: string }): JSX.Element {
  const { state } = useChat();
  const shown = () => {
    const person = props.typed.startsWith("@") ? state.directory.byName(props.typed.slice(1)) : undefined;
    const { title, handle } = state.directory.shownName("", person?.uid);
    return title === "" || handle ? props.typed : `@${sanitizeLine(title)}`;
  };
  return <>{shown()}</>;
}

function OwnName(props: { text: string }): JSX.Element {
  return (
    <bdi class="own-mention">
      <MentionedName typed={props.text} />
    </bdi>
  );
}

/**
 * Renders a mention, which is marked only if it mentions somebody. `run` is the `@` and the name. In writing systems
 * without spaces between words, it may also include the words that follow the name. A group that rotates
 * is a button that shows who is on call.
 */
function Mention(props: { run: string }): JSX.Element {
  const { state, run } = useChat();
  if (findMentionsOf(ownNames(state), props.run).length > 0) return <TextWithMentions text={props.run} />;
  const name = mentionedName(props.run);
  const look = () => {
    const room = currentRoom(state);
    if (ownGroups(state).includes(name.toLowerCase())) return "own-mention";
    return !room || mentionsSomebody(state, room, name)
      ? "rounded bg-accent-soft px-0.5 font-medium text-accent"
      : "";
  };
  const marked = () => (
    <bdi class={look()}>
      <MentionedName typed={name} />
    </bdi>
  );
  return (
    <>
      <Show when={findRotation(state, name)} fallback={marked()}>
        {(group) => (
          <button
            type="button"
            class="cursor-pointer rounded select-text hover:underline"
            aria-haspopup="dialog"
            title={sanitizeLine(onCallText(state, group()))}
            onClick={() => run(setOverlay, { kind: "groups", name: group().name })}
          >
            {marked()}
          </button>
        )}
      </Show>
      {props.run.slice(name.length)}
    </>
  );
}

/** Renders the name of a room as a link if the web app knows such a room, otherwise as text. */
function RoomName(props: { text: string; name: string }): JSX.Element {
  const { state, run } = useChat();
  const name = props.name.toLowerCase();
  const known = () =>
    findRoom(state, name) !== undefined ||
    state.otherRooms.some((other) => other.name === name) ||
    Boolean(explainedName(state, name));
  createEffect(
    on(
      () => state.hasRoomList,
      (hasList) => hasList && !known() && run(lookForRoom, name),
    ),
  );
  return (
    <>
      {known() ? (
        <a
          class="font-medium text-accent hover:underline"
          href={`#${encodeURIComponent(name)}`}
          onClick={(event) => {
            event.preventDefault();
            run(openRoom, name);
          }}
        >
          {props.text}
        </a>
      ) : (
        props.text
      )}
    </>
  );
}
