//! `--former-secret-file` of `chat up`.

use std::path::PathBuf;

use clap::Args;

// It has no doc comment, which would replace the help of its command.
#[derive(Debug, Default, Args)]
pub(crate) struct FormerSecretArgs {
    /// File with the cluster's previous secret, so that rotating the secret signs nobody out
    #[arg(long, value_name = "FILE")]
    pub former_secret_file: Option<PathBuf>,
}
