//! `chat get`: fetches a file, and checks it against the hash in its link. After a failure, it continues at another node.

use std::fs::{File, Permissions};
use std::io::{self, IsTerminal, Write};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use chat_client::file_transfer::FileServers;
use chat_protocol::files::FileLink;
use clap::Args;

use crate::cli::connection::file_servers::find_servers;
use crate::cli::connection::script_client::{ScriptClient, SignIn};
use crate::cli::output::progress::Progress;
use crate::cli::process::exit_error::{ExitError, failure, print_output, usage_error};
use crate::cli::settings::shared_options::{Common, Person};
use crate::cli::settings::value_parsers::file_link;

const PROGRAM: &str = "chat get";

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

pub(crate) async fn run(args: &GetArgs) -> Result<(), ExitError> {
    let to_output = args.output.as_deref() == Some(Path::new("-"));
    if to_output && io::stdout().is_terminal() {
        let why = "a file could take control of the terminal: pipe it into a program such as less";
        return Err(usage_error(why));
    }
    let sign_in = args.token_file.clone().map_or(SignIn::Exact, SignIn::App);
    let mut script = ScriptClient::connect(PROGRAM, &args.person, sign_in).await?;
    let servers = find_servers(&mut script, &args.person).await?;
    let progress = Progress::new(args.link.key.file.size, &script.stop);
    script.client.close().await;
    if to_output {
        return fetch(&servers, &args.link, &progress, &mut io::stdout()).await;
    }
    let name = if args.output.is_none() && args.link.name.has_gap() {
        servers.whole_name(&args.link).await.map_err(failure)?
    } else {
        args.link.name.clone()
    };
    let own_name = PathBuf::from(name.as_str());
    let path = args.output.as_ref().unwrap_or(&own_name);
    let about = |error: io::Error| failure(format!("{}: {error}", path.display()));
    if args.output.is_none() && path.symlink_metadata().is_ok() {
        let exists = format!("{} exists already: name the file with -o", path.display());
        return Err(failure(exists));
    }
    // A device, a pipe or a symbolic link must not be replaced.
    if path.symlink_metadata().is_ok_and(|found| !found.is_file()) {
        let mut target = File::create(path).map_err(about)?;
        return fetch(&servers, &args.link, &progress, &mut target).await;
    }
    let folder = Path::new(".").join(path).with_file_name(".");
    let mut builder = tempfile::Builder::new();
    builder.permissions(Permissions::from_mode(0o666));
    let mut draft = builder.tempfile_in(folder).map_err(about)?;
    fetch(&servers, &args.link, &progress, draft.as_file_mut()).await?;
    if args.output.is_some() {
        return draft
            .persist(path)
            .map(drop)
            .map_err(|failed| about(failed.error));
    }
    draft
        .persist_noclobber(path)
        .map_err(|failed| about(failed.error))?;
    print_output(&format!("{name}\n")).map(drop)
}

pub(super) async fn fetch(
    servers: &FileServers,
    link: &FileLink,
    progress: &Progress,
    target: &mut (dyn Write + Send),
) -> Result<(), ExitError> {
    let fetched = progress.watch(servers.download(link, target, &progress.done));
    let failed = |why| failure(format!("{}: {why}", link.name));
    fetched.await.map_err(failed)
}
