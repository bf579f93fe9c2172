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

/// Returns what tells this machine's clock from others. Containers have their own host names, but share the kernel.
pub fn clock_id() -> String {
    let boot = std::fs::read_to_string("/proc/sys/kernel/random/boot_id");
    boot.map_or_else(|_| host_name(), |id| id.trim().to_owned())
}
