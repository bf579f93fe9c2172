//! Asks people a question, and waits for their answer: `chat ask`, and the tools `ask` and `wait`.
//!
//! A deploy runs when this reports an approval, so whatever is in doubt is no approval. The question mentions the asked
//! people, and has 👍 and 👎 already, so that an answer is one click. Nothing is kept here: `waiting` reads the thread
//! again and again, from whichever node the client has, and `nonce` lets a later run take over.
//!
//! An approval counts once. The run that has asked needs only its own node, so that a lone survivor can approve. A run
//! that takes over needs all nodes, because any of them may have the only record of an earlier use.
//!
//! A question is an ordinary message. Its nonce says that it is one, and the nonce of a reply that its answer was used, so
//! nothing else is stored. Its last line shows people whether a run still waits; see `status`.

use std::collections::BTreeSet;

use chat_protocol::accounts::UserRef;
use chat_protocol::requests::NamedUser;
use chat_protocol::text::clean_to_edit;
use chat_protocol::{ClientFrame, ErrorCode, MessageId, RoomRef, Uid, request};
use tokio::time::timeout;

use super::nonce::QuestionNonce;
use super::status::{self, Closed, Status};
use super::waiting::{NO_NODE, read_thread};
use crate::cli::commands::send;
use crate::cli::connection::requests::{ask_in_time, enter, explain, fetch, find_message};
use crate::cli::connection::script_client::ScriptClient;
use crate::cli::process::exit_error::{ExitError, failure, usage_error};

pub(super) const APPROVE: &str = "👍";
pub(super) const REFUSE: &str = "👎";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Approval,
    /// The first reply is the answer.
    Text,
}

/// A question that was posted.
pub(crate) struct Question {
    pub id: MessageId,
    pub(super) room: RoomRef,
    pub kind: Kind,
    /// Its text without the status. An answer counts only for this text.
    pub(super) wording: String,
    /// Only their answers count.
    pub people: Vec<NamedUser>,
    /// Whether another run may have reported its answer.
    pub may_be_used: bool,
}

impl Question {
    /// `to` has names of people and groups. `warn` gets those of them who cannot answer.
    pub(crate) async fn post(
        script: &mut ScriptClient,
        room: &RoomRef,
        text: &str,
        to: &[String],
        kind: Kind,
        warn: &mut dyn FnMut(String),
    ) -> Result<Question, ExitError> {
        let to = match (to, room) {
            ([], RoomRef::Direct(partner)) => vec![partner.to_string()],
            ([], _) => {
                return Err(usage_error(
                    "name the people or groups who may answer, with --to",
                ));
            }
            (to, _) => to.to_vec(),
        };
        let text = &clean_to_edit(text);
        if text.trim().is_empty() {
            return Err(usage_error("the question is empty"));
        }
        enter(script, room).await?;
        let people = who_can_answer(script, room, &to, warn).await?;
        let wording = addressed(&people, text);
        // An answer counts for one message, so all of the question has to be in it.
        let text = Status::Waiting(kind)
            .below(&wording)
            .filter(|_| Status::all_fit_below(&wording))
            .ok_or_else(|| {
                failure("not asked: the question and its names do not fit into one message")
            })?;
        let nonce = QuestionNonce::create(kind, &ids(&people));
        let question = Question {
            id: MessageId::new(&script.session().await?.1.uid, &nonce),
            room: room.clone(),
            kind,
            wording: Status::split(text.as_str()).0.to_owned(),
            people,
            may_be_used: false,
        };
        let stored = send::store(script, room, text, Some(nonce), None).await;
        // The client still sends the question after an interruption.
        question.check_not_interrupted(script).await?;
        stored?;
        for reaction in question.offered_answers(true) {
            script.client.write(reaction).map_err(failure)?;
        }
        send::report_uncalled(script, vec![question.id.clone()], warn).await;
        Ok(question)
    }

    /// Returns the writes that make the question show this status, with 👍 and 👎 only while a run waits.
    pub(super) fn changes_to(&self, status: Status, wording: &str) -> Vec<ClientFrame> {
        let edit = status.below(wording).map(|text| ClientFrame::Edit {
            room: self.room.clone(),
            id: self.id.clone(),
            text,
            nonce: None,
            after: None,
        });
        let is_waiting = matches!(status, Status::Waiting(_));
        Vec::from_iter(edit.into_iter().chain(self.offered_answers(is_waiting)))
    }

    /// Returns the writes that add or remove the sender's own 👍 and 👎.
    pub(super) fn offered_answers(&self, on: bool) -> Vec<ClientFrame> {
        let react = |emoji: &str| ClientFrame::React {
            room: self.room.clone(),
            id: self.id.clone(),
            emoji: emoji.to_owned(),
            on,
            nonce: None,
            after: None,
        };
        match self.kind {
            Kind::Approval => vec![react(APPROVE), react(REFUSE)],
            Kind::Text => Vec::new(),
        }
    }

