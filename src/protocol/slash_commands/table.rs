//! The table of slash commands, in the order and under the headings of the help.
//!
//! A row has the variant of the clients' enums, the names, the arguments, the greatest number of words, and the help.
//! Behind `=>` stand the clients that have the command, in the order `terminal`, `web`, `telnet`, `irc`. A client's
//! braces hold the columns of [`SlashCommand`] in which it differs.
//!
//! The terminal client and the web app have the same commands, unless a comment gives a reason.

use super::{ANY_WORDS, SlashCommand};

slash_commands! {
    "Every day" {
        Msg ["msg", "query", "q", "m", "dm"] "NAME[,NAME…] [TEXT]", ANY_WORDS, "direct message to one person, to several, or to yourself"
            => terminal {}
               web {}
               telnet { names: &["msg", "m", "dm"], arguments: "NAME TEXT", help: "send a direct message" };
        Join ["join", "j"] "ROOM", ANY_WORDS, "join a room (channel), or create one with this name"
            => terminal {}
               web { words_max: 1 }
               telnet { help: "join a room, or create one; /query NAME talks with one person" };
        // Telnet's /msg needs a text, so this other name of it has its own row.
        Query ["query"] "NAME", 1, "talk with one person, as /join @NAME does"
            => telnet { has_line_in_help: false };
        Leave ["leave", "part", "close"] "[ROOM]", 1, "leave a room, or close a conversation"
            => terminal {} web {} telnet {};
        Rooms ["rooms", "list"] "", 0, "all rooms (channels)"
            => terminal {} web {} telnet {};
        Search ["search", "find", "s", "lastlog"] "[WORDS]", ANY_WORDS, "search messages; filters: from: in: has: on: before: after:"
            => terminal {}
               web {}
               telnet { arguments: "WORDS", help: "search messages by words, \"phrases\", dep*, from:NAME, in:ROOM, has:link, on:yesterday, before:2026-11-01" }
               irc { arguments: "WORDS", help: "search messages; from:NICK, in:ROOM and before:DATE narrow it" };
        // The terminal client and the web app load older messages when the user scrolls.
        History ["history"] "[N|more]", 1, "the newest messages again; more shows older ones"
            => telnet {} irc { arguments: "ROOM|NICK [NUMBER|more]" };
        Mentions ["mentions"] "", 0, "mentions and replies in all rooms"
            => terminal {} web {};
        Threads ["threads"] "", 0, "the threads that you follow"
            => terminal {} web {};
        Reply ["reply", "r"] "TEXT", ANY_WORDS, "reply to the marked message, or to the newest of somebody else"
            => terminal {} web { help: "reply to the newest message of somebody else" };
        Edit ["edit", "e"] "[TEXT]", ANY_WORDS, "edit your last message"
            => terminal {} web {};
        Pins ["pins"] "", 0, "pinned messages of this room"
            => terminal {}
               web {}
               telnet {}
               irc { arguments: "ROOM|NICK", help: "pinned messages of a room or conversation" };
        Remind ["remind"] "WHEN [TEXT]", ANY_WORDS, "be reminded of the text, or of the newest message: 30m, in 2 hours, 14:00, tomorrow or monday 09:00"
            => terminal {} web {};
        Saved ["saved"] "", 0, "your saved messages and reminders"
            => terminal {} web {};
        Urgent ["page", "urgent"] "TEXT", ANY_WORDS, "page the mentioned people repeatedly, until one acknowledges"
            => terminal {} web {} telnet {} irc { arguments: "ROOM|NICK TEXT" };
        Ack ["ack"] "[WORDS|all] [TIME|@NAME]", ANY_WORDS, "acknowledge the page that is shown, the one with these words, or all; 30m or 08:00 snoozes it until then; @NAME hands it over"
            => terminal {}
               web {}
               telnet { help: "acknowledge or snooze (30m) a page, or hand it over; /resolve [WORDS] ends one, /pages [WORDS] lists them" }
               irc { help: "acknowledge the page that was shown last, the one with these words, or all; 30m or 08:00 snoozes it until then; @NAME hands it over" };
        Resolve ["resolve"] "[WORDS]", ANY_WORDS, "resolve the page that you have sent or acknowledged, or the one with these words"
            => terminal {} web {} telnet { has_line_in_help: false } irc {};
        Pages ["pages"] "[WORDS]", ANY_WORDS, "the list of pages: their state, who took them and when; filters: state: since:"
            => terminal {}
               web {}
               telnet { has_line_in_help: false, help: "list the open and the acknowledged pages" }
               irc { help: "list the open and the acknowledged pages" };
        OnCall ["oncall"] "[WORDS]", ANY_WORDS, "the on-call schedule, with its rotations and escalations; cover (override, swap) a shift"
            => terminal {} web { arguments: "", words_max: 0 };
        Pause ["pause"] "APP TIME|off [WORDS]", ANY_WORDS, "maintenance: an app's alerts, or those with these words, page nobody for 2h or until 23:30; off ends the pause"
            => terminal {} web {};
        Status ["status"] "[--for WHEN] [TEXT]", ANY_WORDS, "show or set your status, with --for until that time; - clears it"
            => terminal {} web {};
        Dnd ["dnd"] "[1h|off]", ANY_WORDS, "do not disturb: pause (snooze) notifications on all your devices"
            => terminal {} web {};
    }

    "Catching up" {
        Next ["next"] "", 0, "next unread room or thread, mentions first"
            => terminal {} web {};
        Read ["read"] "[ROOM]", 1, "mark a room as read"
            => terminal {} web {};
        ReadAll ["readall"] "", 0, "mark all rooms as read"
            => terminal {} web {};
        Unread ["unread"] "", 0, "mark the newest message as unread"
            => terminal {} web {};
    }

    "Messages, files, threads and pins" {
        Also ["also"] "[TEXT]", ANY_WORDS, "reply, and also send the reply to the room; without a text, your last reply"
            => terminal {} web {};
        Thread ["thread"] "", 0, "open the newest thread"
            => terminal {} web { help: "open the newest message's thread" };
        Follow ["follow"] "", 0, "follow this thread: each reply notifies you"
            => terminal {} web {};
        Unfollow ["unfollow"] "", 0, "stop following this thread"
            => terminal {} web {};
        Replies ["replies"] "[fold|show]", 1, "fold replies into their threads, or show them"
            => terminal {} web {};
        React ["react"] "EMOJI", ANY_WORDS, "react to the newest message, or remove your reaction"
            => terminal {} web {};
        Delete ["delete"] "[NAME]", 1, "delete your last message, or a person's"
            => terminal {} web {};
        Me ["me"] "TEXT", ANY_WORDS, "say what you are doing, in italics"
            => terminal {} web {} telnet {};
        // The web app cannot read a path. There, the paper clip, pasting and dropping attach files.
        File ["file", "attach", "upload"] "PATH", ANY_WORDS, "attach a file to your next message"
            => terminal {};
        Files ["files"] "", 0, "the files of this room"
            => terminal {} web {};
        Forward ["forward"] "ROOM", 1, "forward the newest message with its files to a room, or to @NAME"
            => terminal {} web {};
        Pin ["pin"] "", 0, "pin the newest message"
            => terminal {} web {};
        Unpin ["unpin"] "", 0, "unpin the newest pinned message"
            => terminal {} web {};
        Save ["save"] "", 0, "save the newest message for later, or unsave it"
            => terminal {} web {};
        Lost ["lost"] "[resend|dismiss]", 1, "the messages that a restore from a backup has lost; send yours again"
            => terminal {} web {};
        Link ["link"] "", 0, "copy a link (URL) to the newest message"
            => terminal {} web {};
        Open ["open"] "[LINK|ID]", 1, "go to the message that a link leads to, or that has this ID"
            => terminal {} web {};
        Resend ["resend"] "", 0, "send failed messages again"
            => terminal {} web {};
        Discard ["discard"] "", 0, "discard failed messages"
            => terminal {} web {};
    }

    "People and rooms" {
        Who ["who", "names", "members"] "", 0, "the members of this room, online or not"
            => terminal {}
               web {}
               telnet { arguments: "[ROOM]", help: "who is online in this room, or in another" }
               irc { arguments: "[ROOM|WORDS]", help: "list the people of the chat or of a room, online or not, or find one" };
        Whois ["whois", "whowas"] "NAME", 1, "show a person's profile"
            => terminal {} web {};
        Invite ["invite"] "[NAME…|ROOM…]", ANY_WORDS, "bring people into this room; with rooms or nothing: an invitation to the chat; add external [until DATE] for an outsider"
            => terminal {} web {};
        Group ["group"] "[NAME [PERSON…|off]]", ANY_WORDS, "groups such as @oncall; for administrators: create one or set its people; off deletes it"
            => terminal {} web {} telnet {} irc { arguments: "[NAME NICK…|NAME off]" };
        Ignore ["ignore"] "[NAME]", 1, "hide a person's messages, or show them again"
            => terminal {} web {};
        Topic ["topic"] "[TEXT]", ANY_WORDS, "show or set the room's topic; - clears it"
            => terminal {} web {} telnet { help: "show or set the room's topic" };
        Create ["create"] "&ROOM [NAME…]", ANY_WORDS, "create a private room, which only you and these people see"
            => terminal {}
               web {}
               telnet { arguments: "&ROOM", help: "create a private room; /add NAME adds somebody, /expel NAME removes them" }
               irc { arguments: "&ROOM", help: "create a private room; /invite adds people" };
        Add ["add"] "NAME…", ANY_WORDS, "add people to this private room; they can read its history"
            => terminal {}
               web { help: "add people to this room; they can read its history" }
               telnet { has_line_in_help: false };
        // Telnet asks for no confirmation, so it would take the reason of an IRC user's `/kick NAME REASON` for more names.
        Expel ["expel", "kick"] "NAME…", ANY_WORDS, "remove somebody, or yourself, from this private room"
            => terminal {} web {} telnet { names: &["expel"], has_line_in_help: false };
        Moderator ["moderator", "manager"] "NAME…", ANY_WORDS, "make a member a moderator of this private room"
            => terminal {} web {};
        Room ["room"] "rename NEW|archive|unarchive|archived", ANY_WORDS, "rename or archive this room (channel), bring it back, or list the archived rooms"
            => terminal {} web {};
        Remove ["remove"] "[ROOM]", 1, "remove an empty room"
            => terminal {} web {} telnet {};
        Retain ["retain", "retention"] "[DAYS|forever]", ANY_WORDS, "show or set how long the room keeps messages; add everywhere for the whole chat"
            => terminal {} web {};
    }

    "Status, notifications and looks" {
        FullName ["fullname"] "[TEXT]", ANY_WORDS, "show or set your full name; - clears it"
            => terminal {} web {};
        Picture ["picture"] "[PATH|off]", ANY_WORDS, "set or remove your profile picture"
            => terminal {} web { arguments: "[off]", words_max: 1 };
        Away ["away"] "", 0, "mark yourself away; /status TEXT tells others why"
            => terminal {} web {} telnet { help: "mark yourself away, until you type /back" };
        Back ["back"] "", 0, "clear your away status"
            => terminal {} web {} telnet { has_line_in_help: false };
        Notify ["notify"] "[all|mentions|none]", ANY_WORDS, "show notification settings and phones, or set this room's level; words WORD…: keywords that highlight and notify; ntfy URL, mail ADDRESS: push and pages on your phone; test; only-urgent NUMBER on|off: only pages go to that phone; names on|off: your name without @ notifies you; urgent on|off, alarms on|off: these notify in quiet hours"
            => terminal {} web {};
        Favourite ["favourite", "star"] "[ROOM]", 1, "add a room to your favourites, or remove it"
            => terminal {} web {};
        // The web app's rooms have no numbers.
        Number ["number"] "1-9", 1, "give this room a number, on this device"
            => terminal {};
        Mute ["mute"] "[ROOM]", ANY_WORDS, "mute or unmute a room: only mentions count as unread"
            => terminal {} web {};
        Quiet ["quiet"] "[HH:MM-HH:MM]", ANY_WORDS, "hours without bell and notifications, or off"
            => terminal {} web {};
        Offline ["offline"] "[on|off|delete]", 1, "keep recent, pinned and saved messages on this device, for outages"
            => terminal {} web {};
        // In the web app, a message's menu copies its text as it was typed.
        Plain ["plain"] "", 0, "turn Markdown formatting off or on"
            => terminal {};
        Theme ["theme"] "[THEME]", 1, "dark, light, or terminal: the terminal's own"
            => terminal {} web { help: "dark, light, or system: the device's own mode" };
        // The terminal client has its settings in a file, and in /theme, /notify, /status and /fullname.
        Settings ["settings"] "", 0, "theme, sound, notifications and your profile"
            => web {};
    }

    "Account and devices" {
        Password ["password", "passwd"] "[undo]", ANY_WORDS, "set a password, so that you have an account, or change it"
            => terminal {} web {};
        // The web app has a sign-in page, which a password manager can fill in.
        SignIn ["signin", "login"] "NAME", 1, "sign in to your account"
            => terminal {};
        // IRC's own NICK does not rename a member.
        Nick ["nick"] "NAME", ANY_WORDS, "change your name"
            => terminal {}
               web { arguments: "[NAME]", words_max: 1 }
               telnet {}
               irc { names: &["rename"], help: "rename your account for everybody" };
        WhoAmI ["whoami"] "", 0, "your name, your node and the connection"
            => terminal {} web {};
        Code ["code"] "[CODE]", ANY_WORDS, "a QR code that signs you in on another device; with a code, use it here"
            => terminal {}
               web {}
               telnet { help: "get a sign-in code for another device, or sign in here with one" };
        Codes ["codes"] "[off ID]", 2, "list sign-in codes and invitations, or revoke one"
            => terminal {}
               web { arguments: "", words_max: 0, help: "list sign-in codes and invitations, with buttons that revoke them" };
        // The other clients save their token themselves.
        Token ["token"] "", 0, "this device's token, to save as your client's password"
            => irc {};
        Devices ["devices"] "", 0, "where you are signed in"
            => terminal {} web {};
        SignOut ["signout"] "NUMBER|others|all", 1, "sign out one of /devices or all others; all also revokes your tokens"
            => terminal {}
               web { arguments: "[all]", help: "sign out other devices; all secures your account after somebody has used it" };
        LogOut ["logout"] "", 0, "sign out here, and delete what this device has stored"
            => terminal {} web {};
        TwoFactor ["2fa"] "[on|off]", 1, "two-factor authentication; administrators: /2fa who; owners: /2fa required"
            => terminal {} web {};
        Former ["former"] "", 0, "switch back to the guest that you were before /code"
            => terminal {} web {};
    }

    "Apps, webhooks and administration" {
        App ["app", "apps"] "[NAME ROOM…]", ANY_WORDS, "list your apps, or create a token with which a script sends to these rooms; --read creates a bot, /app NAME off revokes it"
            => terminal {} web {};
        Hook ["hook", "webhook"] "NAME", 1, "a webhook: a URL with which other tools post to this room"
            => terminal {} web {};
        Admin ["admin", "administration"] "[LIST]", ANY_WORDS, "administration: people, invitations, rooms, groups, apps, audit log, team and status"
            => terminal {} web {};
    }

    // The terminal client and the web app list these commands only for a search, because /admin offers the same.
    "Administration and moderation" {
        Silence ["silence"] "NAME MINUTES [REASON]", ANY_WORDS, "for moderators: stop somebody from writing; 0 minutes undoes it"
            => terminal {} web {} irc { arguments: "NICK MINUTES [ROOM] [REASON]" };
        Private ["private"] "[NAME…]", ANY_WORDS, "for administrators: make this public room private for these people"
            => terminal {} web {};
        Team ["team"] "[name|rooms|invite]", ANY_WORDS, "for administrators: the team's name, first rooms and invitation link"
            => terminal {} web { arguments: "", words_max: 0 };
        People ["people"] "", 0, "for administrators: everybody of the last 30 days"
            => terminal {}
               web { arguments: "[WORDS]", words_max: ANY_WORDS, help: "for administrators: everybody in the chat" };
        Rename ["rename"] "NAME NEWNAME [keep|free]", 3, "for administrators: give somebody another name; the old one stays theirs, unless you add free"
            => terminal {} web {};
        External ["external"] "[NAME add|remove ROOM…]", ANY_WORDS, "for administrators: list the external members, or change one; also NAME until DATE, NAME off"
            => terminal {} web {};
        Reset ["reset"] "NAME", 1, "for administrators: a code with which somebody chooses a new password"
            => terminal {} web { help: "for administrators: a link with which somebody chooses a new password" };
        Ban ["ban", "deactivate"] "NAME [REASON]", ANY_WORDS, "for administrators: ban (deactivate) an account"
            => terminal {} web {} irc { arguments: "NICK [REASON]" };
        Unban ["unban"] "NAME", 1, "for administrators: lift a ban"
            => terminal {} web {} irc { arguments: "NICK" };
        Erase ["erase"] "NAME", 2, "for owners: ban somebody, and erase all that they wrote; asks first"
            => terminal {} web {};
        Role ["role", "rank"] "NAME ROLE", 2, "for owners: set a person's role: administrator or member"
            => terminal {} web {};
        Access ["access"] "[open|invite-only]", ANY_WORDS, "for owners: let everybody in, or make the chat invite-only"
            => terminal {} web {};
        Audit ["audit"] "[older]", 1, "for administrators: the audit log"
            => terminal {}
               web { arguments: "", words_max: 0, help: "for administrators and moderators: the audit log" };
        Health ["health"] "", 0, "for administrators: alarms, nodes and bridges"
            => terminal {} web {};
    }

    "Help and quitting" {
        Help ["help", "h", "?"] "[WORD]", ANY_WORDS, "these commands, or those with this word"
            => terminal { help: "keys and commands" }
               web {}
               telnet { arguments: "", help: "list these commands" }
               irc { arguments: "", help: "list these commands" };
        Trial ["trial"] "[stop|alert|runbook]", 1, "the steps of the trial: a failover, an alert, and reading offline"
            => terminal {} web {};
        // The web app cannot close its tab.
        Quit ["quit", "exit"] "", 0, "quit; unsent messages are kept"
            => terminal {} telnet { names: &["quit", "exit", "bye"], help: "exit" };
    }
}
