//! The client that `chat send`, `chat tail` and the other commands for scripts share. If the user's name is taken, the
//! client accepts the free name that the node suggests. It reports every error in one line.

use std::collections::{BTreeMap, VecDeque};
use std::path::{Path, PathBuf};
use std::time::Duration;

use chat_client::fitness_text::fitness_notice;
use chat_client::ssh_bridge::{self, SshBridge};
use chat_client::token_verdict::{TokenOwner, TokenVerdict};
use chat_client::{Client, ClientEvent, Command, Handle, Options, Seek};
use chat_protocol::accounts::{APP_TOKEN_PREFIX, Access};
use chat_protocol::health::{Fitness, Health};
use chat_protocol::server::{Role, Session};
use chat_protocol::{ClientFrame, ErrorCode, Re, ServerFrame, UserName, answer, request};
use chat_tui::{NOT_ADMIN_TEXT, UPDATE_INTERVAL_MS};
use tokio::sync::mpsc;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;

use super::address_prompt::{self, Unreachable};
use super::node_choice;
use super::room_lookup::KnownRooms;
use crate::cli::local_nodes;
use crate::cli::process::exit_error::{ExitError, failure, print_notice, usage_error};
use crate::cli::process::stop_signal;
use crate::cli::saved_chats::identity::{SavedIdentity, token_user};
use crate::cli::saved_chats::names;
use crate::cli::settings::shared_options::Person;

/// How long `send` and `tail` wait for a server that has worked before, which may be restarting.
const RESTART_WAIT: Duration = Duration::from_secs(30);

const NOT_SIGNED_IN: &str = "you are not signed in to this chat: run `chat login URL`";
const UNKNOWN_SSH_KEY: &str =
    "your SSH key is not signed in here: run ssh HOST once, without a command, and sign in";

/// Says how a command signs in. No command appears among the people of a room.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum SignIn {
    /// As a user with the given name, or with a similar one if that is taken.
    Brief,
    /// Like `Brief`, but never under another name, because what the command gets depends on the user.
    Exact,
    /// Like `Brief`, but as an app: a script with its own name, and with its token in this file.
    App(PathBuf),
    /// Like `Brief`, with the rights of an administrator on the OS user's nodes, and elsewhere those of the saved
    /// account. It accepts any name.
    Monitor,
    /// Like `Monitor`, but only as an administrator of the node, and without any notice about the session's token.
    UnseenAdmin,
    /// Like `Brief`, but only as the user of an SSH key's token, and never as a new guest.
    SshKey,
    /// Like `Brief`, but only with the saved sign-in of a member.
    Member,
}

impl SignIn {
    /// Returns whether the session may have any user name, because the command only reads or an app token determines
    /// the name.
    fn accepts_any_name(&self) -> bool {
        !matches!(self, SignIn::Brief | SignIn::Exact)
    }

    /// Returns whether the session sends the operator's token, whose rights hold whoever its user is.
    fn is_admin(&self) -> bool {
        matches!(self, SignIn::Monitor | SignIn::UnseenAdmin)
    }
}

/// The connection to a node for a command that scripts use, such as `chat send`.
pub(crate) struct ScriptClient {
    pub client: Handle,
    pub stop: CancellationToken,
    sign_in: SignIn,
    events: mpsc::Receiver<ClientEvent>,
    /// The failed connection attempts before the first session: each address with its error.
    unreachable: Vec<Unreachable>,
    /// Whether the server at `current_address` is too old.
    is_too_old: bool,
    /// The address to which the client is connecting.
    pub current_address: String,
    pub identity: SavedIdentity,
    /// Why a server has rejected the saved token, if one has.
    pub token_verdict: Option<TokenVerdict>,
    pub(super) program: &'static str,
    /// The latest session, with the address of its server.
    session: Option<(String, Session)>,
    /// Events that have arrived during a request.
    kept: VecDeque<ClientEvent>,
    pub(super) rooms: KnownRooms,
    /// The fitness of the current server.
    pub(crate) fitness: Fitness,
    /// Whether the current server lets everybody in.
    pub is_open_chat: bool,
    /// Whether the client says so whenever it stays with a server that is not fit.
    warns: bool,
    /// Whether all addresses have failed before the first session. That is reported once, and the client goes on trying.
    has_tried_all: bool,
    /// Whether a server's key or certificate was refused.
    is_distrusted: bool,
}

