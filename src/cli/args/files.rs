//! The options about files: those of `chat get` and `chat files`, and those that released commands have gained.

use std::path::PathBuf;

use crate::cli::scripts::requests::parse_message;
use chat_node::files::FileSettings;
use chat_protocol::MessageId;
use chat_protocol::files::{ByteSize, FileLink};
use clap::{ArgMatches, Args, Command, FromArgMatches};

use super::{BridgeArgs, Common, HealthArgs, NotifyArgs, Person, TeamArgs};
use crate::cli::settings::bundle::SettingsSource;

/// Fetch the file of a message
///
/// The file comes from your own chat, whatever host the link names.
#[derive(Debug, Args)]
pub(crate) struct GetArgs {
    #[command(flatten)]
    pub person: Person,
    /// Read as the app whose token is in this file (see `chat app create --read`)
    #[arg(long, value_name = "FILE", conflicts_with = "name")]
    pub token_file: Option<PathBuf>,
    /// The file's link, copied from the message
    #[arg(value_name = "LINK", value_parser = file_link)]
    pub link: FileLink,
    /// Write to this file, or with `-` to standard output [default: the name in the link, unless that file exists]
    #[arg(short = 'o', long, value_name = "FILE")]
    pub output: Option<PathBuf>,
    #[command(flatten)]
    pub common: Common,
}

/// Show how much space the files on a node take, the largest ones, and those that it lacks
#[derive(Debug, Args)]
pub(crate) struct FilesArgs {
    /// The node's data folder [default: that of a node that you run on this machine]
    #[arg(long, value_name = "DIR")]
    pub data: Option<PathBuf>,
    /// List all files, not only the ten largest
    #[arg(long)]
    pub all: bool,
    #[command(flatten)]
    pub common: Common,
}

/// Says how `chat send` was told its room.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum RoomSource {
    /// `--room`, or a first argument with `#`.
    #[default]
    Explicit,
    /// A first argument without `#`, with which a person or a private room may be meant.
    BareName,
    /// `$CHAT_ROOM` or the configuration file.
    Setting,
}

// The structs below have no doc comments, which would replace the help of their commands.

#[derive(Debug, Default, Args)]
pub(crate) struct SendFiles {
    #[arg(skip)]
    pub room_source: RoomSource,
    /// Attach this file, or with `-` standard input; repeatable. TEXT is then optional
    #[arg(long, value_name = "FILE")]
    pub file: Vec<PathBuf>,
    /// Attach a copy of the file of another message; repeatable
    #[arg(long, value_name = "LINK", value_parser = file_link)]
    pub forward: Vec<FileLink>,
    /// The name of the file from standard input, or of the only file
    #[arg(long, value_name = "NAME", requires = "file")]
    pub file_name: Option<String>,
    /// Keep the metadata of photos and videos, such as where they were recorded
    #[arg(long)]
    pub original: bool,
    /// Page the people and groups that the text names, until one of them acknowledges it. The exit code is 1 if one of them cannot be paged
    #[arg(long)]
    pub urgent: bool,
    /// Reply in the thread of this message, which is in the same room
    #[arg(long, value_name = "LINK | ID", value_parser = parse_message)]
    pub reply_to: Option<MessageId>,
    /// Print the new message's id
    #[arg(long)]
    pub print_id: bool,
    /// Print the new message's id and URL as JSON
    #[arg(long = "json", id = SendFiles::JSON)]
    pub json: bool,
}

impl SendFiles {
    /// The id of `--json`. A variable or setting of that name is meant for `chat tail`, and must not make `send` print.
    pub(crate) const JSON: &str = "send_json";
}

#[derive(Debug, Default, Args)]
pub(crate) struct ExportFiles {
    /// As the operator: write the whole chat into this ZIP file, in Slack's export format, with people, private rooms,
    /// direct messages and files. The audit log shows it
    #[arg(long = "all", id = ExportFiles::ALL, value_name = "FILE", conflicts_with_all = ["room", "since", "format", "files_folder"])]
    pub all: Option<PathBuf>,
    /// Save the files of the messages in this folder; HTML and Markdown then link there
    #[arg(long = "files", value_name = "DIR")]
    pub files_folder: Option<PathBuf>,
    /// As the operator, without signing in: export the public rooms of the node with this data folder
    #[arg(long = "data", id = ExportFiles::DATA, value_name = "DIR")]
    pub data: Option<PathBuf>,
}

impl ExportFiles {
    /// The id of `--data`, which no variable sets: a `$CHAT_DATA` for other commands would change whose export it is.
    pub(crate) const DATA: &str = "export_data";

    /// No variable sets `--all` either.
    pub(crate) const ALL: &str = "export_all";
}

