// Made from src/protocol by `CHAT_BLESS=1 cargo test -p chat-protocol typescript`. Not to be edited.

/** The first name of each command. */
export type CommandName =
  | "msg"
  | "join"
  | "leave"
  | "rooms"
  | "search"
  | "mentions"
  | "threads"
  | "reply"
  | "edit"
  | "pins"
  | "remind"
  | "saved"
  | "page"
  | "ack"
  | "resolve"
  | "pages"
  | "oncall"
  | "pause"
  | "status"
  | "dnd"
  | "next"
  | "read"
  | "readall"
  | "unread"
  | "also"
  | "thread"
  | "follow"
  | "unfollow"
  | "replies"
  | "react"
  | "delete"
  | "me"
  | "files"
  | "forward"
  | "pin"
  | "unpin"
  | "save"
  | "lost"
  | "link"
  | "open"
  | "resend"
  | "discard"
  | "who"
  | "whois"
  | "invite"
  | "group"
  | "ignore"
  | "topic"
  | "create"
  | "add"
  | "expel"
  | "moderator"
  | "room"
  | "remove"
  | "retain"
  | "fullname"
  | "picture"
  | "away"
  | "back"
  | "notify"
  | "favourite"
  | "mute"
  | "quiet"
  | "offline"
  | "theme"
  | "settings"
  | "password"
  | "nick"
  | "whoami"
  | "code"
  | "codes"
  | "devices"
  | "signout"
  | "logout"
  | "2fa"
  | "former"
  | "app"
  | "hook"
  | "admin"
  | "silence"
  | "private"
  | "team"
  | "people"
  | "rename"
  | "external"
  | "reset"
  | "ban"
  | "unban"
  | "erase"
  | "role"
  | "access"
  | "audit"
  | "health"
  | "help"
  | "trial";

export interface Command {
  /** The names that the user can type after the slash. */
  names: [CommandName, ...string[]];
  /** More words are refused, so that no command acts on something other than what was typed. */
  wordsMax: number;
}

export const COMMANDS: Command[] = [
  { names: ["msg","query","q","m","dm"], wordsMax: Infinity },
  { names: ["join","j"], wordsMax: 1 },
  { names: ["leave","part","close"], wordsMax: 1 },
  { names: ["rooms","list"], wordsMax: 0 },
  { names: ["search","find","s","lastlog"], wordsMax: Infinity },
  { names: ["mentions"], wordsMax: 0 },
  { names: ["threads"], wordsMax: 0 },
  { names: ["reply","r"], wordsMax: Infinity },
  { names: ["edit","e"], wordsMax: Infinity },
  { names: ["pins"], wordsMax: 0 },
  { names: ["remind"], wordsMax: Infinity },
  { names: ["saved"], wordsMax: 0 },
  { names: ["page","urgent"], wordsMax: Infinity },
  { names: ["ack"], wordsMax: Infinity },
  { names: ["resolve"], wordsMax: Infinity },
  { names: ["pages"], wordsMax: Infinity },
  { names: ["oncall"], wordsMax: 0 },
  { names: ["pause"], wordsMax: Infinity },
  { names: ["status"], wordsMax: Infinity },
  { names: ["dnd"], wordsMax: Infinity },
  { names: ["next"], wordsMax: 0 },
  { names: ["read"], wordsMax: 1 },
  { names: ["readall"], wordsMax: 0 },
  { names: ["unread"], wordsMax: 0 },
  { names: ["also"], wordsMax: Infinity },
  { names: ["thread"], wordsMax: 0 },
  { names: ["follow"], wordsMax: 0 },
  { names: ["unfollow"], wordsMax: 0 },
  { names: ["replies"], wordsMax: 1 },
  { names: ["react"], wordsMax: Infinity },
  { names: ["delete"], wordsMax: 1 },
  { names: ["me"], wordsMax: Infinity },
  { names: ["files"], wordsMax: 0 },
  { names: ["forward"], wordsMax: 1 },
  { names: ["pin"], wordsMax: 0 },
  { names: ["unpin"], wordsMax: 0 },
  { names: ["save"], wordsMax: 0 },
  { names: ["lost"], wordsMax: 1 },
  { names: ["link"], wordsMax: 0 },
  { names: ["open"], wordsMax: 1 },
  { names: ["resend"], wordsMax: 0 },
  { names: ["discard"], wordsMax: 0 },
  { names: ["who","names","members"], wordsMax: 0 },
  { names: ["whois","whowas"], wordsMax: 1 },
  { names: ["invite"], wordsMax: Infinity },
  { names: ["group"], wordsMax: Infinity },
  { names: ["ignore"], wordsMax: 1 },
  { names: ["topic"], wordsMax: Infinity },
  { names: ["create"], wordsMax: Infinity },
  { names: ["add"], wordsMax: Infinity },
  { names: ["expel","kick"], wordsMax: Infinity },
  { names: ["moderator","manager"], wordsMax: Infinity },
  { names: ["room"], wordsMax: Infinity },
  { names: ["remove"], wordsMax: 1 },
  { names: ["retain","retention"], wordsMax: Infinity },
  { names: ["fullname"], wordsMax: Infinity },
  { names: ["picture"], wordsMax: 1 },
  { names: ["away"], wordsMax: 0 },
  { names: ["back"], wordsMax: 0 },
  { names: ["notify"], wordsMax: Infinity },
  { names: ["favourite","star"], wordsMax: 1 },
  { names: ["mute"], wordsMax: Infinity },
  { names: ["quiet"], wordsMax: Infinity },
  { names: ["offline"], wordsMax: 1 },
  { names: ["theme"], wordsMax: 1 },
  { names: ["settings"], wordsMax: 0 },
  { names: ["password","passwd"], wordsMax: Infinity },
  { names: ["nick"], wordsMax: 1 },
  { names: ["whoami"], wordsMax: 0 },
  { names: ["code"], wordsMax: Infinity },
  { names: ["codes"], wordsMax: 0 },
  { names: ["devices"], wordsMax: 0 },
  { names: ["signout"], wordsMax: 1 },
  { names: ["logout"], wordsMax: 0 },
  { names: ["2fa"], wordsMax: 1 },
  { names: ["former"], wordsMax: 0 },
  { names: ["app","apps"], wordsMax: Infinity },
  { names: ["hook","webhook"], wordsMax: 1 },
  { names: ["admin","administration"], wordsMax: Infinity },
  { names: ["silence"], wordsMax: Infinity },
  { names: ["private"], wordsMax: Infinity },
  { names: ["team"], wordsMax: 0 },
  { names: ["people"], wordsMax: Infinity },
  { names: ["rename"], wordsMax: 3 },
  { names: ["external"], wordsMax: Infinity },
  { names: ["reset"], wordsMax: 1 },
  { names: ["ban","deactivate"], wordsMax: Infinity },
  { names: ["unban"], wordsMax: 1 },
  { names: ["erase"], wordsMax: 2 },
  { names: ["role","rank"], wordsMax: 2 },
  { names: ["access"], wordsMax: Infinity },
  { names: ["audit"], wordsMax: 0 },
  { names: ["health"], wordsMax: 0 },
  { names: ["help","h","?"], wordsMax: Infinity },
  { names: ["trial"], wordsMax: 1 },
];
