/**
 * The parts of the page that are not needed for its first rendering, such as Markdown and menus. `loadDeferred.ts`
 * loads them together, as one file, shortly after the start.
 */
import type { JSX } from "solid-js";
import { parseMarkdown } from "../text/markdown";
import { MarkdownBlocks } from "./Markdown";

export { handleRareFrames } from "../machine/rareFrames";
export { submitComposer } from "../machine/slashCommands";
export { toOneLine, toPreview } from "../text/oneLine";
export { showUnreadBadge } from "./badge";
export { ComposerBars } from "./ComposerBars";
export { copyMessages } from "./copyMessages";
export { DraftMark } from "./DraftMark";
export { onListKey } from "./list/keyboard";
export { JumpButtons } from "./JumpButtons";
export { MessageActions } from "./MessageActions";
export { Reactions } from "./Reactions";
export { RetentionLabel } from "./RetentionLabel";
export { RoomMenu, UserMenu } from "./MoreMenu";
export { NoRoom } from "./NoRoom";
export { NoticeRow } from "./NoticeRow";
export { OfflineBar } from "./OfflineBar";
export { PeoplePanel } from "./PeoplePanel";
export { PersonMenu } from "./PersonMenu";
export { SendFailure } from "./SendFailure";
export { TopicField } from "./TopicField";
export { TypingIndicator } from "./TypingIndicator";
export { UnsentTexts } from "./UnsentTexts";

/** Renders a message's text as Markdown. */
export function renderMarkdown(text: string): JSX.Element {
  return <MarkdownBlocks blocks={parseMarkdown(text)} />;
}
