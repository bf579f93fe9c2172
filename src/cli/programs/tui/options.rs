//! The options of `chat-tui`.

use chat_protocol::RoomRef;
use chat_tui::{Emoji, Ground, ImageSetting, Rebinding};
use clap::Parser;

use crate::cli::saved_chats::names;
use crate::cli::settings::shared_options::{Common, Person};
use crate::cli::settings::value_parsers::{highlight, node_or_bridge_address, room};

/// The chat in a terminal.
#[derive(Debug, Parser)]
#[command(name = "chat-tui", version)]
#[command(
    override_usage = "chat-tui [OPTIONS] [ADDR:PORT | LINK | CHAT]…",
    after_help = "chat-tui ADDR:PORT connects there; CHAT is a name that --chats lists. Each\n\
    option is a variable too (CHAT_TUI_NAME), and a key in [tui] of the settings.\n\
    F1 lists the keys. Exit codes: 0 done, 1 failed, 2 wrong usage."
)]
pub struct Tui {
    /// A node, as with --node; the port may be left out
    #[arg(value_name = "ADDR:PORT", hide = true, value_parser = node_or_bridge_address, conflicts_with = "node")]
    pub at: Vec<String>,
    #[command(flatten)]
    pub person: Person,
    /// A room or @name; repeatable [default: as last time]
    #[arg(long, value_name = "ROOM", value_delimiter = ',', value_parser = room)]
    pub room: Vec<RoomRef>,
    /// A word that counts as a mention; repeatable
    #[arg(long, value_name = "WORD", value_delimiter = ',', value_parser = highlight)]
    pub highlight: Vec<String>,
    /// Show texts as they were typed, without Markdown
    #[arg(long)]
    pub plain: bool,
    /// Hide joins and leaves
    #[arg(long)]
    pub no_joins: bool,
    /// Leave the mouse to the terminal
    #[arg(long)]
    pub no_mouse: bool,
    /// Bind keys, like [tui.keys] in the config file
    #[arg(long, value_name = "ACTION=KEY…", value_delimiter = ',', value_parser = Rebinding::parse)]
    pub keys: Vec<Rebinding>,
    /// Colours: dark, light or terminal
    #[arg(long, value_name = "THEME", default_value_t, value_parser = Ground::parse)]
    pub theme: Ground,
    /// Emoji: full or simple [default: by the terminal]
    #[arg(long, value_name = "EMOJI", value_parser = Emoji::parse)]
    pub emoji: Option<Emoji>,
    /// Start with the stats of all nodes (F2 at any time)
    #[arg(long)]
    pub monitor: bool,
    /// With --monitor: print the stats once, then exit
    #[arg(long, requires = "monitor")]
    pub once: bool,
    /// With --monitor: print JSON, one object a second
    #[arg(long, requires = "monitor")]
    pub json: bool,
    /// Check the configuration and exit
    #[arg(long, hide = true)]
    pub check_config: bool,
    #[command(flatten)]
    pub common: Common,
    /// How to show images: auto, kitty, iterm2, sixel, blocks or off
    #[arg(long, value_name = "HOW", default_value = "auto", value_parser = ImageSetting::parse)]
    pub images: ImageSetting,
    /// List the chats that chat-tui CHAT opens, then exit
    #[arg(long)]
    pub chats: bool,
    /// The name by which chat-tui CHAT opens this chat [default: the team's name]
    #[arg(long, value_name = "CHAT", value_parser = names::parse_name)]
    pub save_as: Option<String>,
}
