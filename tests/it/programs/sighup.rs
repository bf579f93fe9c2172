//! Tests that servers keep running after SIGHUP, whether it is sent by hand or by a closing terminal.

use std::io::{BufRead, BufReader, Read};
use std::net::TcpStream;

use portable_pty::{CommandBuilder, PtySize, native_pty_system};
use serde_json::Value;

use crate::support::programs::Workspace;

/// Each server program with arguments for free ports.
const SERVERS: [(&str, &[&str]); 3] = [
    (
        "chat-node",
        &["--listen", "127.0.0.1:0", "--peer", "127.0.0.1:0"],
    ),
    ("chat-web", &["--listen", "127.0.0.1:0"]),
    ("chat", &["up", "--ports", "0", "--web", "127.0.0.1:0"]),
];

#[test]
fn a_server_without_a_certificate_keeps_running_after_sighup() {
    for (program, arguments) in SERVERS {
        let space = Workspace::new();
        let mut running = space.start(program, arguments);
        running.signal("-HUP");
        // `stop` sends SIGTERM. If SIGHUP is still pending then, the system delivers SIGHUP first. So a successful exit
        // proves that the program survived SIGHUP.
        assert!(running.stop().success(), "{program}");
    }
}

#[test]
fn a_server_goes_on_when_its_terminal_is_closed() {
    for (program, arguments) in SERVERS {
        let space = Workspace::new();
        let plain = space.command(program, arguments);
        let mut command = CommandBuilder::new(plain.get_program());
        command.args(arguments);
        command.args(["--ready-fd", "1"]);
        command.env_clear();
        command.env("HOME", space.folder.path());
        let pty = native_pty_system().openpty(PtySize::default()).unwrap();
        let mut child = pty.slave.spawn_command(command).unwrap();
        drop(pty.slave);
        let ready = ready_line(pty.master.try_clone_reader().unwrap());
        // This closes the last handle of the pseudo-terminal, which makes the kernel send SIGHUP.
        drop(pty.master);
        let pid = child.process_id().unwrap().to_string();
        let signal = |name: &str| {
            let kill = std::process::Command::new("kill")
                .args([name, &pid])
                .status();
            assert!(kill.unwrap().success(), "{program} is gone");
        };
        // The program must survive another SIGHUP, although it cannot log the signal to its closed terminal.
        signal("-HUP");
        let address = ready["web"]
            .as_str()
            .or(ready["nodes"][0]["listen"].as_str());
        TcpStream::connect(address.unwrap()).unwrap();
        signal("-TERM");
        assert!(child.wait().unwrap().success(), "{program}");
    }
}

/// Returns the line of JSON that a program prints once it is ready. Drops `screen`, so that the caller can close the
/// terminal.
fn ready_line(screen: impl Read) -> Value {
    let mut lines = BufReader::new(screen).lines().map_while(Result::ok);
    let ready = lines.find(|line| line.starts_with("{\"program\""));
    serde_json::from_str(&ready.unwrap()).unwrap()
}
