//! Debian's `pebble` as a certificate authority, with `pebble-challtestsrv` as its name server, in which every name
//! points to 127.0.0.1. Both listen on loopback only.

use std::fs::File;
use std::net::{SocketAddr, TcpStream};
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use serde_json::json;
use tempfile::TempDir;

use crate::support::programs::DEADLINE;
use crate::support::reusable_address;
use crate::web::tls::{CertificateFiles, get};

pub struct Pebble {
    /// Where the authority checks a name, in place of port 443.
    pub checks_at: SocketAddr,
    api: SocketAddr,
    management: SocketAddr,
    dns: SocketAddr,
    /// The certificate of the authority's own server.
    files: CertificateFiles,
    folder: TempDir,
    authority: Option<Process>,
    _name_server: Process,
}

/// A process that is killed on drop.
pub struct Process(pub Child);

impl Pebble {
    /// Starts an authority whose certificates last this long.
    pub async fn start(lifetime_s: u64) -> Pebble {
        let dns = reusable_address();
        let dns_management = reusable_address();
        let mut command = Command::new("pebble-challtestsrv");
        command.args(["-http01=", "-https01=", "-tlsalpn01=", "-defaultIPv6="]);
        command.args([
            format!("-dns01={dns}"),
            format!("-management={dns_management}"),
        ]);
        let mut pebble = Pebble {
            checks_at: reusable_address(),
            api: reusable_address(),
            management: reusable_address(),
            dns,
            files: CertificateFiles::new(),
            folder: tempfile::tempdir().unwrap(),
            authority: None,
            _name_server: Process::start(command.stdout(Stdio::null()), &[dns]),
        };
        let config = json!({"pebble": {
            "listenAddress": pebble.api,
            "managementListenAddress": pebble.management,
            "certificate": pebble.files.certificate(),
            "privateKey": pebble.files.key(),
            "tlsPort": pebble.checks_at.port(),
            "certificateValidityPeriod": lifetime_s,
        }});
        std::fs::write(pebble.folder.path().join("config"), config.to_string()).unwrap();
        pebble.files.renew();
        pebble.start_again().await;
        pebble
    }

    /// Starts the authority with a new root, and without its former accounts.
    pub async fn start_again(&mut self) {
        let mut command = Command::new("pebble");
        command
            .arg("-config")
            .arg(self.folder.path().join("config"));
        command.arg(format!("-dnsserver={}", self.dns));
        command.env("PEBBLE_VA_NOSLEEP", "1");
        command.env("PEBBLE_WFE_NONCEREJECT", "0");
        command.stdout(File::create(self.folder.path().join("log")).unwrap());
        self.authority = Some(Process::start(&mut command, &[self.api, self.management]));
        let own = CertificateDer::from_pem_file(self.files.certificate()).unwrap();
        let root = get(self.management, &own, "/roots/0").await.body;
        std::fs::write(self.root(), root).unwrap();
    }

    pub fn stop(&mut self) {
        self.authority = None;
    }

    /// Returns the file with the root that signs the ordered certificates.
    pub fn root(&self) -> PathBuf {
        self.folder.path().join("root.pem")
    }

    /// Makes a bridge order from this authority.
    pub fn serve(&self, bridge: &mut Command) {
        let directory = format!("https://localhost:{}/dir", self.api.port());
        bridge.args(["--acme-directory", &directory]);
        bridge.env("SSL_CERT_FILE", self.files.certificate());
    }

    /// Counts the lines of the authority's log that have these words.
    pub fn count(&self, words: &str) -> usize {
        let log = std::fs::read_to_string(self.folder.path().join("log"));
        log.unwrap().matches(words).count()
    }
}

impl Process {
    /// Starts a server, and waits until it listens at these addresses.
    fn start(command: &mut Command, addresses: &[SocketAddr]) -> Process {
        let child = command.stdin(Stdio::null()).stderr(Stdio::null()).spawn();
        let process = Process(child.expect("the package pebble is installed"));
        let end = Instant::now() + DEADLINE;
        while addresses.iter().any(|at| TcpStream::connect(at).is_err()) {
            assert!(Instant::now() < end, "{command:?} does not listen");
            std::thread::park_timeout(Duration::from_millis(10));
        }
        process
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}