    /// Takes up the sender's own question again. `to` can only narrow the people who were asked.
    pub(crate) async fn resume(
        script: &mut ScriptClient,
        id: &MessageId,
        to: &[String],
    ) -> Result<Question, ExitError> {
        let (room, message) = find_message(script, id).await?;
        let own = script.session().await?.1.uid;
        let nonce = QuestionNonce::parse(&message.nonce).filter(|_| message.uid == own);
        let nonce = nonce
            .ok_or_else(|| failure("that message is not a question that this sender has asked"))?;
        enter(script, &room).await?;
        let (wording, _) = Status::split(message.text.as_deref().unwrap_or_default());
        if message.edited.is_some() {
            let thread = timeout(send::SEND_TIMEOUT, read_thread(script, &room, id)).await;
            let thread = thread.map_err(|_| failure(NO_NODE))??;
            status::check_open(&message, &thread, wording).map_err(Closed::error)?;
        }
        let names = wording.split_whitespace().take(nonce.people_count);
        let users = names
            .filter_map(|name| UserRef::parse(name.trim_start_matches('@')).ok())
            .collect();
        let found = fetch(script, request::FindUsers { users, watch: None })
            .await?
            .people;
        let mut people = Vec::from_iter(found.into_iter().map(|person| NamedUser {
            name: person.name,
            uid: person.uid,
        }));
        if !nonce.is_for(&ids(&people)) {
            return Err(failure(
                "somebody who was asked has left or has lost their name, so ask again",
            ));
        }
        if !to.is_empty() {
            let allowed = ids(&who_can_answer(script, &room, to, &mut drop).await?);
            people.retain(|person| allowed.contains(&person.uid));
        }
        if people.is_empty() {
            return Err(failure(
                "the question was put to nobody in --to, so ask again",
            ));
        }
        Ok(Question {
            id: id.clone(),
            room,
            kind: nonce.kind,
            wording: wording.to_owned(),
            people,
            may_be_used: true,
        })
    }

    /// Returns the link to the question, or its id if no bridge has told the web app's address.
    pub(crate) async fn link(&self, script: &mut ScriptClient) -> String {
        send::link_of(script, &self.id)
            .await
            .unwrap_or_else(|| self.id.to_string())
    }

    pub(crate) fn names(&self) -> String {
        Vec::from_iter(self.people.iter().map(|person| person.name.as_str())).join(", ")
    }
}

/// A group stands for its members of this moment, which in a rotation are the people on call.
async fn who_can_answer(
    script: &mut ScriptClient,
    room: &RoomRef,
    to: &[String],
    warn: &mut dyn FnMut(String),
) -> Result<Vec<NamedUser>, ExitError> {
    let own = script.session().await?.1.uid;
    let groups = match ask_in_time(script, request::Groups {}).await? {
        Err(refusal) if refusal.code == ErrorCode::Forbidden => {
            return Err(failure(
                "this app cannot read the answer: create it with --read",
            ));
        }
        groups => groups.map_err(explain)?.groups,
    };
    let mut people: Vec<NamedUser> = Vec::new();
    let mut unable = Vec::new();
    for name in to.iter().map(|name| name.trim().trim_start_matches('@')) {
        let users = match groups
            .iter()
            .find(|group| group.name.to_lowercase() == name.to_lowercase())
        {
            Some(group) => group
                .members
                .iter()
                .map(|member| UserRef::Uid(member.uid.clone()))
                .collect(),
            None => vec![UserRef::parse(name).map_err(|refusal| usage_error(refusal.message))?],
        };
        let mut writers = fetch(
            script,
            request::FindWriters {
                room: room.clone(),
                users,
            },
        )
        .await?
        .people;
        writers.retain(|person| person.uid != own);
        unable.extend(writers.is_empty().then_some(name));
        writers.retain(|person| !people.contains(person));
        people.extend(writers);
    }
    let why = format!(
        "{} cannot answer: check the spelling, and name other people who have an account and can write in {room}",
        unable.join(", ")
    );
    if people.is_empty() {
        return Err(failure(why));
    } else if !unable.is_empty() {
        warn(why);
    }
    Ok(people)
}

fn addressed(people: &[NamedUser], question: &str) -> String {
    let mentions =
        Vec::from_iter(people.iter().map(|person| format!("@{}", person.name))).join(" ");
    let question = question.trim();
    // A block of Markdown, such as code, has to begin a line.
    let separator = if question.contains('\n') { '\n' } else { ' ' };
    format!("{mentions}{separator}{question}")
}

fn ids(people: &[NamedUser]) -> BTreeSet<Uid> {
    people.iter().map(|person| person.uid.clone()).collect()
}
