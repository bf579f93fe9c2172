//! Starts nodes and NATS servers as processes on loopback, and measures what they use.

use std::io::{BufRead, BufReader};
use std::net::{SocketAddr, TcpListener};
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context, Result};
use nix::time::{clock_getcpuclockid, clock_gettime};
use nix::unistd::Pid;
use serde_json::Value;
use tempfile::TempDir;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::sleep;

use crate::documented_config::{ServerAddresses, documented_config, server_program, server_url};

/// Time for the servers, and then the nodes, to find each other.
const LINK_TIME: Duration = Duration::from_secs(3);

#[derive(Clone, Copy)]
pub enum Engine {
    Mesh,
    Nats,
}

/// A process that is killed when this value is dropped.
struct Process(Child);

pub struct Cluster {
    /// Where the nodes accept clients.
    pub addresses: Vec<SocketAddr>,
    nodes: Vec<Process>,
    servers: Vec<(Process, ServerAddresses)>,
    _folder: TempDir,
}

/// Processor time or memory of the processes, and the bytes that the NATS servers have received and sent.
#[derive(Clone, Copy, Debug, Default)]
pub struct Usage {
    /// The first node.
    pub first: f64,
    /// The mean of the other nodes.
    pub other: f64,
    /// All three servers together.
    pub nats: f64,
    pub nats_bytes: f64,
}

impl Usage {
    pub fn minus(self, other: Usage) -> Usage {
        Usage {
            first: self.first - other.first,
            other: self.other - other.other,
            nats: self.nats - other.nats,
            nats_bytes: self.nats_bytes - other.nats_bytes,
        }
    }

    pub fn scaled(self, factor: f64) -> Usage {
        Usage {
            first: self.first * factor,
            other: self.other * factor,
            nats: self.nats * factor,
            nats_bytes: self.nats_bytes * factor,
        }
    }

    /// Returns the sum over this many nodes.
    pub fn of_nodes(self, nodes: usize) -> f64 {
        self.first + self.other * (nodes - 1) as f64
    }
}

impl Cluster {
    pub async fn start(program: &Path, engine: Engine, nodes: usize) -> Result<Cluster> {
        let folder = tempfile::tempdir()?;
        let servers = match engine {
            Engine::Mesh => Vec::new(),
            Engine::Nats => start_servers(folder.path()).await?,
        };
        let (mut processes, mut addresses, mut first_peer) =
            (Vec::new(), Vec::new(), None::<String>);
        for index in 0..nodes {
            let name = format!("n{}", index + 1);
            let mut command = Command::new(program);
            command
                .env_clear()
                .env("HOME", folder.path())
                .stdout(Stdio::piped())
                .stderr(Stdio::null());
            command.args([
                "--name",
                &name,
                "--listen",
                "127.0.0.1:0",
                "--rate",
                "0",
                "--ready-fd",
                "1",
            ]);
            match engine {
                Engine::Mesh => command
                    .args(["--peer", "127.0.0.1:0"])
                    .args(first_peer.iter().flat_map(|peer| ["--join", peer])),
                // One server for each node, so that every run spreads the nodes alike.
                Engine::Nats => command.args(["--nats", &server_url(servers[index % 3].1.clients)]),
            };
            let mut process = Process(command.spawn().context("starting chat-node")?);
            let mut line = String::new();
            BufReader::new(process.0.stdout.take().context("the node's output")?)
                .read_line(&mut line)?;
            let ready: Value =
                serde_json::from_str(&line).with_context(|| format!("{name} does not start"))?;
            addresses.push(
                ready["nodes"][0]["listen"]
                    .as_str()
                    .unwrap_or_default()
                    .parse()?,
            );
            first_peer = first_peer.or(ready["nodes"][0]["peer"].as_str().map(str::to_owned));
            processes.push(process);
        }
        sleep(LINK_TIME).await;
        Ok(Cluster {
            addresses,
            nodes: processes,
            servers,
            _folder: folder,
        })
    }

    /// Returns what the cluster uses per second while `work` runs.
    pub async fn measure(&self, work: impl Future<Output = Result<()>>) -> Result<Usage> {
        let (before, began) = (self.totals().await?, Instant::now());
        work.await?;
        let seconds = began.elapsed().as_secs_f64();
        Ok(self.totals().await?.minus(before).scaled(1.0 / seconds))
    }

    /// Returns the processes' memory in bytes, without the pages of the programs' files, which the processes share.
    pub fn memory(&self) -> Result<Usage> {
        self.read_each(Process::memory_bytes)
    }

    async fn totals(&self) -> Result<Usage> {
        let mut usage = self.read_each(Process::cpu_seconds)?;
        for (_, server) in &self.servers {
            let report = monitor(server.monitoring, "/varz").await?;
            usage.nats_bytes += ["in_bytes", "out_bytes"]
                .iter()
                .filter_map(|key| report[key].as_f64())
                .sum::<f64>();
        }
        Ok(usage)
    }

    fn read_each(&self, read: fn(&Process) -> Result<f64>) -> Result<Usage> {
        let others = &self.nodes[1..];
        Ok(Usage {
            first: read(&self.nodes[0])?,
            other: others.iter().map(read).sum::<Result<f64>>()? / others.len() as f64,
            nats: self
                .servers
                .iter()
                .map(|(server, _)| read(server))
                .sum::<Result<f64>>()?,
            nats_bytes: 0.0,
        })
    }
}

async fn start_servers(folder: &Path) -> Result<Vec<(Process, ServerAddresses)>> {
    let listeners: Vec<TcpListener> = (0..9)
        .map(|_| TcpListener::bind("127.0.0.1:0"))
        .collect::<Result<_, _>>()?;
    let free: Vec<SocketAddr> = listeners
        .into_iter()
        .map(|listener| listener.local_addr())
        .collect::<Result<_, _>>()?;
    let addresses = [0, 3, 6].map(|at| ServerAddresses {
        clients: free[at],
        routes: free[at + 1],
        monitoring: free[at + 2],
    });
    let mut servers = Vec::new();
    for (index, own) in addresses.into_iter().enumerate() {
        let file = folder.join(format!("nats{index}.conf"));
        std::fs::write(&file, documented_config(index, &addresses))?;
        let server = Command::new(server_program())
            .arg("--config")
            .arg(file)
            .stderr(Stdio::null())
            .spawn();
        servers.push((Process(server.context("starting nats-server")?), own));
    }
    sleep(LINK_TIME).await;
    Ok(servers)
}

/// Requests a report from a server's monitoring port.
async fn monitor(address: SocketAddr, path: &str) -> Result<Value> {
    let mut stream = TcpStream::connect(address).await?;
    stream
        .write_all(format!("GET {path} HTTP/1.0\r\n\r\n").as_bytes())
        .await?;
    let mut response = String::new();
    stream.read_to_string(&mut response).await?;
    let (_, body) = response
        .split_once("\r\n\r\n")
        .context("no HTTP response")?;
    Ok(serde_json::from_str(body)?)
}

impl Process {
    fn cpu_seconds(&self) -> Result<f64> {
        let clock = clock_getcpuclockid(Pid::from_raw(self.0.id() as i32))?;
        Ok(Duration::from(clock_gettime(clock)?).as_secs_f64())
    }

    fn memory_bytes(&self) -> Result<f64> {
        let status = std::fs::read_to_string(format!("/proc/{}/status", self.0.id()))?;
        let line = status
            .lines()
            .find_map(|line| line.strip_prefix("RssAnon:"));
        let kib: f64 = line
            .context("the process has ended")?
            .trim_end_matches("kB")
            .trim()
            .parse()?;
        Ok(kib * 1024.0)
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}