#[derive(Debug, Default, Args)]
pub(crate) struct ImportFiles {
    /// For json: the folder that `chat export --files` has written
    #[arg(long = "files", value_name = "DIR")]
    pub files_folder: Option<PathBuf>,
    /// For slack: download the files that the export only links to, and keep them in this folder for later runs
    #[arg(long, value_name = "DIR")]
    pub download: Option<PathBuf>,
    /// With --download: a token of Slack that may read files, if the export's addresses have none
    #[arg(long, value_name = "FILE", requires = "download")]
    pub slack_token_file: Option<PathBuf>,
    /// With --download: let addresses lead to this private address or network, such as 10.0.0.0/8
    #[arg(long, value_name = "NETWORK", value_delimiter = ',')]
    pub allow: Vec<String>,
}

#[derive(Debug, Default, Args)]
struct Confirmation {
    /// Do not ask before a change
    #[arg(long, short)]
    yes: bool,
}

/// Adds `--yes` to the released commands that can destroy or expose messages.
pub(super) fn with_confirmation(command: Command) -> Command {
    if ["import", "claim", "forget", "forward"].contains(&command.get_name()) {
        Confirmation::augment_args(command)
    } else {
        command
    }
}

#[derive(Debug, Default, Args)]
pub(crate) struct FileLimits {
    /// The largest file that people may upload; 0 turns uploads off [default: 50MiB]
    #[arg(long, value_name = "SIZE")]
    file_max: Option<ByteSize>,
    /// The size that a user may upload to this node in a day; in an open chat, all people at an address together; 0 for no limit [default: 1GiB]
    #[arg(long, value_name = "SIZE")]
    files_per_day: Option<ByteSize>,
    /// Reject uploads that would leave less free space on the disk [default: 1GiB]
    #[arg(long, value_name = "SIZE")]
    keep_free: Option<ByteSize>,
}

impl FileLimits {
    pub(crate) fn settings(&self, cache: Option<ByteSize>) -> FileSettings {
        let usual = FileSettings::default();
        FileSettings {
            max: self.file_max.map_or(usual.max, |size| size.0),
            per_day: self.files_per_day.map_or(usual.per_day, |size| size.0),
            keep_free: self.keep_free.map_or(usual.keep_free, |size| size.0),
            cache: cache.map(|size| size.0),
        }
    }
}

/// The newer options of the released commands, whose structs are public and so get no new field.
#[derive(Debug, Default)]
pub(crate) struct FileOptions {
    pub up: FileLimits,
    pub up_notify: NotifyArgs,
    pub up_health: HealthArgs,
    pub up_team: TeamArgs,
    pub up_secret: super::FormerSecretArgs,
    pub up_bridge: BridgeArgs,
    /// For `chat up`.
    pub source: SettingsSource,
    pub send: SendFiles,
    pub backup: super::BackupOptions,
    pub restore: super::RestoreOptions,
    pub export: ExportFiles,
    pub import: ImportFiles,
    pub claim: super::ClaimOptions,
    /// Whether a command that takes [`Confirmation`] has got `--yes`.
    pub is_confirmed: bool,
}

/// It only reads the options. `AnyChat` adds them to the commands.
impl Args for FileOptions {
    fn augment_args(chat: Command) -> Command {
        chat
    }

    fn augment_args_for_update(chat: Command) -> Command {
        chat
    }
}

impl FromArgMatches for FileOptions {
    fn from_arg_matches(chat: &ArgMatches) -> Result<FileOptions, clap::Error> {
        Ok(FileOptions {
            up: options_of(chat, "up")?,
            up_notify: options_of(chat, "up")?,
            up_health: options_of(chat, "up")?,
            up_team: options_of(chat, "up")?,
            up_secret: options_of(chat, "up")?,
            up_bridge: options_of(chat, "up")?,
            source: SettingsSource::default(),
            send: options_of(chat, "send")?,
            backup: options_of(chat, "backup")?,
            restore: options_of(chat, "restore")?,
            export: options_of(chat, "export")?,
            import: options_of(chat, "import")?,
            claim: options_of(chat, "claim")?,
            is_confirmed: chat
                .subcommand()
                .is_some_and(|(_, options)| matches!(options.try_get_one("yes"), Ok(Some(true)))),
        })
    }

    fn update_from_arg_matches(&mut self, chat: &ArgMatches) -> Result<(), clap::Error> {
        *self = FileOptions::from_arg_matches(chat)?;
        Ok(())
    }
}

fn options_of<T: FromArgMatches + Default>(
    chat: &ArgMatches,
    command: &str,
) -> Result<T, clap::Error> {
    let options = chat.subcommand_matches(command);
    options.map_or_else(|| Ok(T::default()), T::from_arg_matches)
}

fn file_link(text: &str) -> Result<FileLink, &'static str> {
    let mut links = FileLink::all_in(text);
    match (links.next(), links.next()) {
        (Some(link), None) => Ok(link),
        (Some(_), Some(_)) => Err("that has several links: give one at a time"),
        (None, _) => {
            Err("that is not a link to a file; such a link ends with files/MESSAGE/FILE/NAME")
        }
    }
}
