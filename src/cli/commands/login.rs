//! `chat login`. It uses the same saved sign-in as the terminal client.

use std::collections::BTreeMap;

use chat_client::bridge_stream::authority_problem;
use chat_client::keyring::Keyring;
use chat_client::query::QUERY_TIMEOUT;
use chat_client::{Client, ClientEvent, Command, Handle, Options};
use chat_protocol::accounts::TicketCode;
use chat_protocol::admin::Cell;
use chat_protocol::password::Password;
use chat_protocol::requests::Hidden;
use chat_protocol::server::Session;
use chat_protocol::{ServerFrame, UserName, request};
use clap::Args;
use tokio::sync::mpsc;
use tokio::time::timeout;

use crate::cli::connection::asking::{Ask, refused};
use crate::cli::connection::context::Context;
use crate::cli::connection::node_choice;
use crate::cli::connection::script_client::{ScriptClient, SignIn, is_answer};
use crate::cli::process::exit_error::{ExitError, failure, usage_error};
use crate::cli::process::prompt;
use crate::cli::process::stop_signal::stop_signal;
use crate::cli::saved_chats::identity::{SavedIdentity, decode_payload};
use crate::cli::saved_chats::{folders, known_nodes, names, sign_out, trust};
use crate::cli::settings::shared_options::Person;
use crate::cli::settings::value_parsers::node_or_bridge_address;
use crate::cli::{local_nodes, output};

type Connection = (Handle, mpsc::Receiver<ClientEvent>);

const EXAMPLES: &str = "Examples:
  chat login https://chat.example.org
  chat login https://chat.example.org --code K7QF2M4Z";

/// Sign in, to use and manage a chat from this machine
///
/// It asks for your password, or reads it from standard input, with a two-factor code on a second line. Without URL, it lists the known chats.
#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(in crate::cli) struct Arguments {
    /// The web app's address, or a node's
    url: Option<String>,
    /// Your user name [default: ask]
    #[arg(long, alias = "user", value_parser = UserName::parse, requires = "url")]
    name: Option<UserName>,
    /// Use a code from "Sign in another device" in place of a password, as with single sign-on
    #[arg(long, value_parser = TicketCode::parse, conflicts_with = "name", requires = "url")]
    code: Option<TicketCode>,
    /// The name for --chat [default: the team's name]
    #[arg(long, value_name = "CHAT", value_parser = names::parse_name, requires = "url")]
    save_as: Option<String>,
    /// Only forget that this address has proved its chat, and the saved --ca
    #[arg(long, requires = "url", conflicts_with_all = ["name", "code", "save_as"])]
    reset_trust: bool,
}

pub(super) async fn sign_in(context: &Context, asked: Arguments) -> Result<(), ExitError> {
    let Some(url) = asked.url else {
        return list_chats(context);
    };
    let search =
        node_choice::choose_nodes(&[node_or_bridge_address(&url).map_err(usage_error)?]).await;
    let nodes = search.start_nodes.clone();
    let mut identity = SavedIdentity::find(None, &search.cluster_nodes());
    if asked.reset_trust {
        return reset_trust(context, &nodes[0]);
    }
    identity.check_files().map_err(failure)?;
    let mut keep_name = names::keeper(&identity, &nodes, asked.save_as)?;

    let command = credentials(&url, asked.code, asked.name, &identity).await?;
    let opened = stop_signal()?
        .run_until_cancelled(open_session(&url, search, &identity, command))
        .await;
    let (session, connection) = opened.ok_or_else(|| failure("cancelled"))??;
    // Before the server answered, the saved token was only a guess.
    identity.token = identity
        .first_server()
        .and_then(|server| identity.saved_token(&server));
    if let Err(error) = confirm_replacement(context, &identity, &session).await {
        revoke(connection).await;
        return Err(error);
    }
    drop(connection);
    identity
        .store_token(&session.token)
        .map_err(|error| failure(format!("cannot save the sign-in: {error}")))?;

    folders::prune_offline_copies(None);
    // A second connection shows that the saved sign-in works.
    let mut client = ScriptClient::connect(
        "chat",
        &Person {
            node: nodes.clone(),
            ca: None,
            name: None,
        },
        SignIn::Member,
    )
    .await?;
    let (address, saved) = client.session().await?;
    if saved.uid != session.uid {
        return Err(failure(format!(
            "you are signed in as {} here: run `chat logout` first",
            saved.user
        )));
    }
    let team = client
        .ask(request::Team {})
        .await?
        .ok()
        .and_then(|team| team.name);
    keep_name(Some(team.as_deref().unwrap_or("chat"))).map_err(failure)?;
    // A chat that has a name already must lose its previous address, which may be gone, or without encryption.
    let name = names::name_for(&identity, &session.user)
        .ok_or_else(|| failure("give this sign-in a name with --save-as"))?;
    names::keeper(&identity, &nodes, Some(name.clone()))?(None).map_err(failure)?;
    if let Some(file) = &context.options.ca {
        trust::save_authority(&nodes[0], file)?;
    }
    let advice = make_default(context, &address, &name)?;
    output::done(
        format!("Signed in to {address} as {}.\n{advice}", session.user),
        context.options.json,
    )
}

