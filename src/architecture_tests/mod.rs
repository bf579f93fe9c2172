//! Architecture rules that the compiler does not check: which module of a crate may use which other module or
//! library. Compiled for tests only.

mod exported_properties;
mod imports;
mod job_needs;
mod layers;
mod shared_build;

use std::fs;
use std::path::{Path, PathBuf};

/// Libraries, and the only folders or files that may use them.
const LIBRARY_FOLDERS: &[(&str, &[&str])] = &[
    ("rusqlite::", &["src/node/store/"]),
    (
        "tungstenite::",
        &[
            "src/web/ws.rs",
            "src/web/ws/",
            "src/web/slack_api/socket/",
            "src/client/bridge_stream.rs",
        ],
    ),
    ("async_nats::", &["src/node/cluster/nats/"]),
];

/// Modules that the replication code in `src/node/cluster` must not use directly. It must go through the interface in
/// `node::replicator` instead.
const HIDDEN_FROM_ENGINES: &[&str] = &[
    "crate::replicator::node_handle",
    "crate::online::people",
    "crate::online::presence",
    "crate::people",
    "crate::presence",
    "crate::shared",
    "crate::features",
];

/// The only file in `src/node` that may use the `cluster` module without being part of it. The file contains
/// `Node::start`, which picks `cluster` as the default replication engine.
const DEFAULT_ENGINE_FILE: &str = "src/node/lib.rs";

/// Names that must not occur in `src/protocol`, because that module does no I/O and reads no clock.
const BANNED_IN_PROTOCOL: &[&str] = &[
    "std::net::Tcp",
    "std::fs",
    "SystemTime::now",
    "Instant::now",
];

/// Test files that are exempt from the ban on file I/O in `src/protocol`, because they check that files in the
/// repository match the code.
const PROTOCOL_FILE_TESTS: &[&str] = &[
    "src/protocol/docs_tests.rs",
    "src/protocol/golden_tests.rs",
    "src/protocol/typescript/mod.rs",
];

#[test]
fn every_path_named_in_the_developer_pages_exists() {
    let mut pages = vec!["ARCHITECTURE.md".to_owned(), "DEVELOPING.md".to_owned()];
    for entry in fs::read_dir(repository_root().join("docs/dev")).unwrap() {
        pages.push(format!("docs/dev/{}", entry.unwrap().file_name().display()));
    }
    for page in pages {
        let text = fs::read_to_string(repository_root().join(&page)).unwrap();
        let is_path = |code: &&str| {
            let folders = ["src/", "web/src/", "tests/", "docs/", "bench/"];
            folders.iter().any(|folder| code.starts_with(folder)) && !code.contains(['*', ' '])
        };
        for path in text.split('`').filter(is_path) {
            assert!(repository_root().join(path).exists(), "{page} names {path}");
        }
    }
}

#[test]
fn each_library_is_used_only_in_its_allowed_folders() {
    for file in source_files() {
        let text = code_without_comments(&file);
        let path = file.to_string_lossy().into_owned();
        for (library, folders) in LIBRARY_FOLDERS {
            let ok = folders.iter().any(|folder| path.starts_with(folder));
            assert!(ok || !text.contains(library), "{path} names {library}");
        }
        if path.starts_with("src/protocol/") && !PROTOCOL_FILE_TESTS.contains(&path.as_str()) {
            for banned in BANNED_IN_PROTOCOL {
                assert!(!text.contains(banned), "{path} names {banned}");
            }
        }
    }
}

/// Over SSH, the terminal client runs on the chat's server. So `src/tui/runtime/confinement.rs` has to know of each program
/// that the client starts.
#[test]
fn the_terminal_client_starts_no_program_that_its_confinement_does_not_know() {
    let mut found = Vec::new();
    for file in source_files() {
        let text = code_without_comments(&file);
        let text = text.split("#[cfg(test)]\nmod tests {").next().unwrap();
        let imports = text.contains("process::Command") || text.contains("std::process::{");
        if imports
            && ["tui", "client", "cli/programs/ssh_session"]
                .iter()
                .any(|part| is_in_part(&file, part))
        {
            found.push(format!(
                "{} {}",
                file.display(),
                text.matches("Command::new").count()
            ));
        }
    }
    let known = [
        "src/tui/runtime/clipboard.rs 3",
        "src/tui/runtime/desktop.rs 1",
        "src/tui/runtime/editor.rs 1",
        "src/tui/tty/escape_sequences.rs 1",
        "src/tui/tty/graphics.rs 1",
        "src/tui/tty/pipe.rs 0",
    ];
    assert_eq!(found, known);
}

#[test]
fn the_node_and_the_mesh_meet_only_at_the_engine_interface() {
    for file in source_files() {
        let text = code_without_comments(&file);
        let path = file.to_string_lossy().into_owned();
        if path.starts_with("src/node/cluster/") {
            for hidden in HIDDEN_FROM_ENGINES {
                assert!(!text.contains(hidden), "{path} names {hidden}");
            }
        } else if path.starts_with("src/node/") && path != DEFAULT_ENGINE_FILE {
            assert!(!text.contains("cluster::"), "{path} names the mesh");
        }
    }
}

fn repository_root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

fn is_in_part(file: &Path, part: &str) -> bool {
    file.starts_with(format!("src/{part}")) || file == Path::new(&format!("src/{part}.rs"))
}

/// Returns the file without its comments, because comments may name modules that the code must not use.
fn code_without_comments(file: &Path) -> String {
    let text = fs::read_to_string(repository_root().join(file)).unwrap();
    let code = text
        .lines()
        .map(|line| line.split("//").next().unwrap_or_default());
    code.collect::<Vec<_>>().join("\n")
}

/// Returns all Rust files under `src` except these tests, relative to the repository's root.
fn source_files() -> Vec<PathBuf> {
    let mut found = Vec::new();
    let mut folders = vec![repository_root().join("src")];
    while let Some(folder) = folders.pop() {
        for entry in fs::read_dir(folder).unwrap() {
            let path = entry.unwrap().path();
            if path.is_dir() && !path.ends_with("architecture_tests") {
                folders.push(path);
            } else if path.extension().is_some_and(|e| e == "rs") {
                found.push(path.strip_prefix(repository_root()).unwrap().to_owned());
            }
        }
    }
    found.sort();
    found
}
