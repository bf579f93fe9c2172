//! Keeps the meaning of released log filters. A filter such as `chat::node::bridge=debug` names a module by its path,
//! and some modules have moved: first into folders, then into crates, then to other names.

/// The former path and the next path of each moved module that writes to the log.
type Moves = &'static [(&'static str, &'static str)];

const INTO_FOLDERS: Moves = &[
    (
        "chat::cli::known_nodes",
        "chat::cli::discovery::known_nodes",
    ),
    (
        "chat::cli::local_nodes",
        "chat::cli::discovery::local_nodes",
    ),
    ("chat::cli::token_issuers", "chat::cli::discovery::chats"),
    (
        "chat::cli::service_notice",
        "chat::cli::process::service_notice",
    ),
    ("chat::cli::node", "chat::cli::programs::node"),
    ("chat::cli::tls", "chat::cli::programs::tls"),
    ("chat::cli::secret", "chat::cli::settings::secret"),
    ("chat::node::forwarding", "chat::node::jobs::forwarding"),
    ("chat::node::retention", "chat::node::jobs::retention"),
    ("chat::node::unused_rooms", "chat::node::jobs::unused_rooms"),
    (
        "chat::node::critical_task",
        "chat::node::support::critical_task",
    ),
    ("chat::node::accept", "chat::node::transport::accept"),
    ("chat::node::bridge", "chat::node::transport::bridge"),
    (
        "chat::node::connection",
        "chat::node::transport::connection",
    ),
    (
        "chat::node::control_socket",
        "chat::node::transport::control_socket",
    ),
    ("chat::node::replay", "chat::node::transport::replay"),
    (
        "chat::node::store::data_folder",
        "chat::node::store::disk::data_folder",
    ),
    (
        "chat::node::store::high_water_mark",
        "chat::node::store::disk::high_water_mark",
    ),
    ("chat::node::store::wal", "chat::node::store::disk::wal"),
    ("chat::node::store::log", "chat::node::store::writing::log"),
    (
        "chat::node::store::writer",
        "chat::node::store::writing::writer",
    ),
    (
        "chat::node::dispatch::accounts::apps",
        "chat::node::dispatch::apps",
    ),
    (
        "chat::node::dispatch::managers",
        "chat::node::dispatch::rooms::managers",
    ),
    (
        "chat::node::dispatch::own_rooms",
        "chat::node::dispatch::rooms::own_rooms",
    ),
    ("chat::web::link", "chat::gateway::link"),
    ("chat::web::nodes", "chat::gateway::nodes"),
    ("chat::web::switchboard", "chat::gateway::switchboard"),
];

const INTO_CRATES: Moves = &[
    ("chat::client", "chat_client"),
    ("chat::gateway", "chat_gateway"),
    ("chat::irc", "chat_irc"),
    ("chat::listen", "chat_common::listen"),
    ("chat::node", "chat_node"),
    ("chat::ssh", "chat_ssh"),
    ("chat::web", "chat_web"),
];

const RENAMED: Moves = &[
    (
        "chat_node::dispatch::calls::acknowledging",
        "chat_node::dispatch::urgent::acknowledging",
    ),
    (
        "chat_node::dispatch::calls::urgent",
        "chat_node::dispatch::urgent::messages",
    ),
    ("chat_node::jobs::calls", "chat_node::jobs::mention_notices"),
    (
        "chat_node::dispatch::accounts::ways_in",
        "chat_node::dispatch::accounts::credentials",
    ),
];

/// Returns the filter with further directives for the moved modules that it names.
pub(super) fn with_current_paths(filter: &str) -> String {
    let in_folders = after_moves(filter, INTO_FOLDERS);
    let in_crates = after_moves(&in_folders, INTO_CRATES);
    after_moves(&in_crates, RENAMED)
}

