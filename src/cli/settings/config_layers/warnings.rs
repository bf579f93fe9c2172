//! Warns of settings that have no effect, and of passwords that others can read.

use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use clap::Command;

use super::{ConfigLayers, LayerValue, values_of};
use crate::cli::process::exit_error::print_notice;
use crate::cli::settings::config_file;
use crate::cli::settings::ignored_settings::Server;

impl ConfigLayers {
    pub(super) fn name_ignored(
        &self,
        command: &Command,
        given: &[LayerValue<'_>],
        file: Option<&Path>,
    ) {
        let server = Server {
            program: self.program,
            command,
            given: given
                .iter()
                .filter_map(|option| option.arg.get_long())
                .collect(),
            is_checking: !values_of(given, "check_config").is_empty(),
        };
        let mut lines = server.ignored_keys(&file.map_or(Vec::new(), config_file::all_keys));
        lines.extend(server.ignored_variables(|name| {
            std::env::var_os(name).is_some_and(|value| !value.is_empty())
        }));
        lines.iter().for_each(|line| print_notice("warning", line));
    }

    /// Warns if the file has a URL with a login, and all users of the machine can read it.
    pub(super) fn warn_of_readable_password(&self, path: &Path, settings: &[config_file::Setting]) {
        let mode = std::fs::metadata(path).map_or(0, |file| file.permissions().mode());
        let has_login = |setting: &&config_file::Setting| {
            mode & 0o004 != 0 && setting.values.iter().any(|url| url.contains('@'))
        };
        for setting in settings.iter().filter(has_login) {
            let (service, place) = match &setting.key[..] {
                "nats" => ("NATS", "a file for nats-credentials".to_owned()),
                "smtp" => ("SMTP", format!("${}", self.variable_name("smtp"))),
                _ => continue,
            };
            let path = path.display();
            let warning = format!(
                "all users may read the {service} password in {path}: move it to {place}, or chmod o-r {path}"
            );
            print_notice(self.program.name(), &warning);
        }
    }
}
