//! This machine's name.

/// Returns the name that `hostname` prints.
pub fn host_name() -> String {
    let name = nix::unistd::gethostname()
        .ok()
        .filter(|name| !name.is_empty());
    name.map_or("localhost".to_owned(), |name| {
        name.to_string_lossy().into_owned()
    })
}