impl ScriptClient {
    /// Starts to connect as `person`. Must be called within a Tokio runtime.
    ///
    /// # Errors
    /// If an app's file contains no token, or if signals cannot be received.
    pub(crate) async fn connect(
        program: &'static str,
        person: &Person,
        sign_in: SignIn,
    ) -> Result<ScriptClient, ExitError> {
        ScriptClient::connect_until(program, person, sign_in, stop_signal::stop_signal()?).await
    }

    /// Like [`ScriptClient::connect`], but listens for no signals. That is for a program that connects many times.
    pub(crate) async fn connect_until(
        program: &'static str,
        person: &Person,
        sign_in: SignIn,
        stop: CancellationToken,
    ) -> Result<ScriptClient, ExitError> {
        let (mut search, identity) = find_identity(person, &sign_in).await?;
        identity.check_files().map_err(failure)?;
        if sign_in == SignIn::Member
            && (identity.token.is_none() || identity.is_signed_out_at(&search.start_nodes))
        {
            return Err(not_signed_in(&search.cluster_nodes()));
        }
        search.identity = Some(identity.clone());
        let admin = match sign_in {
            SignIn::Monitor | SignIn::UnseenAdmin => local_nodes::admin_tokens(),
            SignIn::Brief | SignIn::Exact | SignIn::App(_) | SignIn::SshKey | SignIn::Member => {
                BTreeMap::new()
            }
        };
        search.admin = !admin.is_empty();
        let is_own_chat = !sign_in.is_admin() && identity.is_member_at(&search.cluster_nodes());
        let options = Options {
            nodes: search.start_nodes.clone(),
            name: identity.name.clone(),
            token: identity.token.clone(),
            take_suggestion: sign_in != SignIn::Exact,
            // A client with admin tokens stays at this machine's nodes, because only these accept the tokens.
            stays_here: search.admin,
            admin,
        };
        ScriptClient::start(
            program,
            options,
            Some(Box::new(search)),
            identity,
            sign_in,
            is_own_chat,
            stop,
        )
    }

    /// Signs in at the bridge that has started this process for an SSH session.
    ///
    /// # Errors
    /// If the identity has no token that is valid, or no node answers.
    pub(crate) async fn sign_in_over_ssh(
        program: &'static str,
        identity: SavedIdentity,
    ) -> Result<ScriptClient, ExitError> {
        if identity.token.is_none() {
            return Err(failure(UNKNOWN_SSH_KEY));
        }
        let options = Options {
            nodes: vec![ssh_bridge::ADDRESS.to_owned()],
            name: identity.name.clone(),
            token: identity.token.clone(),
            take_suggestion: false,
            stays_here: false,
            admin: BTreeMap::new(),
        };
        let stop = stop_signal::stop_signal()?;
        let mut script =
            ScriptClient::start(program, options, None, identity, SignIn::SshKey, true, stop)?;
        script.session().await?;
        Ok(script)
    }

    /// `is_own_chat` says that the identity's token is known to be of the chat at these addresses.
    fn start(
        program: &'static str,
        options: Options,
        seek: Option<Box<dyn Seek>>,
        identity: SavedIdentity,
        sign_in: SignIn,
        is_own_chat: bool,
        stop: CancellationToken,
    ) -> Result<ScriptClient, ExitError> {
        // Without a search, the only server is the bridge of an SSH session.
        let keyring = seek.is_some().then(|| Box::new(identity.clone()) as _);
        let (client, events) = Client::prepare(options, seek, keyring, true);
        let owner = identity.token.as_deref().and_then(TokenOwner::of);
        if let Some(member) = owner.filter(|owner| owner.is_member && is_own_chat) {
            let stay_member = Command::WaitForOwnChat(Some(member));
            client.command(stay_member).map_err(failure)?;
        }
        client.start();
        Ok(ScriptClient {
            client,
            stop,
            sign_in,
            events,
            unreachable: Vec::new(),
            is_too_old: false,
            current_address: String::new(),
            identity,
            token_verdict: None,
            program,
            session: None,
            kept: VecDeque::new(),
            rooms: KnownRooms::default(),
            fitness: Fitness::Fit,
            is_open_chat: false,
            warns: false,
            has_tried_all: false,
            is_distrusted: false,
        })
    }

    /// Waits for the next event. Turns events after which the command cannot continue into errors.
    ///
    /// # Errors
    /// When no node answers at the start, the name, a room or an administrator's rights are refused, or a signal
    /// arrives.
    pub(crate) async fn next_event(&mut self) -> Result<ClientEvent, ExitError> {
        match self.kept.pop_front() {
            Some(event) => Ok(event),
            None => self.receive().await,
        }
    }

