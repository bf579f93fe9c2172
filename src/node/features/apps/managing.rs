//! The request `app`: manages apps.

use std::sync::Arc;

use chat_common::starttls::cluster_fingerprint;
use chat_common::token_chat;
use chat_protocol::accounts::{APP_TOKEN_PREFIX, TicketCode, UserRef};
use chat_protocol::fact::{Author, Change, Rank, TokenId};
use chat_protocol::limits::APP_ROOMS_MAX;
use chat_protocol::presence::UserRecord;
use chat_protocol::requests::Either;
use chat_protocol::{
    ErrorCode, Refusal, RoomKey, RoomName, RoomRef, Ts, Uid, UserName, answer, request,
};

use crate::accounts::facts::app_ending;
use crate::features::people::end_access;
use crate::handler::{
    Actor, find_user, forbidden, hash_of, hashes_of, random_code, random_uid,
    wait_for_confirmations,
};
use crate::shared::{Shared, own_messages};

pub(super) async fn make_or_revoke(
    shared: &Arc<Shared>,
    actor: &Actor,
    request::App {
        name,
        rooms,
        read,
        on,
    }: request::App,
) -> Result<Either<answer::App, answer::Ok>, Refusal> {
    if on {
        return make(shared, actor, name, rooms, read)
            .await
            .map(Either::First);
    }
    revoke(shared, actor, &name).await?;
    Ok(Either::Second(answer::Ok::default()))
}

/// Creates a token for an app, and creates the app too if it does not exist yet. The app's previous token becomes
/// invalid. The response is the only place where the token appears, because the nodes store just its hash.
pub(super) async fn make(
    shared: &Arc<Shared>,
    actor: &Actor,
    name: UserName,
    rooms: Vec<RoomRef>,
    read: bool,
) -> Result<answer::App, Refusal> {
    actor.require_password("create apps")?;
    if rooms.is_empty() {
        return Err(Refusal::field(
            "rooms",
            "is empty: name the rooms to which the app may send",
        ));
    }
    if rooms.len() > APP_ROOMS_MAX {
        let message = format!("has more than {APP_ROOMS_MAX} rooms");
        return Err(Refusal::field("rooms", message));
    }
    let mut names = Vec::new();
    for room in &rooms {
        let name = find_room(shared, actor, room).await?;
        // Keeps the order of the rooms, because the app's webhook posts to the first room.
        if !names.contains(&name) {
            names.push(name);
        }
    }
    // Without this lock, two requests for the same new name could make two apps.
    let _making = shared.exclusive_change.lock().await;
    let known = find_app(shared, actor, &name)?;
    if let Some(app) = &known {
        check_keeps_hidden_rooms(shared, actor, app, &names)?;
        check_may_take_over(shared, actor, app, &name).await?;
    }
    let is_new = known.is_none();
    let maker_of = |uid| {
        shared.accounts.read(|accounts| {
            accounts
                .get(uid)?
                .app
                .as_ref()
                .filter(|app| app.has_token())?
                .maker
                .clone()
        })
    };
    let former_maker = known.as_ref().and_then(maker_of);
    let uid = known.map_or_else(random_uid, Ok)?;
    if is_new {
        shared.check_name_free(&uid, &name)?;
    }
    let key = cluster_fingerprint(&shared.config.secret)
        .map_err(|error| Refusal::new(ErrorCode::Internal, error.to_string()))?;
    let code = token_chat::app_code(&random_code(token_chat::APP_RANDOM_CHARS)?, &key);
    let app = Change::App {
        uid: uid.clone(),
        token: Some(TokenId(hash_of(shared, &code))),
        rooms: names,
        read,
    };
    let named = Change::Name {
        uid: uid.clone(),
        name: name.clone(),
    };
    let changes = if is_new { vec![app, named] } else { vec![app] };
    let fact = shared.decide(author(actor), "", changes).await?;
    // A script may use the token on another node at once, so this waits until the other nodes know the token.
    wait_for_confirmations(shared).await;
    if let Some(maker) = former_maker {
        tell_of_replacement(shared, actor, &maker, &name, fact.ts).await;
    }
    if is_new {
        shared.learn_of(UserRecord {
            uid,
            name: name.clone(),
            claimed_at: fact.ts,
            last_seen: fact.ts,
        });
    }
    let token = format!("{APP_TOKEN_PREFIX}{}", code.as_str());
    Ok(answer::App {
        name: name.to_string(),
        url: shared.public_url().map(|url| url.hook(&token)),
        token,
    })
}

