//! Tests of files: with the programs and curl, or with nodes in this process and HTTP by hand.

mod access;
pub mod at_node;
mod backup;
mod copies;
mod deleting;
mod forwarding;
mod limits;
mod listing;
mod mattermost;
mod scripts;
mod serving;
mod terminal;

use std::io::Cursor;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::Value;

use crate::support::Client;
use crate::support::fixture::{Chat, ChatBuilder};
use crate::support::programs::{ProgramOutput, RunningProgram, Workspace, path_str};
use crate::support::web::{Response, parse_response};

fn start_chat(node_options: &[&str]) -> Chat {
    ChatBuilder::default()
        .node_options(node_options)
        .bridge(&[])
        .start()
}

impl Chat {
    async fn user(&self, name: &str) -> Client {
        let mut client = self.node.connect().await;
        client.user_join(serde_json::json!({"name": name})).await;
        client.join("ops").await;
        client
    }

    /// Writes a file into the workspace, and returns its path.
    fn write(&self, name: &str, bytes: &[u8]) -> String {
        std::fs::write(self.space.path(name), bytes).unwrap();
        path_str(&self.space.path(name)).to_owned()
    }

    /// Runs a command of `chat` in the workspace's folder, with this server.
    fn run(&self, command: &str, server: &str, more: &[&str]) -> ProgramOutput {
        let arguments = [&[command, "--node", server], more].concat();
        let mut command = self.space.command("chat", &arguments);
        ProgramOutput::from_output(&command.current_dir(self.space.path("")).output().unwrap())
    }

    /// Uploads with curl. `target` is `NAME?QUERY`.
    fn put(&self, target: &str, bytes: &[u8], more: &[&str]) -> Response {
        let file = self.write("upload", bytes);
        let url = self.url();
        curl(&[&["-T", &file, &format!("{url}/files/{target}")], more].concat())
    }

    /// Sends a file to `ops` in one call, and returns the address in its link.
    fn post(&self, name: &str, bytes: &[u8]) -> String {
        let target = format!("{name}?room=ops&send=true&name=cron");
        address_in(&self.put(&target, bytes, &[]).frames()[1]["file"]["link"])
    }
}

fn bridge_to(space: &Workspace, node: &RunningProgram) -> (RunningProgram, String) {
    let bridge = space.bridge(node, &[]);
    let url = format!("http://{}", bridge.port("web"));
    (bridge, url)
}

pub fn curl(arguments: &[&str]) -> Response {
    let mut command = Command::new("curl");
    command.args(["-q", "-sS", "-i", "--noproxy", "*", "--max-time", "60"]);
    let output = command.args(arguments).output().expect("curl is installed");
    assert!(output.status.success(), "{output:?}");
    let mut answer = parse_response(&output.stdout);
    // A proxy may send its own `100 Continue` besides the bridge's.
    while answer.status == 100 {
        answer = parse_response(&answer.body);
    }
    answer
}

fn bearer(client: &Client) -> String {
    bearer_of(&client.session)
}

fn bearer_of(frame: &Value) -> String {
    format!("Authorization: Bearer {}", frame["token"].as_str().unwrap())
}

/// Returns the address in the last Markdown link of a text.
pub fn address_in(text: &Value) -> String {
    let (_, address) = text.as_str().unwrap().rsplit_once("](").unwrap();
    address.strip_suffix(')').unwrap().to_owned()
}

/// Returns bytes without a pattern, which are the same for the same size.
pub fn content(size: usize) -> Vec<u8> {
    let mut bytes = vec![0; size];
    let mut hasher = blake3::Hasher::new();
    hasher.update(&size.to_le_bytes());
    hasher.finalize_xof().fill(&mut bytes);
    bytes
}

fn image(format: image::ImageFormat, width: u32, height: u32) -> Vec<u8> {
    let pixels = image::RgbImage::from_fn(width, height, |x, y| [x as u8, y as u8, 0].into());
    let mut bytes = Cursor::new(Vec::new());
    let image = image::DynamicImage::from(pixels);
    image.write_to(&mut bytes, format).unwrap();
    bytes.into_inner()
}

/// Returns everything with content below a node's `files`: files, previews and drafts.
pub fn stored_in(data: &Path) -> Vec<PathBuf> {
    let mut found = Vec::new();
    let mut folders = vec![data.join("files")];
    while let Some(folder) = folders.pop() {
        for entry in std::fs::read_dir(folder).into_iter().flatten().flatten() {
            match entry.metadata() {
                Ok(about) if about.is_dir() => folders.push(entry.path()),
                Ok(about) if about.len() > 0 && entry.file_name() != "cursor" => {
                    found.push(entry.path());
                }
                Ok(_) | Err(_) => {}
            }
        }
    }
    found
}
