//! `chat restore`: creates a node's data folder from a backup, for the package's services or for the user. It overwrites
//! no settings.

mod practice;
mod target;

use std::path::{Path, PathBuf};

use chat_node::store::backup::{self, Label};
use chat_node::store::provenance;
use chat_node::store::replacement::Replaced;
use chat_protocol::cluster_secret::Secret;
use chat_protocol::text::clean;
use clap::Args;

use self::target::{Source, Target};
use super::backup::NEEDS_SAME_SECRET;
use super::backup::pipes::{self, PipedBackup};
use crate::cli::local_nodes::service::{self, Service, give_to_service};
use crate::cli::local_nodes::{self};
use crate::cli::process::exit_error::{ExitError, failure, print_notice};
use crate::cli::process::how_to_run::shell_word;
use crate::cli::settings::bundle::SettingsBundle;
use crate::cli::settings::shared_options::Common;
use crate::cli::settings::{dirs, secret};

pub(super) const PROGRAM: &str = "chat restore";

const NO_CHECKSUM: &str = "this backup is of an earlier version and has no checksum, so only its structure was checked. \
    If the chat has other nodes, add --join or --nats";

/// Create a node's data folder from a backup
#[derive(Debug, Args)]
pub struct Restore {
    /// The data folder of the node [default: for root, that of the package's service; or else the one in the node's settings,
    /// or in the XDG data folder]
    #[arg(long, value_name = "DIR")]
    pub data: Option<PathBuf>,
    #[command(flatten)]
    pub common: Common,
    /// Try the backup in a copy that notifies nobody and connects to no other node; it goes into --data, or else into
    /// ./chat-practice
    #[arg(long)]
    pub practice: bool,
    /// Read the backup from standard input instead of FILE; it is verified in $TMPDIR first
    #[arg(long, conflicts_with = "file")]
    pub stdin: bool,
    /// If the data folder is in use, set its content aside in a subfolder; a running node does that when you restart it
    #[arg(long, conflicts_with = "practice")]
    pub replace: bool,
    /// A file that `chat backup` has written
    #[arg(value_name = "FILE", required_unless_present = "stdin")]
    pub file: Option<PathBuf>,
}

pub(crate) fn run(args: &Restore) -> Result<(), ExitError> {
    let piped = args.stdin.then(PipedBackup::from_stdin).transpose()?;
    let file = pipes::file(piped.as_ref(), args.file.as_deref());
    reject_folder(&file)?;
    let label = backup::read_label(&file).map_err(|error| match piped {
        Some(_) => failure(
            error
                .to_string()
                .replace(&*file.to_string_lossy(), "standard input"),
        ),
        None => failure(error),
    })?;
    let settings = label
        .settings
        .as_deref()
        .map(serde_json::from_str::<SettingsBundle>);
    let unread = |error| {
        failure(format!(
            "the settings in the backup cannot be read: {error}"
        ))
    };
    let settings = settings.transpose().map_err(unread)?;
    let source = Source {
        file: &file,
        label: &label,
        settings: settings.as_ref(),
    };
    if args.replace && !args.practice {
        warn_of_other_machines(&label);
    }
    match &args.data {
        data if args.practice => practice::restore(&source, data.as_deref())?,
        None if service::is_root_with_package() => for_service(&source, args.replace)?,
        data => for_user(&source, data.as_ref(), args.replace)?,
    }
    if settings
        .as_ref()
        .is_some_and(|settings| settings.lacks_secrets)
    {
        let notice = "the backup was made --without-secret: add the passwords to the settings, and bring the files that they name";
        print_notice(PROGRAM, notice);
    }
    if label.info.secret.is_none() && !args.practice {
        print_notice(PROGRAM, NEEDS_SAME_SECRET);
    }
    for unread in settings.iter().flat_map(|settings| &settings.unread) {
        print_notice(
            PROGRAM,
            &clean(&format!("the backup lacks {unread}"), false),
        );
    }
    match label.others {
        _ if args.practice => {}
        None => print_notice(PROGRAM, NO_CHECKSUM),
        Some(others) if others.names.is_empty() || args.replace => {}
        Some(others) => {
            let names = Vec::from_iter(others.names).join(", ");
            let options = match settings {
                Some(_) => "the node",
                None => "give the node the --listen, --peer or --nats that it had. It",
            };
            let notice = format!(
                "{options} takes newer data from {names}; if they are gone for good, run `chat machine forget all` once it runs"
            );
            print_notice(PROGRAM, &clean(&notice, false));
        }
    }
    Ok(())
}