/// Fails if the app would lose a room that the actor cannot see. Its URL would then post that room's messages elsewhere,
/// or its sender would stop, and the actor could not know.
pub(super) fn check_keeps_hidden_rooms(
    shared: &Shared,
    actor: &Actor,
    app: &Uid,
    new_rooms: &[RoomName],
) -> Result<(), Refusal> {
    let (name, rooms) = shared.accounts.read(|accounts| {
        let working = accounts.app_account(app).filter(|app| app.has_token());
        (
            accounts.name_of(app),
            working.map_or(Vec::new(), |app| app.rooms.clone()),
        )
    });
    let sees =
        |uid: &Uid, room: &RoomName| shared.access().may_see(&RoomKey::Room(room.clone()), uid);
    let is_hidden = |room: &RoomName| {
        actor
            .uid()
            .map_or(shared.access().is_private(room), |uid| !sees(uid, room))
    };
    let moves_url = rooms.first() != new_rooms.first() && rooms.first().is_some_and(is_hidden);
    if moves_url
        || rooms
            .iter()
            .any(|room| is_hidden(room) && sees(app, room) && !new_rooms.contains(room))
    {
        return Err(forbidden(format!(
            "{name} posts to a private room that you are not in, and this change would take it out of that room. \
             Let a member of that room do it, or revoke {name} and create another"
        )));
    }
    Ok(())
}

/// An app's token opens its direct conversations. People have trusted those to its maker, and not to each administrator.
pub(super) async fn check_may_take_over(
    shared: &Shared,
    actor: &Actor,
    app: &Uid,
    name: &UserName,
) -> Result<(), Refusal> {
    let is_maker = |own: &Uid| {
        shared
            .accounts
            .read(|accounts| accounts.maker_or_self(app) == own)
    };
    let asked = app.clone();
    if actor.uid().is_none_or(is_maker)
        || shared
            .store
            .read(move |reader| reader.directs(&asked))
            .await?
            .is_empty()
    {
        return Ok(());
    }
    Err(forbidden(format!(
        "{name} has direct messages, which its new token could read: revoke it and choose another name, or \
         run chat app replace on a node's machine"
    )))
}

async fn tell_of_replacement(shared: &Shared, actor: &Actor, maker: &Uid, app: &UserName, at: Ts) {
    let text = format!(
        "An administrator has replaced your app `{app}`, so its old token and URL no longer work."
    );
    if actor.user.as_ref().is_none_or(|(own, _)| own != maker)
        && let Err(error) =
            own_messages::tell_member(shared, maker, &format!("replaced {}", at.0), &text).await
    {
        tracing::warn!(%error, "cannot notify a member that their app was replaced");
    }
}

/// Revokes an app's token. The app's name stays taken, so that nobody can pose as the app.
pub(super) async fn revoke(
    shared: &Arc<Shared>,
    actor: &Actor,
    name: &UserName,
) -> Result<(), Refusal> {
    actor.require_password("revoke apps")?;
    let uid = find_app(shared, actor, name)?
        .ok_or_else(|| Refusal::new(ErrorCode::NoSuchUser, format!("there is no app {name}")))?;
    // No limit refuses a revocation, so a repeated one must store nothing.
    let is_revoked = shared.accounts.read(|accounts| {
        let app = accounts.get(&uid).and_then(|account| account.app.as_ref());
        app.is_some_and(|app| !app.has_token())
    });
    if is_revoked {
        return Ok(());
    }
    end_access(shared, author(actor), vec![app_ending(&uid)]).await?;
    Ok(())
}

