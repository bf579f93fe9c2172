//! Has the kernel confine the process of an SSH session. The client itself offers a visitor nothing of the server; this
//! holds even if the client has a fault, as far as the kernel has Landlock.

use std::io;

use chat_protocol::bridge::ssh_session::Start;
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

/// Maximum bytes of each file, such as that of the drafts. Keys cost nothing, and each has its files.
const FILE_BYTES_MAX: u64 = 1 << 20;

/// Maximum bytes of memory. The parser of the keyboard would collect an endless paste.
#[cfg(target_os = "linux")]
const MEMORY_BYTES_MAX: u64 = 256 << 20;

/// Confines this thread, and all threads that it starts.
pub(super) fn enter(start: &Start) -> io::Result<()> {
    // If memory runs out, Linux then ends sessions before it ends a node. Other systems have no such file.
    let _ = std::fs::write("/proc/self/oom_score_adj", "1000");
    for (resource, max) in [
        (Resource::Fsize, FILE_BYTES_MAX),
        // macOS refuses a limit below what the process has mapped, and its shared libraries are larger.
        #[cfg(target_os = "linux")]
        (Resource::Data, MEMORY_BYTES_MAX),
        (Resource::Core, 0),
    ] {
        let max = Some(getrlimit(resource).current.map_or(max, |now| now.min(max)));
        setrlimit(
            resource,
            Rlimit {
                current: max,
                maximum: max,
            },
        )?;
    }
    restrict_access(start).map_err(io::Error::other)
}

/// Returns whether the kernel can keep a session from the server's files.
pub(in crate::cli) fn has_landlock() -> bool {
    #[cfg(target_os = "linux")]
    return kernel_has(landlock::ABI::V1);
    #[cfg(not(target_os = "linux"))]
    false
}

#[cfg(target_os = "linux")]
fn kernel_has(abi: landlock::ABI) -> bool {
    use landlock::{Access, AccessFs, CompatLevel, Compatible, Ruleset, RulesetAttr};
    let strict = Ruleset::default().set_compatibility(CompatLevel::HardRequirement);
    strict.handle_access(AccessFs::from_all(abi)).is_ok()
}

/// Leaves the session's folder, its two sockets, and the time zones: no other file, no program, no TCP, and no signal to
/// another process. A kernel enforces as much of that as its version of Landlock knows, which may be nothing.
#[cfg(target_os = "linux")]
fn restrict_access(start: &Start) -> Result<(), landlock::RulesetError> {
    use landlock::{
        ABI, Access, AccessFs, AccessNet, Ruleset, RulesetAttr, RulesetCreatedAttr, Scope,
        make_bitflags, path_beneath_rules,
    };
    const TIME_ZONES: [&str; 3] = [
        "/usr/share/zoneinfo",
        "/usr/share/lib/zoneinfo",
        "/etc/zoneinfo",
    ];
    let reading = make_bitflags!(AccessFs::{ReadFile | ReadDir});
    let writing = make_bitflags!(AccessFs::{WriteFile | Truncate | MakeReg | MakeDir | RemoveFile | RemoveDir});
    let sockets = [start.socket.clone(), start.files_socket()];
    Ruleset::default()
        .handle_access(AccessFs::from_all(ABI::V9))?
        .handle_access(AccessNet::from_all(ABI::V9))?
        .scope(Scope::from_all(ABI::V9))?
        .create()?
        .add_rules(path_beneath_rules([&start.folder], reading | writing))?
        .add_rules(path_beneath_rules(TIME_ZONES, reading))?
        .add_rules(path_beneath_rules(sockets, AccessFs::ResolveUnix))?
        .restrict_self()
        .map(drop)
}

#[cfg(not(target_os = "linux"))]
fn restrict_access(_: &Start) -> io::Result<()> {
    Ok(())
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use std::fs;
    use std::net::{TcpListener, TcpStream};
    use std::os::unix::net::{UnixListener, UnixStream};

    use chat_protocol::bridge::ssh_session::Task;
    use landlock::ABI;

    use super::*;

    #[test]
    fn a_confined_thread_has_its_folder_and_its_socket_and_nothing_beside_them() {
        let top = tempfile::tempdir().unwrap();
        let path = |name: &str| top.path().join(name);
        let start = Start {
            socket: path("own.socket"),
            folder: path("key"),
            name: None,
            key: None,
            key_problem: None,
            task: Task::Terminal,
        };
        fs::create_dir(&start.folder).unwrap();
        fs::write(path("other"), "text").unwrap();
        let _sockets =
            ["own.socket", "other.socket"].map(|name| UnixListener::bind(path(name)).unwrap());
        let port = TcpListener::bind("127.0.0.1:0").unwrap();
        let confined = || {
            restrict_access(&start).unwrap();
            chat_common::private_file::replace(&path("key/drafts/client"), "text").unwrap();
            UnixStream::connect(&start.socket).unwrap();
            [
                (ABI::V1, fs::read(path("other")).is_err()),
                (ABI::V1, fs::write(path("new"), "").is_err()),
                (
                    ABI::V5,
                    TcpStream::connect(port.local_addr().unwrap()).is_err(),
                ),
                (ABI::V9, UnixStream::connect(path("other.socket")).is_err()),
            ]
        };
        let refusals = std::thread::scope(|scope| scope.spawn(confined).join().unwrap());
        for (abi, is_refused) in refusals {
            println!("the kernel has Landlock {abi:?}: {}", kernel_has(abi));
            assert!(is_refused || !kernel_has(abi), "{refusals:?}");
        }
    }
}
