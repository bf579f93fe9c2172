//! Architecture rules that the compiler does not check: which part may use which other part or library. Compiled for
//! tests only.

use std::fs;
use std::path::{Path, PathBuf};

/// The parts of the library, each with the other parts that it may use. A part may use only parts that come earlier in
/// this list, so that there are no cycles.
const ALLOWED_DEPENDENCIES: &[(&str, &[&str])] = &[
    ("protocol", &[]),
    ("private_file", &[]),
    ("text_file", &[]),
    ("listen", &[]),
    ("dial", &[]),
    ("spawn", &[]),
    ("nearest_word", &[]),
    ("starttls", &["protocol"]),
    ("client", &["dial", "starttls", "protocol"]),
    ("node", &["dial", "spawn", "starttls", "listen", "protocol"]),
    (
        "tui",
        &[
            "private_file",
            "text_file",
            "nearest_word",
            "client",
            "protocol",
        ],
    ),
    (
        "web",
        &[
            "text_file",
            "dial",
            "spawn",
            "starttls",
            "listen",
            "client",
            "protocol",
        ],
    ),
    (
        "cli",
        &[
            "private_file",
            "text_file",
            "dial",
            "nearest_word",
            "node",
            "tui",
            "web",
            "client",
            "protocol",
        ],
    ),
    ("bin", &["cli", "node", "tui", "web", "client", "protocol"]),
];

/// Libraries, and the only folders or files that may use them.
const LIBRARY_FOLDERS: &[(&str, &[&str])] = &[
    ("rusqlite::", &["src/node/store/"]),
    ("axum::", &["src/web/"]),
    (
        "tungstenite::",
        &["src/web/ws.rs", "src/client/bridge_stream.rs"],
    ),
    ("ratatui::", &["src/tui/"]),
    ("crossterm::", &["src/tui/"]),
    ("async_nats::", &["src/node/cluster/nats/"]),
    ("chitchat::", &["src/node/cluster/mesh/legacy_gossip.rs"]),
];

/// The modules in `src/node`. Each may use only those before it in this list.
const NODE_LAYERS: &[&str] = &[
    "lock",
    "latencies",
    "injected_faults",
    "admin",
    "config",
    "client_socket",
    "output",
    "critical_task",
    "facts",
    "tokens",
    "warning_limiter",
    "presence",
    "names",
    "people",
    "store",
    "clock",
    "account_store",
    "failed_sign_ins",
    "sign_in_pauses",
    "first_passwords",
    "passwords",
    "busy_rooms",
    "linked_bridges",
    "metrics",
    "rooms",
    "replicator_trait",
    "shared",
    "short_vectors",
    "room_access",
    "retention",
    "account_changes",
    "stats",
    "node_handle",
    "engine",
    "session",
    "dispatch",
    "import",
    "forwarding",
    "control_socket",
    "text_mode",
    "publish",
    "replay",
    "bridge",
    "connection",
    "accept",
    "housekeeping",
    "unused_rooms",
    "replicator",
    "cluster",
    "start",
    "facts_between_nodes_tests",
];

/// Modules that the replication code in `src/node/cluster` must not use directly. It must go through the interface in
/// `node::replicator` instead.
const HIDDEN_FROM_ENGINES: &[&str] = &[
    "node::node_handle",
    "node::people",
    "node::presence",
    "node::shared",
    "node::stats",
];

/// The only file in `src/node` that may use the `cluster` module without being part of it. The file contains
/// `Node::start`, which picks `cluster` as the default replication engine.
const DEFAULT_ENGINE_FILE: &str = "src/node/mod.rs";

/// Names that must not occur in `src/protocol`, because that module does no I/O and reads no clock.
const BANNED_IN_PROTOCOL: &[&str] = &[
    "tokio::",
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
    "src/protocol/typescript.rs",
];

#[test]
fn every_function_named_in_the_architecture_page_exists() {
    let text = fs::read_to_string(repository_root().join("ARCHITECTURE.md")).unwrap();
    let (_, rest) = text.split_once("## Following a message").unwrap();
    let (way, _) = rest.split_once("\n## ").unwrap();
    let (mut folder, mut found) = ("", 0);
    for line in way.lines() {
        if let Some(below) = line.strip_prefix("Below `") {
            folder = below.trim_end_matches("`:");
        }
        let Some((file, rest)) = line.strip_prefix("| `").and_then(|l| l.split_once("` | ")) else {
            continue;
        };
        let code = fs::read_to_string(repository_root().join(folder).join(file)).unwrap();
        let (functions, _) = rest.split_once(" | ").unwrap();
        // The table row lists function names. The exception is a name in parentheses, such as (`Effect::Send`): that is
        // an enum variant, so the test searches the source file for the bare name, without `fn`.
        let names = functions.split('`').collect::<Vec<_>>();
        for name in names.chunks(2).filter_map(|pair| pair.get(1)) {
            let forms =
                ["fn ", "function ", "const ", "\n  "].map(|before| format!("{before}{name}"));
            let is_case = functions.contains(&format!("(`{name}`)")) && code.contains(name);
            let is_there = is_case || forms.iter().any(|form| code.contains(form));
            assert!(is_there, "{folder}{file} has no `{name}`");
            found += 1;
        }
    }
    assert!(found > 30, "{found} functions");
}