/// Returns the app to which a token belongs; `None` if the token does not begin with `APP_TOKEN_PREFIX`.
///
/// # Errors
/// `bad_token`, if no app has this token any more.
pub(crate) fn app_of_token(
    shared: &Shared,
    token: &str,
) -> Result<Option<(Uid, UserName)>, Refusal> {
    let Some(code) = token.strip_prefix(APP_TOKEN_PREFIX) else {
        return Ok(None);
    };
    let code = TicketCode::parse(code).map_err(|_| {
        let message = "that is not an app token: copy all of it, or create a new one";
        Refusal::new(ErrorCode::BadToken, message)
    })?;
    let mut hashes = hashes_of(shared, &code).map(TokenId);
    let found = shared.accounts.read(|accounts| {
        let uid = hashes.find_map(|id| accounts.app(&id))?;
        let name = accounts.get(uid)?.name.clone()?;
        Some((uid.clone(), name))
    });
    found.map(Some).ok_or_else(|| {
        let message = "this app's token was revoked or replaced: create a new one, or check that this is its chat";
        Refusal::new(ErrorCode::BadToken, message)
    })
}

/// Returns the app with this name; `None` if there is none. Fails if the actor may not change the app.
pub(crate) fn find_app(
    shared: &Shared,
    actor: &Actor,
    name: &UserName,
) -> Result<Option<Uid>, Refusal> {
    let app = shared.accounts.read(|accounts| {
        let uid = accounts.holder(&name.key())?;
        let maker = accounts.get(uid)?.app.as_ref()?.maker.clone();
        Some((uid.clone(), maker))
    });
    let Some((uid, maker)) = app else {
        return Ok(None);
    };
    let is_allowed = match &actor.user {
        Some((own, rank)) => maker.as_ref() == Some(own) || *rank >= Rank::Administrator,
        None => true,
    };
    if is_allowed {
        return Ok(Some(uid));
    }
    let maker = maker.and_then(|maker| find_user(shared, &UserRef::Uid(maker)).ok());
    let maker = maker.map_or_else(|| "somebody else".to_owned(), |(_, name)| name.to_string());
    Err(forbidden(format!(
        "the app {name} belongs to {maker}: choose another name"
    )))
}

/// Returns the room's internal name. For a private room, this differs from the name that its members see.
///
/// # Errors
/// `no_such_room`, if the room does not exist or the actor may not see it. `forbidden`, if a request from a shell on
/// the node's machine names a private room. A private room's name is looked up among the requesting user's rooms, and a
/// shell request has no user.
pub(super) async fn find_room(
    shared: &Shared,
    actor: &Actor,
    room: &RoomRef,
) -> Result<RoomName, Refusal> {
    let found = match (&actor.user, room) {
        (Some((uid, _)), _) => shared.access().find_room(room, uid)?,
        (None, RoomRef::Private(_)) => {
            return Err(forbidden(format!(
                "only a member of {room} can do this, in chat-tui: /app NAME {room}"
            )));
        }
        (None, RoomRef::Room(name)) => RoomKey::Room(shared.access().log_name(name)),
        (None, RoomRef::Direct(_) | RoomRef::DirectUid(_)) => return Err(no_room_of_people()),
    };
    let name = match found {
        RoomKey::Room(name) if !name.is_of_conversation() => name,
        RoomKey::Room(_) | RoomKey::Direct(..) => return Err(no_room_of_people()),
    };
    if shared.room_exists(&name).await? {
        Ok(name)
    } else {
        let advice = actor.advice(
            "create it first".to_owned(),
            format!("create it with `chat room create {room}`, or /join {room} in a client"),
        );
        let message = format!("there is no room {room}; {advice}");
        Err(Refusal::new(ErrorCode::NoSuchRoom, message))
    }
}

fn no_room_of_people() -> Refusal {
    let message = "an app sends to rooms, not to a person or a conversation";
    Refusal::new(ErrorCode::BadRoom, message)
}

/// Returns the author of a fact that changes an app. The accounts record this author as the app's maker.
pub(super) fn author(actor: &Actor) -> Author {
    match &actor.user {
        Some((uid, _)) => Author::Self_ { uid: uid.clone() },
        None => Author::Machine,
    }
}
