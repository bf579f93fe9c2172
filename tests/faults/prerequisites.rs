//! Checks whether the machine has everything that the fault tests need.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use crate::options::Options;

const TOOLS: [&str; 10] = [
    "ip",
    "nft",
    "losetup",
    "findmnt",
    "mount",
    "mkfs.ext4",
    "fallocate",
    "cp",
    "unshare",
    "nsenter",
];

/// The folder of the libraries from Debian's packages.
const LIBRARIES: &str = "/usr/lib";

/// Preloaded libraries that replace system calls of a node.
#[derive(Clone, Debug, Default)]
pub struct PreloadLibraries {
    /// Shifts the node's clock.
    pub faketime: PathBuf,
    /// Makes fsync return without waiting for the disk.
    pub eatmydata: PathBuf,
}

/// Returns the names of the tools, libraries and privileges that the machine lacks.
pub fn missing(options: &Options) -> Vec<String> {
    let mut missing = Vec::new();
    let root = output("id", &["-u"]).is_some_and(|uid| uid.trim() == "0");
    if !root {
        missing.push("root".to_owned());
    }
    for tool in TOOLS {
        if !has_tool(tool) {
            missing.push(tool.to_owned());
        }
    }
    if options.nats && !Path::new(&crate::documented_config::server_program()).exists() {
        missing.push("nats-server".to_owned());
    }
    let preloads = preloads();
    if preloads.faketime.as_os_str().is_empty() {
        missing.push("libfaketime".to_owned());
    }
    if preloads.eatmydata.as_os_str().is_empty() {
        missing.push("libeatmydata1".to_owned());
    }
    if missing.is_empty()
        && output("unshare", &["--net", "--mount", "--pid", "--fork", "true"]).is_none()
    {
        missing.push("the right to make namespaces".to_owned());
    }
    if missing.is_empty() && !Path::new("/dev/loop-control").exists() {
        missing.push("loop devices".to_owned());
    }
    missing
}

pub fn preloads() -> PreloadLibraries {
    PreloadLibraries {
        faketime: library("faketime/libfaketimeMT.so.1"),
        eatmydata: library("libeatmydata.so.1"),
    }
}

/// Returns the path of a library, whose folder depends on the processor architecture.
fn library(name: &str) -> PathBuf {
    let folders = std::fs::read_dir(LIBRARIES).into_iter().flatten().flatten();
    let mut paths = folders.map(|folder| folder.path().join(name));
    paths.find(|path| path.exists()).unwrap_or_default()
}

fn has_tool(name: &str) -> bool {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let more = ["/usr/sbin", "/sbin"].map(PathBuf::from);
    std::env::split_paths(&path)
        .chain(more)
        .any(|folder| folder.join(name).exists())
}

fn output(program: &str, arguments: &[&str]) -> Option<String> {
    let mut command = Command::new(program);
    let output = command
        .args(arguments)
        .stderr(Stdio::null())
        .output()
        .ok()?;
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    output.status.success().then_some(text)
}