fn reset_trust(context: &Context, address: &str) -> Result<(), ExitError> {
    trust::reset(address)?;
    if let Some(file) = &context.options.ca {
        trust::save_authority(address, file)?;
    }
    output::done(
        format!(
            "Your token goes to {address} without a proof now, until that address gives one again."
        ),
        context.options.json,
    )
}

async fn confirm_replacement(
    context: &Context,
    saved: &SavedIdentity,
    session: &Session,
) -> Result<(), ExitError> {
    let before = saved.token.as_deref().and_then(decode_payload);
    let Some((before, name)) = before
        .filter(|payload| payload.uid != session.uid)
        .zip(saved.name_in_token())
    else {
        return Ok(());
    };
    let effect = format!(
        "The terminal client and `chat send` are {name} in this chat, and will be {}. A user without a password cannot sign in again.",
        session.user
    );
    context
        .confirm(&[effect], "Replace the saved sign-in", true)
        .await?;
    // The drafts stay that member's.
    for files in sign_out::files_of(&before.uid)?
        .iter()
        .filter(|_| before.password > Some(0))
    {
        files.set_aside(&before.uid).map_err(failure)?;
    }
    Ok(())
}

/// Signs out a session whose token is not saved, so that it does not stay among the user's devices.
async fn revoke((client, mut events): Connection) {
    let this_device = request::SignOut {
        device: None,
        others: false,
    };
    let Ok(asked) = client.ask(this_device) else {
        return;
    };
    let answered = async {
        while let Some(event) = events.recv().await {
            if matches!(event, ClientEvent::Frame(answer) if is_answer(answer.re.as_ref(), Some(asked)))
            {
                return;
            }
        }
    };
    // Nobody has the token, so a failure does no harm.
    let _ = timeout(QUERY_TIMEOUT, answered).await;
}

/// Makes later commands use this chat, unless a node runs here. Returns a sentence that says which it is.
fn make_default(context: &Context, address: &str, name: &str) -> Result<String, ExitError> {
    Ok(
        match local_nodes::node_data(context.settings.data.as_ref()) {
            Ok(_) => {
                names::save_login_beside_node(name)?;
                format!(
                    "A node runs on this machine, so commands still go to it. Add --chat {name} to use this account."
                )
            }
            Err(_) => {
                known_nodes::save_default(address, None);
                names::save_login(Some(name))?;
                format!(
                    "Commands and the terminal client use this chat from now on, unless the setting `node` names another. Its name for --chat is {name}."
                )
            }
        },
    )
}