    /// Waits until the client has signed in. Returns the server's address and the session.
    pub(crate) async fn session(&mut self) -> Result<(String, Session), ExitError> {
        loop {
            if let Some(session) = &self.session {
                return Ok(session.clone());
            }
            self.receive().await?;
        }
    }

    /// Waits for the first session. An unknown address, a bad key or certificate, or a server that is too old fails at
    /// once, because that is no restart.
    pub(crate) async fn outlast_restart(&mut self) -> Result<(), ExitError> {
        let Err(error) = self.session().await else {
            return Ok(());
        };
        let known = self
            .unreachable
            .iter()
            .filter(|node| !node.is_too_old)
            .find(|node| self.has_tried_all && self.identity.has_worked_at(&node.address));
        let Some(Unreachable {
            address, reason, ..
        }) = known.filter(|_| !self.is_distrusted)
        else {
            return Err(error);
        };
        print_notice(
            self.program,
            &format!(
                "{address}: {reason}; trying again for {} s",
                RESTART_WAIT.as_secs()
            ),
        );
        timeout(RESTART_WAIT, self.session())
            .await
            .map_err(|_| error)?
            .map(drop)
    }

    pub(crate) fn is_app(&self) -> bool {
        matches!(self.sign_in, SignIn::App(_))
    }

    /// Returns whether a signal has arrived. If so, the client can be used again, for a last message.
    pub(crate) fn take_interruption(&mut self) -> bool {
        let is_interrupted = self.stop.is_cancelled();
        if is_interrupted {
            self.stop = CancellationToken::new();
        }
        is_interrupted
    }

    /// Like [`ScriptClient::next_event`], but passes over the events that have been kept.
    pub(super) async fn receive(&mut self) -> Result<ClientEvent, ExitError> {
        let event = tokio::select! {
            event = self.events.recv() => event,
            () = self.stop.cancelled() => return Err(failure("interrupted")),
        };
        let event = event.ok_or_else(|| failure("the connection was closed"))?;
        self.note(&event)?;
        Ok(event)
    }

    /// Says on standard error if the server is not fit, now and at each change.
    pub(crate) fn warn_of_unfit_server(&mut self) {
        self.warns = true;
        self.print_fitness();
    }

    fn print_fitness(&self) {
        // A bridge without a node gets one within moments, or the attempt ends with an error that says so.
        if let Some([notice, ..]) =
            fitness_notice(self.fitness).filter(|_| self.fitness != Fitness::NoNode)
        {
            print_notice(self.program, notice);
        }
    }

