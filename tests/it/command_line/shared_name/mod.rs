//! Tests scripts and `chat doctor` with several machines behind one name. Machine N has the address 127.0.0.N.

use std::net::TcpListener;
use std::process::Command;

use crate::support::programs::{ProgramOutput, RunningProgram, Workspace, path_str};
use crate::support::reusable_address;

mod clients;
mod doctor;

struct Site {
    space: Workspace,
    port: u16,
    /// Keeps other tests from choosing the port.
    _reserved: TcpListener,
}

impl Site {
    fn new(machines: &[u8]) -> Site {
        let space = Workspace::new();
        let address = reusable_address();
        let site = Site {
            space,
            port: address.port(),
            _reserved: TcpListener::bind(address).unwrap(),
        };
        let source = concat!(
            env!("CARGO_MANIFEST_DIR"),
            "/tests/it/command_line/shared_name/stand_ins.c"
        );
        let options = [
            "-shared",
            "-fPIC",
            source,
            "-ldl",
            "-o",
            &site.path("stand-ins.so"),
        ];
        assert!(Command::new("cc").args(options).status().unwrap().success());
        let trusted = ["chat.test", "other.test"].map(|name| {
            let made =
                rcgen::generate_simple_self_signed([name.to_owned(), format!("*.{name}")]).unwrap();
            site.write(name, &(made.cert.pem() + &made.signing_key.serialize_pem()));
            made.cert.pem()
        });
        site.write("trusted", &trusted.concat());
        site.set_records(machines, &[]);
        site
    }

    fn path(&self, name: &str) -> String {
        path_str(&self.space.path(name)).to_owned()
    }

    fn write(&self, name: &str, text: &str) {
        std::fs::write(self.path(name), text).unwrap();
    }

    fn url(&self) -> String {
        format!("https://chat.test:{}", self.port)
    }

    /// Sets the machines behind the shared name, and those whose own names exist.
    fn set_records(&self, shared: &[u8], own: &[u8]) {
        let shared = shared.iter().map(|n| format!("chat.test 127.0.0.{n}\n"));
        let own = own.iter().map(|n| format!("m{n}.chat.test 127.0.0.{n}\n"));
        self.write("records", &String::from_iter(shared.chain(own)));
    }

    fn command(&self, program: &str, arguments: &[&str]) -> Command {
        let mut command = self.space.command(program, arguments);
        if matches!(arguments, ["send" | "tail", ..]) {
            command.args(["--room", "lobby"]);
        }
        command
            .env("LD_PRELOAD", self.path("stand-ins.so"))
            .env("RECORDS", self.path("records"));
        command
    }

    /// Starts a node whose disk hangs while the file `hung` exists.
    fn fragile_node(&self) -> RunningProgram {
        let options = "--name n1 --listen 127.0.0.1:0 --peer 127.0.0.1:0 --rate 0 --ready-fd 1";
        RunningProgram::new(
            self.command("chat-node", &[])
                .args(options.split(' '))
                .env("HUNG", self.path("hung")),
        )
    }

    /// Starts a bridge that shows a trusted certificate for the name `certified`.
    fn bridge(&self, machine: u8, node: &str, certified: &str) -> RunningProgram {
        let port = self.port;
        let url = self.url();
        let options = format!(
            "--listen 127.0.0.{machine}:{port} --node {node} --public-url {url} --own-name m{machine}.chat.test --open --ready-fd 1"
        );
        let mut command = self.command("chat-web", &["--tls-cert", &self.path(certified)]);
        RunningProgram::new(command.args(options.split(' ')))
    }

    /// Accepts connections and says nothing, like a frozen bridge.
    fn frozen_bridge(&self, machine: u8) -> TcpListener {
        TcpListener::bind(format!("127.0.0.{machine}:{}", self.port)).unwrap()
    }

    fn script(&self, arguments: &[&str]) -> Command {
        let mut command = self.command("chat", arguments);
        command.args(["--node", &self.url(), "--ca", &self.path("trusted")]);
        command
    }

    fn run(&self, arguments: &[&str]) -> ProgramOutput {
        ProgramOutput::from_output(&self.script(arguments).output().unwrap())
    }
}