async fn credentials(
    url: &str,
    code: Option<TicketCode>,
    name: Option<UserName>,
    identity: &SavedIdentity,
) -> Result<Command, ExitError> {
    let of_link = url
        .contains("#code=")
        .then(|| TicketCode::parse(url))
        .transpose()
        .map_err(refused)?;
    Ok(match code.or(of_link) {
        Some(ticket) => Command::UseTicket {
            ticket,
            name: identity.name.clone(),
            password: None,
        },
        None => {
            let name = match name {
                Some(name) => name,
                None => UserName::parse(prompt::read_line("User name: ").await?.trim())
                    .map_err(refused)?,
            };
            Command::SignIn {
                name,
                password: Password::parse(&prompt::read_password("Password: ").await?)
                    .map_err(refused)?,
            }
        }
    })
}

async fn open_session(
    typed_url: &str,
    search: node_choice::NodeSearch,
    identity: &SavedIdentity,
    command: Command,
) -> Result<(Box<Session>, Connection), ExitError> {
    let options = Options {
        nodes: search.start_nodes.clone(),
        name: identity.name.clone(),
        token: None,
        take_suggestion: false,
        stays_here: true,
        admin: BTreeMap::new(),
    };
    let (client, mut events) = Client::prepare(
        options,
        Some(Box::new(search)),
        Some(Box::new(identity.clone())),
        true,
    );
    client.command(command.clone()).map_err(failure)?;
    client.start();
    let mut needs_code = false;
    let mut has_sent_code = false;
    let mut too_old = None;
    while let Some(event) = events.recv().await {
        match event {
            ClientEvent::Frame(response) => match response.frame {
                ServerFrame::SecondFactorNeeded { setup: Some(_) } => {
                    return Err(failure(
                        "this chat requires two-factor authentication: set it up first, in the browser or with chat-tui",
                    ));
                }
                ServerFrame::SecondFactorNeeded { setup: None } => needs_code = true,
                _ => {}
            },
            ClientEvent::NameRefused { .. } if needs_code && !has_sent_code => {
                let code = Hidden(prompt::read_line("Code from your authenticator app: ").await?);
                client
                    .command(Command::OneTimeCode { code, setup: None })
                    .map_err(failure)?;
                client.command(command.clone()).map_err(failure)?;
                has_sent_code = true;
            }
            ClientEvent::NameRefused { error, .. } => {
                return Err(failure(&error.message));
            }
            ClientEvent::Online { session, .. } if session.guest => {
                return Err(failure(
                    "that is a guest, and `chat login` needs an account with a password",
                ));
            }
            ClientEvent::Online { session, .. } => return Ok((session, (client, events))),
            ClientEvent::Offline { reason, retry_in } if !retry_in.is_zero() => {
                if let Some(reason) = too_old {
                    return Err(failure(format!("cannot connect: {reason}")));
                }
                if let Some(problem) = authority_problem(typed_url) {
                    return Err(usage_error(problem));
                }
                let advice = if typed_url.contains("://") {
                    ""
                } else {
                    "; if you mean the web app's address, begin it with https:// or http://"
                };
                return Err(failure(format!("cannot connect: {reason}{advice}")));
            }
            ClientEvent::TooOld { reason } => too_old = Some(reason),
            ClientEvent::Closed { reason } => return Err(failure(reason)),
            _ => {}
        }
    }
    Err(failure("the connection was closed"))
}

fn list_chats(context: &Context) -> Result<(), ExitError> {
    let rows = names::all().into_iter().map(|chat| {
        let identity = SavedIdentity::find(Some(chat.name.user), &chat.name.addresses);
        let user = identity
            .name_in_token()
            .filter(|_| !identity.is_signed_out_at(&chat.name.addresses));
        [
            Cell::Text(chat.name.name),
            Cell::Names(chat.name.addresses),
            user.map_or(Cell::Empty, |name| Cell::text(name.as_str())),
        ]
    });
    let mut table = output::local_table(
        [
            ("name", "Chat"),
            ("addresses", "Address"),
            ("user", "Signed in as"),
        ],
        rows,
    );
    table
        .notes
        .push("To sign in, run `chat login URL`.".to_owned());
    output::table(&table, context.options.json)
}
