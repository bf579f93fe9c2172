//! Tests the servers as systemd services: they start through symlinks to `chat`, and notify systemd when they are ready
//! and when they stop.

use std::os::unix::fs::symlink;
use std::os::unix::net::UnixDatagram;
use std::process::Command;

use crate::support::programs::{DEADLINE, RunningProgram, Workspace};

/// For each server: the program, arguments that select free ports, and the start of the status that it sends to
/// systemd.
const SERVERS: [(&str, &[&str], &str); 2] = [
    (
        "chat-node",
        &["--listen", "127.0.0.1:0", "--peer", "127.0.0.1:0"],
        "STATUS=n1 at 127.0.0.1:",
    ),
    (
        "chat-web",
        &["--listen", "127.0.0.1:0"],
        "STATUS=browsers at 127.0.0.1:",
    ),
];

#[test]
fn a_service_reports_that_it_is_ready_and_that_it_stops() {
    for (program, arguments, status) in SERVERS {
        let space = Workspace::new();
        let socket = UnixDatagram::bind(space.path("notify")).unwrap();
        socket.set_read_timeout(Some(DEADLINE)).unwrap();
        let next = || {
            let mut notice = [0; 1024];
            let length = socket.recv(&mut notice).unwrap();
            String::from_utf8_lossy(&notice[..length]).into_owned()
        };
        let link = space.path(program);
        let chat = space.command("chat", &[]);
        symlink(chat.get_program(), &link).unwrap();
        let mut command = Command::new(&link);
        command
            .args(arguments)
            .args(["--ready-fd", "1"])
            .env_clear()
            .env("HOME", space.folder.path())
            .env("NOTIFY_SOCKET", space.path("notify"))
            .stdout(std::process::Stdio::piped())
            .stderr(std::process::Stdio::piped());
        let running = RunningProgram::new(&mut command);
        assert_eq!(running.ready["program"], program);
        let ready = next();
        assert!(
            ready.contains("READY=1\n") && ready.contains(status),
            "{program}: {ready}"
        );
        assert!(running.stop().success(), "{program}");
        assert_eq!(next().trim(), "STOPPING=1", "{program}");
    }
}
