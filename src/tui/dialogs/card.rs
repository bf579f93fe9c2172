//! The card of a person: who they are, whether they are here, and their picture.

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use chat_protocol::accounts::UserRef;
use chat_protocol::server::Message;
use chat_protocol::{Uid, UserName, request};

use crate::input::keys::ListAction;
use crate::model::files::FileJob;
use crate::model::files::previews::{Graphics, Preview};
use crate::model::outcome::Outcome;
use crate::model::panel::{Card, Panel, PanelInput};
use crate::model::state::State;
use crate::people::directory;
use crate::rooms::membership;

pub fn open(state: &mut State, uid: Uid) -> Outcome {
    if !state.directory.on_demand.lacks_people || state.directory.people.contains_key(&uid) {
        return show(state, uid);
    }
    let users = vec![UserRef::Uid(uid.clone())];
    state
        .ask_node(request::FindUsers {
            users,
            watch: Some(true),
        })
        .then(move |state, found| {
            directory::update(state, found.people);
            if let Err(why) = show(state, uid) {
                state.show_flash(why);
            }
        })
}

fn show(state: &mut State, uid: Uid) -> Outcome {
    let person = state
        .directory
        .people
        .get(&uid)
        .ok_or("they are not among the people of this chat")?;
    let shows_picture = person.picture.is_some() && state.files.previews.graphics != Graphics::Off;
    let newest = request::Find {
        query: format!("from:{}", person.name),
        room: None,
        before: None,
        limit: Some(1),
        exclude: None,
    };
    if shows_picture {
        let user = UserRef::Uid(uid.clone());
        let asking = state.ask_node(request::Picture { user }).quietly();
        let _ = asking.then(|state, picture| {
            if let Some(data) = picture.data {
                picture_arrived(state, picture.uid, &data);
            }
        });
    }
    let of = uid.clone();
    let asking = state.ask_node(newest).quietly();
    let _ = asking.then(move |state, found| message_found(state, &of, found.messages.first()));
    state.panel = Some(Panel::Card(Box::new(Card {
        uid,
        last_wrote: None,
        picture: Vec::new(),
    })));
    Ok(())
}

fn shown<'a>(state: &'a mut State, uid: &Uid) -> Option<&'a mut Card> {
    match state.panel.as_mut()? {
        Panel::Card(card) if card.uid == *uid => Some(card),
        _ => None,
    }
}

fn message_found(state: &mut State, uid: &Uid, newest: Option<&Message>) {
    if let Some(card) = shown(state, uid) {
        card.last_wrote = newest.map(|message| (message.room.clone(), message.ts));
    }
}

/// Has the runtime encode the picture, which is a JPEG in base64.
fn picture_arrived(state: &mut State, uid: Uid, data: &str) {
    if let (Some(_), Ok(jpeg)) = (shown(state, &uid), BASE64_STANDARD.decode(data)) {
        state.files.jobs.push_back(FileJob::Portrait(uid, jpeg));
    }
}

pub fn picture_encoded(state: &mut State, uid: &Uid, preview: Result<Preview, String>) {
    if let (Some(card), Ok(Preview::Rows(rows))) = (shown(state, uid), preview) {
        card.picture = rows;
    }
}

/// Enter opens the conversation with the person, and a click closes the card.
pub fn handle(state: &mut State, input: PanelInput<'_>) {
    let is_taken =
        matches!(input, PanelInput::Key(key) if state.keys.choice(key) == Some(ListAction::Take));
    let closed = state
        .panel
        .take_if(|_| is_taken || matches!(input, PanelInput::Click(_)));
    let Some(Panel::Card(card)) = closed.filter(|_| is_taken) else {
        return;
    };
    let person = state.directory.people.get(&card.uid);
    if let Some(name) = person.and_then(|person| UserName::parse(&person.name).ok()) {
        membership::open_conversation(state, &name);
    }
}