#[test]
fn each_part_uses_only_the_parts_allowed_for_it() {
    for file in source_files() {
        let text = code_without_comments(&file);
        let Some((_, allowed)) = ALLOWED_DEPENDENCIES
            .iter()
            .find(|(part, _)| is_in_part(&file, part))
        else {
            continue;
        };
        let own = file
            .components()
            .nth(1)
            .unwrap()
            .as_os_str()
            .to_string_lossy()
            .into_owned();
        for (other, _) in ALLOWED_DEPENDENCIES {
            let named = text.contains(&format!("crate::{other}::"))
                || text.contains(&format!("chat::{other}::"));
            let ok = own.trim_end_matches(".rs") == *other || allowed.contains(other);
            assert!(
                !named || ok,
                "{} uses {other}, which does not stand below it",
                file.display()
            );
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

#[test]
fn node_modules_use_only_modules_in_lower_layers() {
    let height = |part: &str| {
        let at = NODE_LAYERS.iter().position(|known| *known == part);
        at.unwrap_or_else(|| panic!("node::{part} has no place in NODE_LAYERS"))
    };
    for file in source_files() {
        let path = file.to_string_lossy().into_owned();
        let Some(within) = path.strip_prefix("src/node/") else {
            continue;
        };
        let own = within.split('/').next().unwrap().trim_end_matches(".rs");
        if own == "mod" {
            continue;
        }
        let text = code_without_comments(&file);
        // Files directly in `src/node` import each other with `super`; files in its folders use the full path.
        let above = match within.contains('/') {
            true => vec!["crate::node::"],
            false => vec!["crate::node::", "use super::"],
        };
        let named = above.iter().flat_map(|before| text.split(before).skip(1));
        let parts = named.map(|rest| rest.split(|c: char| !c.is_alphanumeric() && c != '_'));
        for part in parts.filter_map(|mut words| words.next()) {
            // Checks only module names, which begin with a lowercase letter. This skips import groups such as
            // `use crate::node::{…}`, and types that `node` itself exports.
            if part.starts_with(char::is_lowercase) {
                assert!(
                    height(part) <= height(own),
                    "{path} uses {part}, which stands above it"
                );
            }
        }
    }
}

#[test]
fn the_node_and_the_mesh_meet_only_at_the_engine_interface() {
    for file in source_files() {
        let (text, path) = (
            code_without_comments(&file),
            file.to_string_lossy().into_owned(),
        );
        if path.starts_with("src/node/cluster/") {
            for hidden in HIDDEN_FROM_ENGINES {
                assert!(!text.contains(hidden), "{path} names {hidden}");
            }
        } else if path.starts_with("src/node/") && path != DEFAULT_ENGINE_FILE {
            assert!(!text.contains("cluster::"), "{path} names the mesh");
        }
    }
}

#[test]
fn no_source_file_is_longer_than_the_line_limit() {
    for file in source_files() {
        let lines = fs::read_to_string(repository_root().join(&file))
            .unwrap()
            .lines()
            .count();
        assert!(
            lines <= LINES_MAX,
            "{} has {lines} lines: split it by topic",
            file.display()
        );
    }
}

/// Maximum lines of a source file, including its tests.
const LINES_MAX: usize = 600;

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

/// Returns all Rust files under `src` except this one, relative to the repository's root.
fn source_files() -> Vec<PathBuf> {
    let mut found = Vec::new();
    let mut folders = vec![repository_root().join("src")];
    while let Some(folder) = folders.pop() {
        for entry in fs::read_dir(folder).unwrap() {
            let path = entry.unwrap().path();
            if path.is_dir() {
                folders.push(path);
            } else if path.extension().is_some_and(|e| e == "rs")
                && !path.ends_with("architecture_tests.rs")
            {
                found.push(path.strip_prefix(repository_root()).unwrap().to_owned());
            }
        }
    }
    found.sort();
    found
}
