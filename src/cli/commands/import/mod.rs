//! `chat import`: starts an import, lists imports, or undoes one. The crate `chat-import` reads the formats.

mod claim;

use std::path::PathBuf;

use chat_import::{Import, ImportFormat};
use chat_protocol::RoomName;
use chat_protocol::admin::Cell;
use chat_protocol::control::{answer, request};
use chat_protocol::zones::find_zone;
use clap::{Args, Subcommand};
use encoding_rs::Encoding;
use jiff::tz::TimeZone;

use self::claim::ClaimArgs;
use crate::cli::connection::context::Context;
use crate::cli::connection::import_host::{Shell, exit_error};
use crate::cli::output;
use crate::cli::process::exit_error::{ExitError, usage_error};
use crate::cli::settings::value_parsers::{parse_encoding, room_name};

const EXAMPLES: &str = "Examples:
  chat import slack export.zip --dry-run
  chat import mattermost export.zip
  chat import irc logs/ --zone Europe/Berlin
  chat import json ops.jsonl
  chat import list
  chat import undo k7q2m4
  chat import claim --links >links.csv
  chat import claim bob --by robert";

/// Import history from Slack, Mattermost or IRC (operator only)
#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(in crate::cli) struct Arguments {
    #[command(subcommand)]
    verb: Option<Verb>,
}

#[derive(Debug, Subcommand)]
enum Verb {
    /// List the imports that can be undone
    #[command(alias = "ls")]
    List,
    /// Remove the messages of an import
    Undo {
        /// Its ID in the list
        id: String,
        /// Only say what would be removed
        #[arg(long)]
        dry_run: bool,
    },
    Claim(ClaimArgs),
    /// A workspace's export: the ZIP file, its unpacked folder, or a folder with several; also what `chat export --all` writes
    #[command(display_order = 0)]
    Slack {
        #[command(flatten)]
        source: Source,
        /// For slack: download the files that the export only links to, and keep them in this folder for later runs
        #[arg(long, value_name = "DIR")]
        download: Option<PathBuf>,
        /// With --download: a token of Slack that may read files, if the export's addresses have none
        #[arg(long, value_name = "FILE", requires = "download")]
        slack_token_file: Option<PathBuf>,
        /// With --download: let addresses lead to this private address or network, such as 10.0.0.0/8
        #[arg(long, value_name = "NETWORK", value_delimiter = ',')]
        allow: Vec<String>,
    },
    /// A bulk export: the JSONL file, the ZIP file, or its unpacked folder
    #[command(display_order = 0)]
    Mattermost(Source),
    /// Logs of irssi, WeeChat, ZNC, soju, The Lounge, HexChat or Limnoria: files, folders or archives
    #[command(display_order = 0)]
    Irc {
        #[command(flatten)]
        source: Source,
        /// For irc: the public room for all channels [default: each channel's name]
        #[arg(long, value_name = "ROOM", value_parser = room_name)]
        room: Option<RoomName>,
        /// For irc: the encoding of lines that are not UTF-8 [default: windows-1252]
        #[arg(long, value_name = "ENCODING", value_parser = parse_encoding)]
        encoding: Option<&'static Encoding>,
        /// For irc: the time zone of the logs, such as Europe/Berlin [default: this machine's]
        #[arg(long, value_name = "ZONE", value_parser = time_zone)]
        zone: Option<TimeZone>,
    },
    /// The output of `chat export`
    #[command(display_order = 0)]
    Json {
        #[command(flatten)]
        source: Source,
        /// For json: the folder that `chat export --files` has written
        #[arg(long = "files", value_name = "DIR")]
        files_folder: Option<PathBuf>,
    },
}

#[derive(Debug, Args)]
struct Source {
    /// The exports or logs
    #[arg(value_name = "FILE", required = true)]
    files: Vec<PathBuf>,
    /// Show what would be imported and what would be left out, and store nothing
    #[arg(long)]
    dry_run: bool,
    /// With a `--config` of their own, the formats also take their options from variables and the file.
    #[arg(id = "config", long = "config", hide = true)]
    _config: Option<PathBuf>,
}

impl Source {
    fn in_format(self, format: ImportFormat) -> Import {
        Import {
            source: format,
            files: self.files,
            dry_run: self.dry_run,
            room: None,
            encoding: None,
            zone: None,
            files_folder: None,
            download: None,
            slack_token_file: None,
            allow: Vec::new(),
        }
    }
}

pub(super) async fn run(context: &Context, arguments: Arguments) -> Result<(), ExitError> {
    let data = context.operator()?;
    let asked = match arguments.verb.unwrap_or(Verb::List) {
        Verb::List => return list_imports(context).await,
        Verb::Undo { id, dry_run } => return undo(context, id, dry_run).await,
        Verb::Claim(args) => return claim::run(context, &args).await,
        Verb::Slack {
            source,
            download,
            slack_token_file,
            allow,
        } => Import {
            download,
            slack_token_file,
            allow,
            ..source.in_format(ImportFormat::Slack)
        },
        Verb::Mattermost(source) => source.in_format(ImportFormat::Mattermost),
        Verb::Irc {
            source,
            room,
            encoding,
            zone,
        } => Import {
            room,
            encoding,
            zone,
            ..source.in_format(ImportFormat::Irc)
        },
        Verb::Json {
            source,
            files_folder,
        } => Import {
            files_folder,
            ..source.in_format(ImportFormat::Json)
        },
    };
    if context.options.json {
        return Err(usage_error("an import prints no JSON: leave out --json"));
    }
    let imported = chat_import::run(&asked, &Shell(&data)).await;
    imported.map_err(exit_error)
}

async fn undo(context: &Context, id: String, dry_run: bool) -> Result<(), ExitError> {
    let count = request::UndoImport {
        run: id.clone(),
        dry_run: true,
    };
    let counts = context.control(count).await?;
    let what = format!(
        "messages: {}, rooms: {}, unclaimed people: {}",
        counts.messages, counts.rooms, counts.people
    );
    let json = context.options.json;
    if dry_run {
        return output::done(format!("This would remove {what}."), json);
    }
    let effect = format!("All nodes will remove {what}.");
    context.confirm(&[effect], "Undo the import", true).await?;
    let mut node = context.connect_as_operator().await?;
    let undone = chat_import::undo::undo(&mut node, id).await;
    undone.map_err(exit_error)?;
    output::done(
        format!("Removed {what}.\nYou can import the files again."),
        json,
    )
}

async fn list_imports(context: &Context) -> Result<(), ExitError> {
    let answer::ImportRuns { runs } = context.control(request::ImportRuns {}).await?;
    let columns = [
        ("id", "ID"),
        ("messages", "Messages"),
        ("oldest", "Oldest"),
        ("newest", "Newest"),
        ("rooms", "Rooms"),
        ("public_rooms", "Public rooms"),
    ];
    let rows = runs.into_iter().map(|run| {
        [
            Cell::Text(run.id),
            Cell::Count(run.messages as u64),
            Cell::time(run.first),
            Cell::time(run.last),
            Cell::Count(run.rooms as u64),
            Cell::Names(run.open_rooms.iter().map(ToString::to_string).collect()),
        ]
    });
    output::table(&output::local_table(columns, rows), context.options.json)
}

fn time_zone(name: &str) -> Result<TimeZone, String> {
    find_zone(name)
        .ok_or_else(|| "no time zone has that name; write it like Europe/Berlin or UTC".to_owned())
}