/// An operator who replaces a node's data may want to undo a mistake, which the other nodes would bring back.
fn warn_of_other_machines(label: &Label) {
    let others = label
        .others
        .as_ref()
        .filter(|others| !others.names.is_empty());
    if let Some(others) = others {
        let names = Vec::from_iter(
            others
                .names
                .iter()
                .chain([&label.info.node])
                .map(String::as_str),
        );
        let notice = format!(
            "this chat has several nodes ({}). Any node that keeps its data will repeat all later deletions, erasures and bans here. \
             To undo those, stop all machines, and restore this backup on each before you start any: see \"Undo a mistake\" in BACKUP.md",
            names.join(", ")
        );
        print_notice(PROGRAM, &clean(&notice, false));
    }
}

/// An operator of a container has no `ls`, so the error for a folder names its backups.
fn reject_folder(path: &Path) -> Result<(), ExitError> {
    if !path.is_dir() {
        return Ok(());
    }
    let backups = backup::list(path);
    let names = Vec::from_iter(
        backups
            .iter()
            .filter_map(|(file, _)| file.file_name()?.to_str()),
    );
    Err(failure(if names.is_empty() {
        format!("{} is a folder, and has no backup", path.display())
    } else {
        format!(
            "{} is a folder; name one of its backups: {}",
            path.display(),
            names.join(", ")
        )
    }))
}

fn for_service(source: &Source<'_>, may_replace: bool) -> Result<(), ExitError> {
    let service = Service::read()?;
    let label = source.label;
    let bundle = source.settings;
    let folder = &service.data;
    // The restore also changes the secret and the settings, which the bridge reads too.
    if local_nodes::is_running(folder) {
        return Err(failure(
            "this machine's node is running: run `systemctl stop chat-web chat-node` first",
        ));
    }
    let target = Target::prepare(source, folder, may_replace)?;
    give_to_service(folder)?;
    target.finish()?;
    match &label.info.secret {
        Some(secret) => service.replace_secret(secret)?,
        None => println!(
            "the backup has no secret: put yours into {} now",
            service.secret_file.display()
        ),
    }
    if let Some(bundle) = bundle {
        install_settings(&service, bundle)?;
    }
    println!(
        "the chat is in {} again; start it with: systemctl enable --now chat-node chat-web",
        folder.display()
    );
    Ok(())
}

fn install_settings(service: &Service, bundle: &SettingsBundle) -> Result<(), ExitError> {
    let settings = service.unpack(bundle)?;
    let config = Path::new(dirs::SERVICE_CONFIG);
    if settings.has_same_values(&service.settings) {
        return Ok(());
    }
    // The services read neither the settings of `chat up`, nor would they find the node of one that was run by hand.
    let is_of_service = !bundle.is_of_chat_up && settings.get("web", "node").is_some();
    if is_of_service && service.settings.is_as_installed() {
        service::write_setting(config, &settings.text())?;
        println!("the backup's settings are in {}", config.display());
        let names = ["https", "own-name"].map(|key| settings.get("web", key));
        for name in names.into_iter().flatten() {
            println!("point the DNS record of {name} to this machine, or change the name there");
        }
    } else {
        let beside =
            config.with_added_extension(format!("restored-{}", jiff::Timestamp::now().as_second()));
        service::write_setting(&beside, &settings.text())?;
        println!(
            "{} stays as it is; the backup's settings are in {}",
            config.display(),
            beside.display()
        );
    }
    Ok(())
}

