//! The options of `chat doctor`.

use std::path::PathBuf;

use chat_protocol::public_url::PublicUrl;
use clap::Args;

use super::Common;

/// Check this machine's chat for common mistakes, and say how to fix them
///
/// It checks ports, secret, clocks, disks, versions, access, the last backup, the public address, its certificate, and
/// a proxy's WebSocket and upload size. It changes nothing. The exit code is 1 if it finds a problem; warnings leave it 0.
#[derive(Debug, Args)]
pub(crate) struct DoctorArgs {
    /// Check the web app at this address [default: the bridge's --public-url or --https]
    #[arg(long, value_name = "URL")]
    pub public_url: Option<PublicUrl>,
    /// For https, trust only this certificate authority
    #[arg(long, value_name = "FILE")]
    pub ca: Option<PathBuf>,
    /// Only send a test e-mail to this address, and show the mail server's answer
    #[arg(long, value_name = "ADDRESS")]
    pub mail: Option<String>,
    /// The data folder of a node that runs here [default: the node that started last]
    #[arg(long, value_name = "DIR")]
    pub data: Option<PathBuf>,
    /// Print one JSON object
    #[arg(long)]
    pub json: bool,
    #[command(flatten)]
    pub common: Common,
}