    fn note(&mut self, event: &ClientEvent) -> Result<(), ExitError> {
        if self.sign_in == SignIn::SshKey {
            self.check_ssh_key(event)?;
        }
        match event {
            ClientEvent::Connecting { node, .. } => {
                self.current_address.clone_from(node);
                self.fitness = Fitness::Fit;
            }
            _ if self.sign_in == SignIn::Member && is_without_account(event) => {
                return Err(failure(NOT_SIGNED_IN));
            }
            ClientEvent::Online { session, address } => {
                self.session = Some((address.clone(), (**session).clone()));
                if self.sign_in == SignIn::Exact
                    && session.guest
                    && is_stand_in(&session.user, &self.identity.name)
                {
                    return Err(name_taken(&self.identity.name));
                }
                self.save_session(session)?;
                if self.sign_in == SignIn::UnseenAdmin && session.role != Role::Admin {
                    return Err(failure(format!("{}: {NOT_ADMIN_TEXT}", session.node)));
                }
            }
            ClientEvent::Offline { reason, retry_in } if self.session.is_none() => {
                let why = Unreachable {
                    address: std::mem::take(&mut self.current_address),
                    reason: reason.clone(),
                    is_too_old: std::mem::take(&mut self.is_too_old),
                };
                if !self.unreachable.contains(&why) {
                    self.unreachable.push(why);
                }
                if !retry_in.is_zero() && !std::mem::replace(&mut self.has_tried_all, true) {
                    return Err(address_prompt::unreachable_error(&self.unreachable));
                }
            }
            ClientEvent::NameRefused { error, .. }
                if self.sign_in.accepts_any_name() || error.code == ErrorCode::Forbidden =>
            {
                return Err(failure(&error.message));
            }
            ClientEvent::NameRefused { error, .. } if error.code == ErrorCode::BadToken => {
                return Err(self.rejected_sign_in(&error.message));
            }
            ClientEvent::NameRefused { error, .. } if error.code == ErrorCode::BadPassword => {
                self.explain_withheld_token();
                return Err(failure(format!(
                    "{}; run `chat login URL`, or give the --name of somebody who has signed in here with chat-tui. chat send and chat tail also \
                     take a token: chat app create NAME --room ROOM creates one for --token-file",
                    error.message
                )));
            }
            ClientEvent::NameRefused { name, error } if error.code == ErrorCode::NameTaken => {
                return Err(name_taken(name));
            }
            ClientEvent::NameRefused { name, error } => {
                return Err(failure(format!(
                    "the name {name} was rejected: {}; choose another with --name",
                    error.message
                )));
            }
            ClientEvent::Closed { reason } => {
                return Err(failure(format!(
                    "the node has closed the connection: {reason}"
                )));
            }
            ClientEvent::JoinRefused { room, error } => {
                return Err(failure(format!(
                    "the room {room} cannot be joined: {}",
                    error.message
                )));
            }
            ClientEvent::Frame(response) => match &response.frame {
                ServerFrame::Connect(greeting) => {
                    self.is_open_chat = greeting.access == Access::Open
                }
                ServerFrame::Fitness { state } => {
                    let before = std::mem::replace(&mut self.fitness, *state);
                    if self.warns && fitness_notice(before) != fitness_notice(*state) {
                        self.print_fitness();
                    }
                }
                _ => {}
            },
            ClientEvent::Token(_, verdict) => {
                self.token_verdict = Some(*verdict);
                // After a revocation, the node's own reason follows.
                if *verdict != TokenVerdict::Revoked {
                    return Err(self.rejected_sign_in(verdict.text()));
                }
            }
            ClientEvent::Distrusted => self.is_distrusted = true,
            ClientEvent::TooOld { .. } => self.is_too_old = true,
            _ => {}
        }
        Ok(())
    }

    /// After a refusal of the token, the client would go on as a new guest. The usual errors advise options that a
    /// command over SSH does not have.
    fn check_ssh_key(&self, event: &ClientEvent) -> Result<(), ExitError> {
        let user = self.identity.token.as_deref().map(token_user);
        match event {
            ClientEvent::Online { session, .. } if user != Some(token_user(&session.token)) => {
                Err(failure(UNKNOWN_SSH_KEY))
            }
            ClientEvent::NameRefused { error, .. } if error.code == ErrorCode::Forbidden => {
                Err(failure(&error.message))
            }
            ClientEvent::NameRefused { .. } => Err(failure(UNKNOWN_SSH_KEY)),
            ClientEvent::Offline { reason, .. }
                if self.session.is_none() || SshBridge::is_gone() =>
            {
                Err(failure(format!("the chat cannot be reached now: {reason}")))
            }
            _ => Ok(()),
        }
    }

    /// Asks the node to send the stats of all nodes once a second, and returns the id of the request.
    pub(crate) fn request_stats(&self) -> Result<i64, ExitError> {
        let question = ClientFrame::Stats {
            every: Some(UPDATE_INTERVAL_MS),
            node: Some("*".to_owned()),
        };
        self.client.ask(question).map_err(failure)
    }

    /// Asks for the chat's health. Returns `None` if the node refuses, or the connection breaks. The events
    /// that arrive meanwhile are kept for `next_event`, except for statistics, which would pile up.
    pub(crate) async fn health(&mut self) -> Result<Option<Health>, ExitError> {
        let asked = self.client.ask(request::Health {}).map_err(failure)?;
        loop {
            match self.receive().await? {
                ClientEvent::Frame(response) if is_answer(response.re.as_ref(), Some(asked)) => {
                    let health = response.frame.into_answer::<answer::Health>();
                    return Ok(health.ok().map(|health| *health));
                }
                ClientEvent::Frame(response) if matches!(response.frame, ServerFrame::Stats(_)) => {
                }
                ClientEvent::Unanswered { re } if re == asked => return Ok(None),
                event @ ClientEvent::Offline { .. } => {
                    self.kept.push_back(event);
                    return Ok(None);
                }
                event => self.kept.push_back(event),
            }
        }
    }

    fn explain_withheld_token(&self) {
        if let Some(line) = self.identity.take_withheld_notice() {
            print_notice(self.program, &line);
        }
    }

