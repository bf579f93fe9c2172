//! Connects a command as the operator or with an account, and makes its requests.

use std::ffi::OsString;
use std::path::{Path, PathBuf};

use chat_protocol::admin::{
    Action, ChangeReport, ClientZone, FormValues, ListName, ROWS_MAX, RowDetails, Table,
};
use chat_protocol::control::TypedControl;
use chat_protocol::{ClientFrame, ServerFrame, Ts, request};
use clap::{Args, Parser};
use jiff::tz::TimeZone;

use super::asking::{Ask, Asked, refused};
use super::control_client::ControlClient;
use super::script_client::{ScriptClient, SignIn};
use super::target::{self, CommandKind, Named, Target};
use crate::cli::process::exit_error::{ExitError, failure};
use crate::cli::process::prompt;
use crate::cli::saved_chats::names;
use crate::cli::settings::shared_options::{Common, Person};
use crate::cli::{Program, output};

const OPERATOR_ONLY: &str = "only the operator can do this, in a shell on a node's machine";

// The options of all nouns.
#[derive(Debug, Args)]
#[command(next_help_heading = "Common options")]
pub(crate) struct Options {
    /// Act with your account in this chat (see `chat login`)
    #[arg(long, global = true, value_name = "NAME", conflicts_with = "data")]
    pub chat: Option<String>,
    /// Act with your account at this address
    #[arg(
        long = "node",
        global = true,
        value_name = "ADDRESS",
        conflicts_with = "data"
    )]
    pub server: Vec<String>,
    /// Act as the operator of the node with this data folder [default: the node that started last here]
    #[arg(long, global = true, value_name = "DIR")]
    pub data: Option<PathBuf>,
    /// Print JSON
    #[arg(long, global = true)]
    pub json: bool,
    /// Do not ask before a change
    #[arg(long, short, global = true)]
    pub yes: bool,
    /// Trust this certificate authority for https, not the system's
    #[arg(long, global = true, value_name = "FILE")]
    pub ca: Option<PathBuf>,
    /// Configuration file
    #[arg(long, global = true, value_name = "FILE", hide = true)]
    config: Option<PathBuf>,
    /// error, warn, info or debug
    #[arg(long, global = true, value_name = "LEVEL", hide = true)]
    log: Option<String>,
}

pub(crate) struct Context {
    pub options: Options,
    pub settings: Settings,
    /// Whether `settings` has the chat of `chat login`, because nothing names another.
    pub is_by_login: bool,
}

/// All that these commands take from variables and the configuration file.
#[derive(Debug, Parser)]
pub(crate) struct Settings {
    #[arg(long)]
    pub data: Option<PathBuf>,
    #[arg(long)]
    pub token_file: Option<PathBuf>,
    #[command(flatten)]
    pub person: Person,
    #[command(flatten)]
    pub common: Common,
}

pub(crate) enum Connection {
    /// It connects for each request, because the node hangs up while a person thinks about a question.
    Operator(PathBuf),
    Account(Box<ScriptClient>),
}

impl Context {
    pub(crate) fn new(options: Options) -> Result<Context, ExitError> {
        let mut settings: Settings = Program::Chat.layers().complete(&[
            ("data", values(&options.data)),
            ("node", values(&options.server)),
            ("ca", values(&options.ca)),
            ("config", values(&options.config)),
            ("log", values(&options.log)),
        ])?;
        let chosen = options.chat.as_deref().map(names::find).transpose()?;
        let only_account = || names::only_account().filter(|_| settings.person.name.is_none());
        let login = names::logged_in().or_else(only_account);
        let login = login.filter(|_| chosen.is_none() && settings.person.node.is_empty());
        let is_by_login = login.is_some();
        if let Some(chat) = chosen.or(login) {
            settings.person.name = Some(chat.user);
            if options.server.is_empty() {
                settings.person.node = chat.addresses;
            }
        }
        Ok(Context {
            options,
            settings,
            is_by_login,
        })
    }

    /// Returns the node's data folder, for a command that only the operator can run.
    pub(crate) fn operator(&self) -> Result<PathBuf, ExitError> {
        if self.named().is_typed {
            return Err(failure(format!(
                "{OPERATOR_ONLY}, without --node or --chat"
            )));
        }
        target::operator_folder(self.settings.data.as_ref())
            .map_err(|error| with_advice(error, OPERATOR_ONLY))
    }

    /// The node closes a connection that is idle during a long prompt, so connect again after each question.
    pub(crate) async fn connect_as_operator(&self) -> Result<ControlClient, ExitError> {
        ControlClient::connect(Some(&self.operator()?)).await
    }

    pub(crate) async fn control<R: TypedControl>(
        &self,
        request: R,
    ) -> Result<R::Answer, ExitError> {
        self.connect_as_operator().await?.control(request).await
    }

    pub(crate) async fn connect(&self) -> Result<Connection, ExitError> {
        Ok(
            match target::choose(CommandKind::Administration, self.named())? {
                Target::Operator(folder) => Connection::Operator(folder),
                Target::Account(_) => Connection::Account(Box::new(self.account().await?)),
            },
        )
    }

    pub(crate) fn is_operator(&self) -> bool {
        let target = target::choose(CommandKind::Administration, self.named());
        matches!(target, Ok(Target::Operator(_)))
    }