fn for_user(
    source: &Source<'_>,
    data: Option<&PathBuf>,
    may_replace: bool,
) -> Result<(), ExitError> {
    let info = &source.label.info;
    let named = source.named_folder(data)?;
    let folder = match &named {
        Some(folder) => folder.clone(),
        None => dirs::node_dir(None, &info.node)?,
    };
    let secret_file = folder.join("secret");
    let earlier_chat = local_nodes::saved_cluster(&folder);
    let fingerprint = info
        .secret
        .as_deref()
        .and_then(Secret::new)
        .map(|secret| secret.fingerprint());
    let has_other_secret = fingerprint.is_some() && fingerprint != earlier_chat;
    if may_replace
        && has_other_secret
        && local_nodes::is_running(&folder)
        && !provenance::is_new(&folder)
    {
        return Err(failure(
            "the running node has another secret than the backup, so stop it first",
        ));
    }
    let target = Target::prepare(source, &folder, may_replace)?;
    let mut options = vec![("--name", info.node.clone())];
    let text = |path: &Path| path.to_string_lossy().into_owned();
    options.extend(named.as_ref().map(|data| ("--data", text(data))));
    // The node may read its secret from the file of an earlier restore.
    if let Some(secret) = info
        .secret
        .clone()
        .or_else(|| std::fs::read(&secret_file).ok())
    {
        secret::write_new(&target.draft().join("secret"), &secret)?;
        options.push(("--secret-file", text(&secret_file)));
    }
    let addresses = source
        .label
        .others
        .iter()
        .flat_map(|others| &others.addresses);
    options.extend(addresses.map(|address| ("--join", address.clone())));
    let config = source
        .settings
        .map(|bundle| write_settings(bundle, &folder, &target.draft()));
    let config = config.transpose()?;
    let replaced = target.finish()?;
    let mut is_for_chat_up = named.is_none() && source.is_of_chat_up();
    if let Some(secret) = &info.secret {
        is_for_chat_up &= share_secret(&folder, secret, earlier_chat)?;
        warn_of_other_secret(&secret_file, fingerprint);
    }
    if is_for_chat_up {
        options.clear();
    }
    options.extend(config.map(|file| ("--config", text(&file))));
    let program = if is_for_chat_up {
        "chat up"
    } else {
        "chat-node"
    };
    let options = options
        .iter()
        .map(|(option, value)| format!(" {option} {}", shell_word(value)));
    let node = &info.node;
    let options = String::from_iter(options);
    let folder = folder.display();
    match replaced {
        Replaced::Now(_) => {
            println!("{node} is in {folder} again; start it with: {program}{options}")
        }
        Replaced::AtNextStart => println!(
            "the backup is ready in {folder}, where a node runs; restart that node within an hour, and it sets its data aside and uses the backup"
        ),
    }
    Ok(())
}

/// Makes the backup's secret the one that the nodes in the XDG data folder share, which `chat up` reads. Returns false if
/// another node may need the present one. `earlier_chat` is the fingerprint of the replaced node's secret.
fn share_secret(
    folder: &Path,
    secret: &[u8],
    earlier_chat: Option<String>,
) -> Result<bool, ExitError> {
    let Some(parent) = dirs::data_dir()
        .ok()
        .filter(|data_dir| folder.parent() == Some(data_dir))
    else {
        return Ok(false);
    };
    let file = parent.join("secret");
    let present = secret::fingerprint_of_file(&file);
    if present.is_some() && present == Secret::new(secret).map(|secret| secret.fingerprint()) {
        return Ok(true);
    }
    // A start with an empty volume generates a secret, which only the replaced node has used.
    let others = std::fs::read_dir(&parent)
        .map_err(failure)?
        .flatten()
        .map(|entry| entry.path());
    let mut others = others.filter(|other| other.is_dir() && other != folder);
    let is_of_replaced_node = present.is_some() && present == earlier_chat;
    if file.exists() {
        if !is_of_replaced_node || !others.all(|other| provenance::is_new(&other)) {
            return Ok(false);
        }
        std::fs::rename(&file, secret::before_restore(&file)).map_err(failure)?;
    }
    secret::write_new(&file, secret)?;
    Ok(true)
}

/// A pod gets its secret from the environment, which a restore cannot change.
fn warn_of_other_secret(file: &Path, fingerprint: Option<String>) {
    let used =
        std::env::var_os(secret::SECRET_VARIABLE).and_then(|_| secret::find_existing(None).ok()?);
    if used.is_some_and(|secret| Some(secret.fingerprint()) != fingerprint) {
        let text = format!(
            "${} is not the backup's secret, which is in {}. With another secret, everybody has to sign in again, and webhooks stop working",
            secret::SECRET_VARIABLE,
            file.display()
        );
        print_notice(PROGRAM, &text);
    }
}

/// Puts the settings into the data folder, where they affect none of the user's other programs. Until the restore is
/// finished, that folder's content is in `draft`. Returns the settings' file.
pub(super) fn write_settings(
    bundle: &SettingsBundle,
    folder: &Path,
    draft: &Path,
) -> Result<PathBuf, ExitError> {
    let folder = std::path::absolute(folder).map_err(failure)?;
    let (mut settings, files) = bundle.unpack_anew(&folder).map_err(failure)?;
    for (path, content) in files {
        secret::write_new(
            &draft.join(path.file_name().unwrap_or_default()),
            content.as_bytes(),
        )?;
    }
    for table in ["node", "web", "chat"] {
        settings.remove(table, "data");
        if draft.join("secret").exists() && settings.get(table, "secret-file").is_some() {
            settings.set(
                table,
                "secret-file",
                folder.join("secret").to_string_lossy().as_ref(),
            );
        }
    }
    secret::write_new(&draft.join("config.toml"), settings.text().as_bytes())?;
    Ok(folder.join("config.toml"))
}
