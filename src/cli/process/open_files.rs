//! The limit of open files. Each connection needs one, and shells allow 1,024, on macOS 256.

use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

/// `OPEN_MAX` of macOS, which may call its hard limit unlimited and still refuse more than this.
const FALLBACK_FILES_MAX: u64 = 10_240;

/// Raises the soft limit as far as the system allows.
pub(crate) fn raise_limit() {
    let Rlimit { current, maximum } = getrlimit(Resource::Nofile);
    let set = |current| setrlimit(Resource::Nofile, Rlimit { current, maximum });
    if set(maximum).is_err()
        && let Some(files) = current.filter(|files| *files < FALLBACK_FILES_MAX)
        && let Err(error) = set(Some(FALLBACK_FILES_MAX))
    {
        tracing::warn!(%error, "cannot raise the limit of {files} open files");
    }
}
