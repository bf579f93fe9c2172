//! `chat restore`: creates a node's data folder from a backup, for the package's services or for the user. It overwrites
//! no settings.

use std::path::{Path, PathBuf};

use chat_node::store::backup::{self, BackupError, LOG_FILE, Label};
use chat_node::store::file_folder::FileFolder;
use chat_node::store::provenance::PROVENANCE_FILE;
use chat_protocol::text::clean;

use crate::cli::admin::service::{self, Service, give_all_to_service, give_to_service};
use crate::cli::args::{Restore, RestoreOptions};
use crate::cli::process::exit_error::{ExitError, failure, print_notice};
use crate::cli::process::how_to_run::shell_word;
use crate::cli::settings::bundle::SettingsBundle;
use crate::cli::settings::{dirs, secret};

const PROGRAM: &str = "chat restore";

const NO_CHECKSUM: &str = "this backup is of an earlier version and has no checksum, so only its structure was checked. \
    If the chat has other nodes, add --join or --nats";

pub(crate) fn run(args: &Restore, options: &RestoreOptions) -> Result<(), ExitError> {
    let label = backup::read_label(&args.file).map_err(failure)?;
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
    match &args.data {
        _ if options.practice => super::practice::restore(args, &label, settings.as_ref())?,
        None if service::is_root_with_package() => {
            for_service(&args.file, &label, settings.as_ref())?
        }
        Some(_) | None => for_user(args, &label, settings.as_ref())?,
    }
    if settings
        .as_ref()
        .is_some_and(|settings| settings.lacks_secrets)
    {
        let notice = "the backup was made --without-secret: add the passwords to the settings, and bring the files that they name";
        print_notice(PROGRAM, notice);
    }
    if label.info.secret.is_none() && !options.practice {
        print_notice(PROGRAM, super::NEEDS_SAME_SECRET);
    }
    for unread in settings.iter().flat_map(|settings| &settings.unread) {
        print_notice(
            PROGRAM,
            &clean(&format!("the backup lacks {unread}"), false),
        );
    }
    match label.others {
        _ if options.practice => {}
        None => print_notice(PROGRAM, NO_CHECKSUM),
        Some(others) if others.names.is_empty() => {}
        Some(others) => {
            let names = Vec::from_iter(others.names).join(", ");
            let options = match settings {
                Some(_) => "the node",
                None => "give the node the --listen, --peer or --nats that it had. It",
            };
            let notice = format!(
                "{options} takes newer decisions from {names}; if they are gone for good, type `chat machine forget all` once it runs"
            );
            print_notice(PROGRAM, &clean(&notice, false));
        }
    }
    Ok(())
}

fn for_service(
    file: &Path,
    label: &Label,
    bundle: Option<&SettingsBundle>,
) -> Result<(), ExitError> {
    let service = Service::read()?;
    let folder = &service.data;
    backup::restore(file, folder).map_err(|error| match error {
        BackupError::FolderInUse(_) => failure(format!(
            "this machine's node already has data: run `systemctl stop chat-web chat-node`, and move {} away",
            folder.display()
        )),
        error => failure(error),
    })?;
    give_to_service(&folder.join(LOG_FILE))?;
    give_to_service(&folder.join(PROVENANCE_FILE))?;
    give_all_to_service(FileFolder::in_data(folder).root())?;
    give_to_service(folder)?;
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
    let (settings, config) = (service.unpack(bundle)?, Path::new(dirs::SERVICE_CONFIG));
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
    args: &Restore,
    label: &Label,
    bundle: Option<&SettingsBundle>,
) -> Result<(), ExitError> {
    let info = &label.info;
    let folder = match &args.data {
        Some(data) => data.clone(),
        None => dirs::node_dir(None, &info.node)?,
    };
    backup::restore(&args.file, &folder).map_err(failure)?;
    let mut options = vec![("--name", info.node.clone())];
    let text = |path: &Path| path.to_string_lossy().into_owned();
    options.extend(args.data.as_ref().map(|data| ("--data", text(data))));
    let mut is_for_chat_up = args.data.is_none() && bundle.is_some_and(|it| it.is_of_chat_up);
    if let Some(secret) = &info.secret {
        let file = folder.join("secret");
        secret::write_new(&file, secret)?;
        options.push(("--secret-file", text(&file)));
        // A secret that the user's other nodes share stays as it is: they may belong to another cluster.
        let shared = dirs::data_dir()
            .map(|data| data.join("secret"))
            .unwrap_or_default();
        if args.data.is_none() && !shared.exists() {
            secret::write_new(&shared, secret)?;
        }
        is_for_chat_up &=
            secret::fingerprint_of_file(&shared) == secret::fingerprint_of_file(&file);
    }
    let addresses = label.others.iter().flat_map(|others| &others.addresses);
    options.extend(addresses.map(|address| ("--join", address.clone())));
    if is_for_chat_up {
        options.clear();
    }
    if let Some(bundle) = bundle {
        options.push(("--config", text(&write_settings(bundle, &folder)?)));
    }
    let program = if is_for_chat_up {
        "chat up"
    } else {
        "chat-node"
    };
    let options = options
        .iter()
        .map(|(option, value)| format!(" {option} {}", shell_word(value)));
    let (node, options) = (&info.node, String::from_iter(options));
    println!(
        "{node} is in {} again; start it with: {program}{options}",
        folder.display()
    );
    Ok(())
}

/// Puts the settings into the data folder, where they affect none of the user's other programs. Returns their file.
pub(super) fn write_settings(bundle: &SettingsBundle, folder: &Path) -> Result<PathBuf, ExitError> {
    let folder = std::path::absolute(folder).map_err(failure)?;
    let (mut settings, files) = bundle.unpack(&folder).map_err(failure)?;
    for (path, content) in files {
        secret::write_new(&path, content.as_bytes())?;
    }
    let secret_file = folder.join("secret");
    for table in ["node", "web", "chat"] {
        settings.remove(table, "data");
        if secret_file.exists() && settings.get(table, "secret-file").is_some() {
            settings.set(table, "secret-file", secret_file.to_string_lossy().as_ref());
        }
    }
    let file = folder.join("config.toml");
    secret::write_new(&file, settings.text().as_bytes())?;
    Ok(file)
}