fn after_moves(filter: &str, moves: Moves) -> String {
    let mut directives: Vec<(&str, &str)> = filter.split(',').map(split_directive).collect();
    // Of two directives for one path, the later wins. That has to be the one that was more specific.
    directives.sort_by_key(|(path, _)| path.len());
    let mut current = filter.to_owned();
    for (path, rest) in &directives {
        for moved in next_paths(path, moves) {
            if directives.iter().all(|(named, _)| *named != moved) {
                current += &format!(",{moved}{rest}");
            }
        }
    }
    current
}

/// Splits `path[span]=level` after the path.
fn split_directive(directive: &str) -> (&str, &str) {
    directive.split_at(directive.find(['[', '=']).unwrap_or(directive.len()))
}

/// Returns the next paths of the modules that `path` matched, and matches no longer. A path matches by its prefix.
fn next_paths(path: &str, moves: Moves) -> impl Iterator<Item = String> {
    moves.iter().filter_map(
        move |(released, current)| match path.strip_prefix(released) {
            Some(below) => Some(format!("{current}{below}")),
            None => (released.starts_with(path) && !current.starts_with(path))
                .then(|| (*current).to_owned()),
        },
    )
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use tracing::Level;
    use tracing_subscriber::filter::Targets;

    use super::*;

    fn logs(filter: &str, module: &str) -> bool {
        let targets: Targets = with_current_paths(filter).parse().unwrap();
        targets.would_enable(module, &Level::DEBUG)
    }

    #[test]
    fn a_released_filter_selects_the_same_modules() {
        let bridge_link = "chat_node::transport::bridge::link";
        assert!(logs("warn,chat::node::bridge=debug", bridge_link));
        assert!(logs("warn,chat::node::bridge::link=debug", bridge_link));
        assert!(!logs(
            "warn,chat::node::bridge::sessions=debug",
            bridge_link
        ));
        assert!(!logs("debug,chat::node::bridge=off", bridge_link));
        assert!(logs("warn,chat::node::transport=debug", bridge_link));
        assert!(logs("warn,chat::node=debug", bridge_link));
        assert!(logs("warn,chat=debug", bridge_link));
        assert!(!logs("chat=debug,chat::node=warn", bridge_link));
        assert!(logs("warn,chat::listen=debug", "chat_common::listen"));
        assert!(logs("warn,chat::web=debug", "chat_gateway::link"));
    }

    #[test]
    fn a_released_filter_selects_a_renamed_module() {
        let credentials = "chat_node::dispatch::accounts::credentials";
        assert!(logs(
            "warn,chat_node::dispatch::accounts::ways_in=debug",
            credentials
        ));
        assert!(logs(
            "warn,chat::node::dispatch::accounts::ways_in=debug",
            credentials
        ));
        assert!(!logs(
            "debug,chat_node::dispatch::accounts::ways_in=off",
            credentials
        ));
        assert!(logs(
            "warn,chat_node::dispatch::calls=debug",
            "chat_node::dispatch::urgent::messages"
        ));
    }

    #[test]
    fn the_more_specific_directive_wins_in_any_order() {
        for filter in [
            "chat::web::link=off,chat::web=debug",
            "chat::web=debug,chat::web::link=off",
            "chat::gateway::link=off,chat::web=debug",
        ] {
            assert!(!logs(filter, "chat_gateway::link"), "{filter}");
            assert!(logs(filter, "chat_gateway::nodes"), "{filter}");
        }
    }

    #[test]
    fn a_filter_that_names_no_moved_module_stays_as_it_is() {
        for filter in ["info", "warn,chat=debug", "chat_node=trace,async_nats=info"] {
            assert_eq!(with_current_paths(filter), filter);
        }
    }

    #[test]
    fn every_current_path_is_a_module() {
        let sources = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
        for (_, current) in [INTO_FOLDERS, INTO_CRATES, RENAMED].concat() {
            let module = current.replace("chat::", "").replace("chat_", "");
            let path = sources.join(module.replace("::", "/"));
            assert!(
                path.is_dir() || path.with_extension("rs").is_file(),
                "{current}"
            );
        }
    }
}