    fn rejected_sign_in(&self, why: &str) -> ExitError {
        self.explain_withheld_token();
        failure(match self.sign_in {
            SignIn::SshKey => UNKNOWN_SSH_KEY.to_owned(),
            SignIn::Member => NOT_SIGNED_IN.to_owned(),
            _ => format!(
                "your saved sign-in was rejected: {why}. `chat login URL` signs you in again, and `chat logout` deletes the sign-in"
            ),
        })
    }

    /// Saves the session's token, and reports the user's name if it differs from the requested one.
    ///
    /// # Errors
    /// If a member has become a guest. The client prevents that only at addresses that it knows as the member's chat.
    fn save_session(&mut self, session: &Session) -> Result<(), ExitError> {
        if self.identity.would_displace_member(session) {
            if self.sign_in.is_admin() {
                return Ok(());
            }
            return Err(self.rejected_sign_in("this server does not know it"));
        }
        let asked = &self.identity.name;
        let is_asked = |user: UserName| user.key() == asked.key();
        // A member's saved sign-in has the account's name, whatever the login is called.
        if session.guest
            && !self.sign_in.accepts_any_name()
            && !UserName::parse(&session.user).is_ok_and(is_asked)
        {
            let line = format!("the name {asked} is taken: you are {}", session.user);
            print_notice(self.program, &line);
        }
        match self.identity.store_token(&session.token) {
            _ if self.sign_in == SignIn::UnseenAdmin => {}
            Ok(()) => self.explain_withheld_token(),
            Err(error) => {
                let line = format!(
                    "cannot save the session's token, so the next command will run as a different user: {error}"
                );
                print_notice(self.program, &line);
            }
        }
        Ok(())
    }
}

/// Returns whether `user` is a name such as `alice-2`, which a node has suggested because `asked` was taken.
fn is_stand_in(user: &str, asked: &UserName) -> bool {
    let number = user
        .strip_prefix(asked.as_str())
        .and_then(|rest| rest.strip_prefix('-'));
    number.is_some_and(|number| number.parse::<u32>().is_ok())
}

fn not_signed_in(nodes: &[String]) -> ExitError {
    match names::with_account_at(nodes) {
        Some(chat) => failure(format!(
            "{NOT_SIGNED_IN}, or add --chat {} to be {}",
            chat.name, chat.user
        )),
        None => failure(NOT_SIGNED_IN),
    }
}

fn name_taken(name: &UserName) -> ExitError {
    failure(format!(
        "the name {name} is taken, and you are not signed in with it here: sign in once with chat-tui --name {name}, \
         or choose another --name"
    ))
}

/// Returns where a connection would go now, and as whom.
pub(crate) async fn find_identity(
    person: &Person,
    sign_in: &SignIn,
) -> Result<(node_choice::NodeSearch, SavedIdentity), ExitError> {
    let search = node_choice::choose_nodes(&person.node).await;
    let identity = match sign_in {
        SignIn::App(token_file) => SavedIdentity::of_app(read_app_token(token_file)?, &person.node),
        _ => SavedIdentity::find(
            person.name.clone().or(search.saved_user()),
            &search.cluster_nodes(),
        ),
    };
    Ok((search, identity))
}

/// Returns whether `re` is the id of the request that waits for its answer.
pub(crate) fn is_answer(re: Option<&Re>, asked: Option<i64>) -> bool {
    matches!((re, asked), (Some(Re::Number(number)), Some(asked)) if *number == asked)
}

/// A banned person gets the node's own reason instead.
fn is_without_account(event: &ClientEvent) -> bool {
    match event {
        ClientEvent::Online { session, .. } => session.guest,
        ClientEvent::NameRefused { error, .. } => error.code != ErrorCode::Forbidden,
        _ => false,
    }
}

/// Reads an app's token from the file given with `--token-file`.
pub(crate) fn read_app_token(file: &Path) -> Result<String, ExitError> {
    let place = format!("--token-file {}", file.display());
    let text = chat_common::text_file::read(file)
        .map_err(|error| usage_error(format!("{place}: cannot be read: {error}")))?;
    // A webhook's URL ends with its token.
    let token = text.trim().rsplit("/hook/").next().unwrap_or_default();
    if token.starts_with(APP_TOKEN_PREFIX) {
        return Ok(token.to_owned());
    }
    Err(usage_error(format!(
        "{place}: the file does not contain an app token, which begins with {APP_TOKEN_PREFIX}; \
         chat app create NAME --room ROOM creates one"
    )))
}