    pub(crate) fn named(&self) -> Named<'_> {
        Named {
            data: self.settings.data.as_ref(),
            addresses: &self.settings.person.node,
            is_typed: self.options.chat.is_some() || !self.options.server.is_empty(),
        }
    }

    pub(crate) async fn account(&self) -> Result<ScriptClient, ExitError> {
        let mut client =
            ScriptClient::connect("chat", &self.settings.person, SignIn::Member).await?;
        client.session().await?;
        Ok(client)
    }

    pub(crate) async fn app(&self, token_file: &Path) -> Result<ScriptClient, ExitError> {
        let sign_in = SignIn::App(token_file.to_owned());
        let mut client = ScriptClient::connect("chat", &self.settings.person, sign_in).await?;
        client.session().await?;
        Ok(client)
    }

    /// Signs in with the token of the settings, after `error` has shown that the user has no access of their own. That
    /// token comes last, because it may be meant only for `chat send`.
    pub(crate) async fn app_instead(&self, error: ExitError) -> Result<ScriptClient, ExitError> {
        match (&self.settings.token_file, &error) {
            (Some(file), ExitError::Failed(_)) if self.options.data.is_none() => {
                self.app(file).await
            }
            _ => Err(error),
        }
    }

    pub(crate) async fn table(
        &self,
        list: ListName,
        filter: String,
        limit: usize,
    ) -> Result<Table, ExitError> {
        let mut node = match self.connect().await {
            Err(error) if list == ListName::Shifts => {
                Connection::Account(Box::new(self.app_instead(error).await?))
            }
            connection => connection?,
        };
        let table = read_list(&mut node, list, filter, limit).await?;
        table.map_err(refused)
    }

    pub(crate) async fn list(&self, list: ListName, filter: String) -> Result<(), ExitError> {
        let table = self.table(list, filter, usize::MAX).await?;
        if list == ListName::Shifts {
            output::shifts(table, self.options.json)
        } else {
            output::table(&table, self.options.json)
        }
    }

    pub(crate) async fn item(&self, list: ListName, id: String) -> Result<RowDetails, ExitError> {
        let zone = Some(zone());
        let mut node = self.connect().await?;
        let item = node.ask(request::AdminItem { list, id, zone }).await?;
        item.map_err(refused)
    }

    pub(crate) async fn show(&self, list: ListName, id: String) -> Result<(), ExitError> {
        output::details(&self.item(list, id).await?, self.options.json)
    }

    pub(crate) async fn change(&self, action: Action) -> Result<(), ExitError> {
        output::report(&self.apply(action).await?, self.options.json)
    }

    /// Makes the change, after the node's question if it has one.
    pub(crate) async fn apply(&self, action: Action) -> Result<ChangeReport, ExitError> {
        let mut node = self.connect().await?;
        let mut web_app = None;
        if let Connection::Account(client) = &mut node {
            let (address, session) = client.session().await?;
            output::advise(&format!("You are {} at {address}.", session.user));
            web_app = Some(address).filter(|address| address.contains("://"));
        }
        let request = |change: FormValues, confirm| request::AdminChange {
            change,
            confirm: Some(confirm),
            zone: Some(zone()),
        };
        let mut report = node
            .ask(request((&action).into(), self.options.yes))
            .await?
            .map_err(refused)?;
        if let Some(question) = report.question {
            self.confirm(&report.lines, &question.button, question.severe)
                .await?;
            let shown = report.lines;
            report = node
                .ask(request(question.change, true))
                .await?
                .map_err(refused)?;
            if report.lines == shown && !self.options.json {
                report.lines.truncate(1);
            }
        }
        for credential in report
            .credentials
            .iter_mut()
            .filter(|credential| credential.url.is_none())
        {
            credential.url = web_app
                .as_ref()
                .zip(credential.path.as_ref())
                .map(|(start, path)| format!("{}/{path}", start.trim_end_matches('/')));
        }
        Ok(report)
    }

    pub(crate) async fn confirm(
        &self,
        effects: &[String],
        button: &str,
        is_severe: bool,
    ) -> Result<(), ExitError> {
        if self.options.yes {
            Ok(())
        } else {
            prompt::confirm(effects, button, is_severe).await
        }
    }
}

impl Ask for Connection {
    async fn exchange(&mut self, request: ClientFrame) -> Result<ServerFrame, ExitError> {
        match self {
            Connection::Operator(folder) => {
                ControlClient::connect(Some(folder))
                    .await?
                    .exchange(request)
                    .await
            }
            Connection::Account(client) => client.exchange(request).await,
        }
    }
}

/// Reads pages until the table has `limit` rows.
pub(crate) async fn read_list(
    node: &mut impl Ask,
    list: ListName,
    filter: String,
    limit: usize,
) -> Asked<Table> {
    let page = limit.min(ROWS_MAX as usize) as u32;
    let first = request::AdminList {
        list,
        filter: Some(filter),
        after: None,
        limit: Some(page),
        zone: Some(zone()),
    };
    node.ask_pages(first, |next, all| (all.rows.len() < limit).then_some(next))
        .await
}

fn values(option: impl IntoIterator<Item = impl Into<OsString>>) -> Vec<OsString> {
    option.into_iter().map(Into::into).collect()
}

fn with_advice(error: ExitError, advice: &str) -> ExitError {
    match error {
        ExitError::Failed(why) => failure(format!("{why}; {advice}")),
        other => other,
    }
}

pub(crate) fn now() -> Ts {
    Ts(jiff::Timestamp::now().as_microsecond())
}

pub(crate) fn zone() -> ClientZone {
    ClientZone::new(&TimeZone::system(), now())
}
