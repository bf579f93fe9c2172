//! `chat restore --practice`: restores a backup into a separate folder, and changes nothing outside it. The copy gets new
//! settings, because those in the backup name the real chat's machines, certificates and providers.

use std::path::Path;

use chat_node::practice;
use chat_node::store::backup;

use super::target::Source;
use super::write_settings;
use crate::cli::process::exit_error::{ExitError, failure};
use crate::cli::process::how_to_run::shell_word;
use crate::cli::settings::bundle::Settings;
use crate::cli::settings::secret;

const DEFAULT_FOLDER: &str = "chat-practice";

/// No client or bridge of a real chat on this machine looks for a server at these ports.
const NODE_ADDRESS: &str = "127.0.0.1:9180";
const WEB_ADDRESS: &str = "127.0.0.1:8180";

pub(super) fn restore(source: &Source<'_>, data: Option<&Path>) -> Result<(), ExitError> {
    let label = source.label;
    let bundle = source.settings;
    let folder = data.unwrap_or(Path::new(DEFAULT_FOLDER));
    let folder = std::path::absolute(folder).map_err(failure)?;
    backup::restore(source.file, &folder).map_err(failure)?;
    let place = folder.display();
    practice::mark(&folder).map_err(|error| {
        failure(format!(
            "cannot mark {place} as a practice copy, so delete it: {error}"
        ))
    })?;
    source.describe(&folder)?;
    let mut settings = Settings::default();
    settings.set("node", "name", &label.info.node);
    settings.set("node", "data", place.to_string());
    settings.set("node", "listen", NODE_ADDRESS);
    settings.set("web", "node", NODE_ADDRESS);
    settings.set("web", "listen", WEB_ADDRESS);
    if let Some(secret) = &label.info.secret {
        let file = folder.join("secret");
        secret::write_new(&file, secret)?;
        for table in ["node", "web"] {
            settings.set(table, "secret-file", file.display().to_string());
        }
    }
    let real_settings = bundle
        .map(|bundle| write_settings(bundle, &folder, &folder))
        .transpose()?;
    let config = folder.join("practice.toml");
    secret::write_new(&config, settings.text().as_bytes())?;
    let config = config.to_string_lossy();
    let config = shell_word(&config);
    println!(
        "A practice copy is in {place}. It notifies nobody, and connects to no other node.\n\
         Run each line in its own terminal, then open http://{WEB_ADDRESS}/\n  \
         chat-node --config {config}\n  \
         chat-web --config {config}"
    );
    if let Some(file) = real_settings {
        println!(
            "A real restore would use the settings in {}.",
            file.display()
        );
    }
    println!("Delete the folder afterwards: it is as confidential as the backup.");
    Ok(())
}
