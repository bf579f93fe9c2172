//! Chooses whom a command acts as: the operator if a node runs on this machine, or else the account of `chat login`.

use std::ffi::OsString;
use std::path::PathBuf;

use chat_protocol::admin::{
    Action, ChangeReport, ClientZone, FormValues, ListName, ROWS_MAX, Table,
};
use chat_protocol::control::{ControlAnswer, ControlRequest};
use chat_protocol::requests::{AnyFrame, AnyRequest};
use chat_protocol::{Ts, request};
use clap::Parser;
use jiff::tz::TimeZone;

use super::{Options, output, prompt};
use crate::cli::Program;
use crate::cli::admin::control_client::ControlClient;
use crate::cli::args::{Common, Person, Shell};
use crate::cli::discovery::chats::names;
use crate::cli::discovery::local_nodes;
use crate::cli::exit_error::{ExitError, failure, usage_error};
use crate::cli::process::asking::{Ask, refused};
use crate::cli::scripts::script_client::{ScriptClient, SignIn};

const OPERATOR_ONLY: &str = "only the operator can do this, in a shell on a node's machine";

pub(super) struct Context {
    pub options: Options,
    pub settings: Settings,
}

/// All that these commands take from variables and the configuration file.
#[derive(Debug, Parser)]
pub(super) struct Settings {
    #[arg(long)]
    data: Option<PathBuf>,
    #[command(flatten)]
    pub person: Person,
    #[command(flatten)]
    pub common: Common,
}

pub(super) enum Connection {
    /// It connects for each request, because the node hangs up while a person thinks about a question.
    Operator(PathBuf),
    Account(Box<ScriptClient>),
}

impl Context {
    pub(super) fn new(options: Options) -> Result<Context, ExitError> {
        let mut line = vec![OsString::from("chat")];
        for (option, value) in [
            ("--data", &options.data),
            ("--ca", &options.ca),
            ("--config", &options.config),
        ] {
            line.extend(value.iter().flat_map(|it| [option.into(), it.into()]));
        }
        line.extend(options.log.iter().map(|it| format!("--log={it}").into()));
        let mut settings: Settings = Program::Chat.layers().read(&line)?;
        let chosen = options.chat.as_deref().map(names::find).transpose()?;
        if let Some(chat) =
            chosen.or_else(|| names::logged_in().filter(|_| settings.person.node.is_empty()))
        {
            (settings.person.node, settings.person.name) = (chat.addresses, Some(chat.user));
        }
        Ok(Context { options, settings })
    }

    /// Returns the options for a command that only the operator can run.
    pub(super) fn operator(&self) -> Result<Shell, ExitError> {
        if self.options.chat.is_some() {
            return Err(failure(OPERATOR_ONLY));
        }
        let data = local_nodes::node_data(self.settings.data.as_ref())
            .map_err(|error| with_advice(error, OPERATOR_ONLY))?;
        Ok(Shell {
            data: Some(data),
            json: self.options.json,
            common: Common {
                config: None,
                log: None,
            },
        })
    }

    pub(super) async fn control(
        &self,
        request: &ControlRequest,
    ) -> Result<ControlAnswer, ExitError> {
        ControlClient::connect(self.operator()?.data.as_ref())
            .await?
            .control(request)
            .await
    }

    pub(super) async fn connect(&self) -> Result<Connection, ExitError> {
        let account = async {
            self.account()
                .await
                .map(|it| Connection::Account(Box::new(it)))
        };
        match local_nodes::node_data(self.settings.data.as_ref()) {
            _ if self.options.chat.is_some() => account.await,
            Ok(_) if self.settings.data.is_none() && self.names_another_chat() => Err(usage_error(
                "a node runs on this machine, but `chat login` or the setting `node` names another address: choose with --chat NAME or --data DIR",
            )),
            Ok(folder) => Ok(Connection::Operator(folder)),
            Err(_) if names::login_stands_in_for_node() => account.await,
            Err(error) if let Some(chat) = names::logged_in() => Err(with_advice(
                error,
                &format!(
                    "for the chat of `chat login`, add --chat {}, or log in again",
                    chat.name
                ),
            )),
            Err(error) => Err(with_advice(
                error,
                "to manage a chat on another machine, run `chat login URL` first",
            )),
        }
    }

    fn names_another_chat(&self) -> bool {
        let is_local = |address: &String| {
            let address = address.replace("localhost:", "127.0.0.1:");
            local_nodes::registered_nodes()
                .iter()
                .any(|node| node.address == address)
        };
        let named = &self.settings.person.node;
        !named.is_empty() && !named.iter().any(is_local)
    }

    pub(super) async fn account(&self) -> Result<ScriptClient, ExitError> {
        let mut client =
            ScriptClient::connect("chat", &self.settings.person, SignIn::Member).await?;
        client.session().await?;
        Ok(client)
    }

    /// Reads pages until the table has `limit` rows.
    pub(super) async fn table(
        &self,
        list: ListName,
        filter: String,
        limit: usize,
    ) -> Result<Table, ExitError> {
        let page = limit.min(ROWS_MAX as usize) as u32;
        let first = request::AdminList {
            list,
            filter: Some(filter),
            after: None,
            limit: Some(page),
            zone: Some(zone()),
        };
        self.connect()
            .await?
            .ask_pages(first, |next, all| (all.rows.len() < limit).then_some(next))
            .await?
            .map_err(refused)
    }

    pub(super) async fn list(&self, list: ListName, filter: String) -> Result<(), ExitError> {
        output::table(
            &self.table(list, filter, usize::MAX).await?,
            self.options.json,
        )
    }

    pub(super) async fn show(&self, list: ListName, id: String) -> Result<(), ExitError> {
        let item = self
            .connect()
            .await?
            .ask(request::AdminItem {
                list,
                id,
                zone: Some(zone()),
            })
            .await?;
        output::details(&item.map_err(refused)?, self.options.json)
    }

    pub(super) async fn change(&self, action: Action) -> Result<(), ExitError> {
        output::report(&self.apply(action).await?, self.options.json)
    }

    /// Makes the change, after the node's question if it has one.
    pub(super) async fn apply(&self, action: Action) -> Result<ChangeReport, ExitError> {
        let mut node = self.connect().await?;
        let mut web_app = None;
        if let Connection::Account(client) = &mut node {
            let (address, session) = client.session().await?;
            output::advise(&format!("You are {} at {address}.", session.user));
            web_app = Some(address).filter(|it| it.contains("://"));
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
            report = node
                .ask(request(question.change, true))
                .await?
                .map_err(refused)?;
        }
        for it in report.credentials.iter_mut().filter(|it| it.url.is_none()) {
            it.url = web_app
                .as_ref()
                .zip(it.path.as_ref())
                .map(|(start, path)| format!("{}/{path}", start.trim_end_matches('/')));
        }
        Ok(report)
    }

    pub(super) async fn confirm(
        &self,
        effects: &[String],
        button: &str,
        is_severe: bool,
    ) -> Result<(), ExitError> {
        match self.options.yes {
            true => Ok(()),
            false => prompt::confirm(effects, button, is_severe).await,
        }
    }
}

impl Ask for Connection {
    async fn exchange(&mut self, request: AnyRequest) -> Result<AnyFrame, ExitError> {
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

fn with_advice(error: ExitError, advice: &str) -> ExitError {
    match error {
        ExitError::Failed(why) => failure(format!("{why}; {advice}")),
        other => other,
    }
}

pub(super) fn now() -> Ts {
    Ts(jiff::Timestamp::now().as_microsecond())
}

fn zone() -> ClientZone {
    ClientZone::new(&TimeZone::system(), now())
}
