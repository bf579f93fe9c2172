//! A practice copy is a data folder that `chat restore --practice` has marked. It has the real chat's secret, devices
//! and webhooks, so its node stays away from all of them, whatever its settings say.

use std::io;
use std::path::Path;

use chat_common::private_file;

const MARK_FILE: &str = "practice";

pub const NOTICE: &str = "this is a practice copy: it connects to no other node, and sends no notifications, mail or outgoing webhooks";

/// Makes a data folder a practice copy.
///
/// # Errors
/// If the folder cannot be written.
pub fn mark(data: &Path) -> io::Result<()> {
    private_file::replace(&data.join(MARK_FILE), &format!("{NOTICE}\n"))
}

pub fn is_marked(data: &Path) -> bool {
    data.join(MARK_FILE).is_file()
}
