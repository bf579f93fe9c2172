//! `chat whoami`: prints which chat and account each kind of command uses. It signs in nowhere.

use std::path::Path;

use chat_protocol::UserName;
use chat_protocol::admin::Cell;

use crate::cli::connection::context::Context;
use crate::cli::connection::node_choice;
use crate::cli::connection::target::{self, CommandKind, Named, Target};
use crate::cli::process::exit_error::ExitError;
use crate::cli::saved_chats::identity::SavedIdentity;
use crate::cli::saved_chats::names;
use crate::cli::{local_nodes, output};

pub(super) async fn run(context: &Context) -> Result<(), ExitError> {
    let named = context.named();
    let login = context.settings.person.name.clone();
    // `chat login` reaches these commands as the last used address, which can change later.
    let of_clients = if context.is_by_login {
        Named::default()
    } else {
        named
    };
    let commands = [
        ("send, tail, status, tui", CommandKind::Client, of_clients),
        ("search, page", CommandKind::Client, named),
        (
            "user, invitation, room, team",
            CommandKind::Administration,
            named,
        ),
    ];
    let mut rows = Vec::new();
    for (commands, kind, named) in commands {
        let [chat, account] = match target::choose(kind, named) {
            Ok(Target::Account(addresses)) => describe_account(&addresses, login.clone()).await,
            Ok(Target::Operator(folder)) => describe_operator(&folder),
            Err(ExitError::Usage(_)) => [Cell::text("choose with --chat or --data"), Cell::Empty],
            Err(_) => [
                Cell::text("none: start a node, or run `chat login URL`"),
                Cell::Empty,
            ],
        };
        rows.push([Cell::text(commands), chat, account]);
    }
    if let Ok(folder) = local_nodes::node_data(named.data)
        && !named.is_typed
    {
        let [chat, account] = describe_operator(&folder);
        rows.push([Cell::text("backup, import, doctor"), chat, account]);
    }
    if !context.options.json && rows.iter().all(|row| row[1..] == rows[0][1..]) {
        rows.truncate(1);
        rows[0][0] = Cell::text("all");
    }
    let columns = [
        ("commands", "Commands"),
        ("chat", "Chat"),
        ("account", "Account"),
    ];
    output::table(
        &output::local_table(columns, rows.into_iter()),
        context.options.json,
    )
}

fn describe_operator(folder: &Path) -> [Cell; 2] {
    [
        format!("the node in {}", folder.display()),
        "the operator".to_owned(),
    ]
    .map(Cell::Text)
}

async fn describe_account(addresses: &[String], login: Option<UserName>) -> [Cell; 2] {
    let search = node_choice::choose_nodes(addresses).await;
    let nodes = search.cluster_nodes();
    let saved = SavedIdentity::find(login.or(search.saved_user()), &nodes);
    let account = match saved.token_at(&nodes).and(saved.name_in_token()) {
        Some(name) if saved.is_member_at(&nodes) => name.to_string(),
        Some(name) => format!("{name} (guest)"),
        None => match names::with_account_at(&nodes) {
            Some(chat) => format!("not signed in; {} with --chat {}", chat.user, chat.name),
            None => "not signed in".to_owned(),
        },
    };
    [search.start_nodes.join(", "), account].map(Cell::Text)
}
