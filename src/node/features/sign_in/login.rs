//! `user_join`: identifies the session's user.

use std::future::Future;
use std::net::IpAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU8, Ordering};

use chat_protocol::accounts::Access;
use chat_protocol::fact::{Author, Rank};
use chat_protocol::password::Password;
use chat_protocol::presence::UserRecord;
use chat_protocol::server::{self, CloseReason, Role};
use chat_protocol::{
    Claim, ErrorCode, Re, Refusal, ServerFrame, Ts, Uid, UserName, answer, request,
};

use super::devices::make_room_for_device;
use super::former_user::{return_to_guest, returning_guest};
use super::limits::{
    begin_sign_in, cancel_sign_in, end_sign_in, note_wrong_password, pause_sign_ins,
    wait_for_sign_in,
};
use super::open_devices::{announce_device, device_opened};
use super::password::{undo_until, when_queue_has_room};
use super::second_factor::{checking, tokens};
use super::sign_on::notices::warn_of_sign_on_limit;
use super::tickets::{WRONG_TICKET_PAUSE, look_up, redeem};
use super::token_refusals::unless_revoked;
use crate::accounts::facts::{Accounts, Denial, DeviceSignIn, KnownFactor, SignedOut};
use crate::accounts::tokens::TokenUser;
use crate::features::apps::app_of_token;
use crate::features::team;
use crate::handler::{Reply, Started, random_uid};
use crate::hub::ChannelKey;
use crate::online::names::{Stay, UID_CHARS};
use crate::session::rights::rights_of;
use crate::session::{
    Answer, CodeExchange, Effect, Identity, NodeSession, Rights, SignIn, User, VerifiedUser,
    signed_out_message,
};
use crate::shared::Shared;

/// After this many wrong tickets, the session ends.
const WRONG_TICKETS_MAX: u8 = 3;

pub(super) fn user_join(
    session: &mut NodeSession,
    re: Option<Re>,
    request: request::UserJoin,
) -> Started<answer::Session> {
    let request::UserJoin {
        claim,
        admin,
        brief,
        device,
        no_token,
    } = request;
    if session.is_open() {
        let message = "this session already has a user; open another connection for another user";
        return Started::refused(re, Refusal::new(ErrorCode::BadFrame, message));
    }
    session.set_device_name(device.unwrap_or_default());
    if no_token {
        session.set_keeps_no_token();
    }
    if let Some(said) = &admin
        && !session.shared().admin.is(said)
    {
        let message =
            "that is not this node's administrator token; it is in the node's data folder";
        return Started::refused(re, Refusal::new(ErrorCode::Forbidden, message));
    }
    let stay = if brief { Stay::Brief } else { Stay::Kept };
    let admin = admin.is_some();
    let shared = Arc::clone(session.shared());
    let from = session.address();
    let identity = match claim {
        Claim::Name {
            name,
            password: Some(password),
        } => {
            let exchange = session.code_exchange.take().unwrap_or_default();
            let code = Arc::clone(&exchange);
            let checking = async move {
                let member =
                    check_password(&shared, name, Password::parse(&password)?, from).await?;
                admit_member(&shared, member, &code).await
            };
            return sign_in_after(checking, exchange, session, re, admin, stay);
        }
        Claim::Ticket {
            ticket,
            name,
            password,
        } => {
            // Only a password needs the code of a second factor.
            let given = session.code_exchange.take_if(|_| password.is_some());
            let exchange = given.unwrap_or_default();
            let code = Arc::clone(&exchange);
            let checking = async move {
                wait_for_sign_in(&shared, from).await?;
                let password = password.as_deref().map(Password::parse).transpose()?;
                redeem(&shared, &ticket, name, password, from, &code).await
            };
            return sign_in_after(checking, exchange, session, re, admin, stay);
        }
        Claim::Name {
            name,
            password: None,
        } => Identity::Guest(name),
        Claim::Token { token, name } => Identity::Token { token, name },
    };
    let returns = returning_guest(&shared, &identity, stay).is_some();
    let request = SignIn {
        re,
        identity,
        admin,
        stay,
    };
    if returns || !shared.accounts.is_current() {
        return Started::alone(async move {
            if let Err(refusal) = shared.wait_until_current().await {
                // The operator may still see the node's figures, whose alarms say why it waits.
                let wants_figures =
                    admin && brief && matches!(request.identity, Identity::Guest(_));
                if !wants_figures {
                    return Reply::refused(request.re, refusal);
                }
            }
            if let Some(guest) = returning_guest(&shared, &request.identity, request.stay) {
                return_to_guest(&shared, guest).await;
            }
            Reply::none().and(Effect::SignIn(Box::new(request)))
        });
    }
    Started::now(open_or_refuse(session, request))
}

/// Awaits `checking`, which verifies a password or a ticket, and then opens the session for the verified user. If it
/// asks for the code of a second factor, the question precedes the error.
fn sign_in_after(
    checking: impl Future<Output = Result<VerifiedUser, Refusal>> + Send + 'static,
    exchange: Arc<CodeExchange>,
    session: &NodeSession,
    re: Option<Re>,
    admin: bool,
    stay: Stay,
) -> Started<answer::Session> {
    let shared = Arc::clone(session.shared());
    let from = session.address();
    let wrong_tickets = session.wrong_tickets();
    Started::alone(async move {
        if let Err(refusal) = shared.wait_until_current().await {
            return Reply::refused(re, refusal);
        }
        match checking.await {
            Ok(user) => Reply::none().and(Effect::SignIn(Box::new(SignIn {
                re,
                identity: Identity::Verified(user),
                admin,
                stay,
            }))),
            Err(refusal) if refusal.code == ErrorCode::BadToken => {
                pause_sign_ins(&shared, from);
                refuse_ticket(re, refusal, &wrong_tickets).await
            }
            Err(refusal) => Reply::refused(re, refusal).preceded_by(exchange.take_question()),
        }
    })
}

/// Tells the client what a ticket is for, without redeeming the ticket.
pub(super) fn look_up_ticket(
    session: &NodeSession,
    re: Option<Re>,
    request::TicketLookup { ticket }: request::TicketLookup,
) -> Started<answer::Ticket> {
    let shared = Arc::clone(session.shared());
    let from = session.address();
    let wrong_tickets = session.wrong_tickets();
    let is_open = session.is_open();
    Started::alone(async move {
        if let Err(refusal) = shared.wait_until_current().await {
            return Reply::refused(re, refusal);
        }
        if let Err(refusal) = wait_for_sign_in(&shared, from).await {
            return Reply::refused(re, refusal);
        }
        let refusal = match look_up(&shared, &ticket) {
            Ok(ticket) => return Reply::to(re, ticket),
            Err(refusal) => refusal,
        };
        pause_sign_ins(&shared, from);
        if is_open {
            // A signed-in user who mistypes a code keeps the session. The pause is enough to prevent guessing.
            tokio::time::sleep(WRONG_TICKET_PAUSE).await;
            return Reply::refused(re, refusal);
        }
        refuse_ticket(re, refusal, &wrong_tickets).await
    })
}

/// Refuses a wrong ticket after a delay, to slow down guessing. The third wrong ticket ends the session.
async fn refuse_ticket<A>(re: Option<Re>, refusal: Refusal, wrong_tickets: &AtomicU8) -> Reply<A> {
    tokio::time::sleep(WRONG_TICKET_PAUSE).await;
    let count = wrong_tickets.fetch_add(1, Ordering::Relaxed) + 1;
    let refused = Reply::refused(re, refusal);
    if count < WRONG_TICKETS_MAX {
        return refused;
    }
    refused.followed_by(Answer::close(CloseReason::Kicked, "too many wrong codes"))
}

/// Opens the session, once the node has done the checks that take time, for example of a password.
pub fn sign_in(session: &mut NodeSession, request: SignIn) -> Answer {
    open_or_refuse(session, request).into_answer()
}

fn open_or_refuse(session: &mut NodeSession, request: SignIn) -> Reply<answer::Session> {
    if !session.is_new() {
        // The session has ended while the password was checked.
        return Reply::none();
    }
    let re = request.re.clone();
    open(session, request).unwrap_or_else(|refusal| Reply::refused(re, refusal))
}

/// Returns the member with this name and password.
///
/// # Errors
/// `bad_password`, `rate_limited`; `forbidden`, if the chat is open and nobody has an account yet.
pub(super) async fn check_password(
    shared: &Shared,
    name: UserName,
    password: Password,
    from: IpAddr,
) -> Result<VerifiedUser, Refusal> {
    let has_accounts = shared
        .accounts
        .read(|accounts| accounts.users().next().is_some());
    if !has_accounts && !team::is_invite_only(shared) {
        let message = "nobody in this chat has a password yet: join without one";
        return Err(Refusal::new(ErrorCode::Forbidden, message));
    }
    let key = name.key();
    begin_sign_in(shared, &key)?;
    let not_checked = |_: &Refusal| cancel_sign_in(shared, &key);
    wait_for_sign_in(shared, from)
        .await
        .inspect_err(not_checked)?;
    let now = shared.now();
    let candidates = shared
        .accounts
        .read(|accounts| accounts.sign_in_candidates(&key, now));
    let hashes: Vec<_> = candidates.iter().map(|(_, hash, _)| hash.clone()).collect();
    let checking = when_queue_has_room(|| {
        shared
            .sign_in()
            .passwords
            .find_for_sign_in(password.clone(), hashes.clone(), from)
    });
    let found = checking.await.inspect_err(not_checked)?;
    let Some((uid, _, password_at)) = found.and_then(|at| candidates.into_iter().nth(at)) else {
        pause_sign_ins(shared, from);
        note_wrong_password(shared, &key, &password);
        return Err(Refusal::new(
            ErrorCode::BadPassword,
            "wrong name or password",
        ));
    };
    end_sign_in(shared, &key);
    Ok(VerifiedUser {
        uid,
        name,
        signed_in_at: None,
        password_at,
        rooms: Vec::new(),
    })
}

/// Checks the second factor of a member who knows the password, and makes room for one more device.
async fn admit_member(
    shared: &Shared,
    member: VerifiedUser,
    exchange: &CodeExchange,
) -> Result<VerifiedUser, Refusal> {
    let uid = &member.uid;
    let sign_in = DeviceSignIn {
        at: Ts(i64::MAX),
        password_at: member.password_at,
    };
    let known = tokens::known(shared, uid);
    check_session(shared, uid, sign_in, known)?;
    let mut changes = checking::at_sign_in(shared, uid, &member.name, exchange).await?;
    changes.extend(make_room_for_device(shared, uid).await?);
    // A factor may have arrived from another node meanwhile.
    check_session(shared, uid, sign_in, known)?;
    if !changes.is_empty() {
        shared
            .decide(Author::Self_ { uid: uid.clone() }, "", changes)
            .await?;
    }
    Ok(member)
}

fn open(session: &mut NodeSession, request: SignIn) -> Result<Reply<answer::Session>, Refusal> {
    let shared = Arc::clone(session.shared());
    let now = shared.now();
    let is_new_device = matches!(request.identity, Identity::Verified(_));
    let identity = identify_app(session, request.identity)?;
    let rooms = match &identity {
        Identity::Verified(user) => user.rooms.clone(),
        Identity::Guest(_) | Identity::Token { .. } => Vec::new(),
    };
    // A proxy or a forwarded port can make the chat reachable without any setting that shows it.
    if !session.address().to_canonical().is_loopback() {
        team::set_reachable(&shared);
    }
    let is_closed = team::announced_access(&shared) == Access::Closed
        || (request.admin && !shared.accounts.is_current());
    // In a closed chat, a client with the administrator token but no account may see the node's statistics, and nothing
    // else. A node that lacks the other nodes' decisions cannot know that the chat is open.
    let figures_only = request.admin && is_closed && matches!(identity, Identity::Guest(_));
    let stay = if figures_only {
        Stay::Brief
    } else {
        request.stay
    };
    let is_refused = is_closed && !figures_only;
    let claims = match &identity {
        Identity::Token { token, .. } => Some(shared.tokens.verify(token, now)),
        Identity::Guest(_) | Identity::Verified(_) => None,
    };
    let identified = identify(&shared, session, identity, is_refused, stay, now);
    let (record, sign_in) = identified.map_err(|refusal| match &claims {
        Some(claims) => unless_revoked(&shared, claims.as_ref().map(|claims| &claims.0), refusal),
        None => refusal,
    })?;
    tracing::Span::current().record("uid", record.uid.as_str());
    tracing::debug!(name = %record.name, is_new_device, "a user has signed in");
    let seen_at = if is_new_device { sign_in.at } else { now };
    let device = session.device(&record.uid, sign_in.at, seen_at);
    if is_new_device {
        // Tells the user's other sessions that a new device has signed in. This session subscribes to the user's
        // channel only afterwards, so it is not notified of its own device.
        announce_device(&shared, &device);
    }
    device_opened(&shared, session.id(), device.clone());
    let personal = shared.hub.enter(&ChannelKey::Personal(record.uid.clone()));
    if figures_only {
        // Without this, each request for statistics would leave a guest in the list of people.
        shared.lock_people().names.remove(&record.uid);
    } else {
        shared.remember(vec![record.clone()]);
    }
    let rights = if figures_only {
        Rights::Figures
    } else {
        shared
            .accounts
            .read(|accounts| rights_of(accounts, &record.uid))
    };
    let known_here = tokens::known(&shared, &record.uid);
    let mut known = claims.flatten().map_or(known_here, |(_, known)| known);
    known.learn(known_here);
    let user = session.open(device, request.admin, stay, (sign_in, known), rights);
    let frame = server::Session {
        rooms,
        ..session_frame(&shared, &record, &user)
    };
    let mut answer = Reply::to(request.re, frame);
    if user.stay == Stay::Kept
        && let Some(until) = undo_until(&shared, &user)
    {
        let replaced = ServerFrame::PasswordReplaced { until };
        answer = answer.followed_by(Answer::frame(replaced));
    }
    if user.stay == Stay::Kept {
        warn_of_sign_on_limit(&shared, &record.uid);
    }
    Ok(if user.rights.only_sends() {
        // An app that may only send gets no direct messages.
        answer
    } else {
        answer.and(Effect::Enter(personal))
    })
}

/// If the identity is an app's token, returns the app's user. Returns any other identity unchanged.
fn identify_app(session: &NodeSession, identity: Identity) -> Result<Identity, Refusal> {
    let Identity::Token { token, .. } = &identity else {
        return Ok(identity);
    };
    let Some((uid, name)) = app_of_token(session.shared(), token)? else {
        return Ok(identity);
    };
    let accounts = &session.shared().accounts;
    let (password_at, rooms) = accounts.read(|accounts| {
        let app = accounts.get(&uid).and_then(|account| account.app.as_ref());
        let rooms = app.map_or_else(Vec::new, |app| app.rooms.clone());
        (accounts.password_at(&uid), rooms)
    });
    let rooms = rooms.iter();
    // The app's webhook posts to the first room in this list. If the app has lost access to that room, `map_while`
    // leaves the list empty, so that the webhook does not post to a different room.
    let rooms = rooms.map_while(|room| session.shared().access().room_ref(room, &uid));
    let rooms = rooms.collect();
    Ok(Identity::Verified(VerifiedUser {
        uid,
        name,
        signed_in_at: None,
        password_at,
        rooms,
    }))
}

/// Returns the `session` frame for a user, with a new token.
pub(super) fn session_frame(shared: &Shared, record: &UserRecord, user: &User) -> server::Session {
    let (rank, former) = shared.accounts.read(|accounts| {
        let former = accounts.former_name(&record.uid, shared.now());
        (accounts.rank(&record.uid), former.map(ToString::to_string))
    });
    server::Session {
        user: record.name.as_str().to_owned(),
        uid: record.uid.clone(),
        guest: rank == Rank::Guest,
        rank,
        role: if user.admin { Role::Admin } else { Role::User },
        token: shared.tokens.sign(
            record,
            shared.now(),
            user.sign_in(),
            user.known_factor(),
            rank,
        ),
        node: shared.config.name.clone(),
        rooms: Vec::new(),
        former,
        poll: None,
        node_key: None,
        time: matches!(user.rights, Rights::App { .. }).then(|| shared.now()),
    }
}

/// Finds or creates the user, and marks the user as online under the same lock, so that nobody can take the name in
/// between. A brief session, which only sends a message or two, does not mark its user as online. The result also says
/// when the device signed in, and when the password was set.
fn identify(
    shared: &Shared,
    session: &NodeSession,
    identity: Identity,
    refuses_guests: bool,
    stay: Stay,
    now: Ts,
) -> Result<(UserRecord, DeviceSignIn), Refusal> {
    let guest_uid = random_uid()?;
    shared.change_people(|people| {
        let names = &mut people.names;
        let presence = &people.presence;
        let found = match identity {
            Identity::Guest(_) if refuses_guests => {
                let team = shared.team_name();
                let message = signed_out_message(SignedOut::Closed);
                let message =
                    message.replacen("this chat", team.as_deref().unwrap_or("this chat"), 1);
                Err(Refusal::new(ErrorCode::BadPassword, message))
            }
            Identity::Guest(name) => {
                let uid = guest_uid;
                let claimed = match session.text_mode_address() {
                    Some(from) => {
                        let of_address = |uid: &Uid| signed_for_address(shared, uid, from);
                        names.recognise_address(&name, from, |uid| of_address(uid) == *uid);
                        names.claim_in_text_mode(&of_address(&uid), &name, from, presence, now)
                    }
                    None => names.claim(&uid, &name, stay, presence, now),
                };
                let sign_in = DeviceSignIn {
                    at: now,
                    password_at: Ts(0),
                };
                claimed.map(|record| (record, sign_in))
            }
            Identity::Token { token, name } => {
                let last_seen = |uid: &Uid| names.last_seen(uid);
                let user = tokens::check_token(shared, &shared.tokens, &token, last_seen);
                user.and_then(|user| {
                    let record = names.reclaim(&user, name.as_ref(), stay, presence, now)?;
                    Ok((record, user.sign_in))
                })
            }
            Identity::Verified(VerifiedUser {
                uid,
                name,
                signed_in_at,
                password_at,
                ..
            }) => {
                // The new device's sign-in time must not be before the user's last sign-out, even if this node's clock
                // is behind. A sign-out, whether requested or caused by a new password, invalidates every device with
                // an earlier sign-in time.
                let earliest = |accounts: &Accounts| accounts.next_sign_in(&uid, now);
                let at = signed_in_at.unwrap_or_else(|| shared.accounts.read(earliest));
                let user = TokenUser {
                    uid,
                    name,
                    claimed_at: Ts(0),
                    issued_at: now,
                    sign_in: DeviceSignIn { at, password_at },
                };
                check_device(shared, user).and_then(|user| {
                    let record = names.reclaim(&user, None, stay, presence, now)?;
                    Ok((record, user.sign_in))
                })
            }
        };
        let notices = match (&found, stay) {
            (Ok((record, _)), Stay::Kept) => people.presence.open(session.id(), record),
            (Ok(_), Stay::Brief) | (Err(_), _) => Vec::new(),
        };
        (found, notices)
    })
}

/// Returns the id of a guest who keeps no token: the random part of `uid`, and a signature of their address. By that, any
/// node gives them their name again, also after a restart.
fn signed_for_address(shared: &Shared, uid: &Uid, from: IpAddr) -> Uid {
    let random = uid.as_str().get(..UID_CHARS).unwrap_or(uid.as_str());
    let key = shared.config.secret.ticket_key();
    let signature = blake3::keyed_hash(&key, format!("guest {random} at {from}").as_bytes());
    Uid::parse(&format!("{random}{}", &signature.to_hex()[..6])).unwrap_or_else(|_| uid.clone())
}

/// Checks a user who has just shown a password, a code or the token of an app or a guest.
pub(crate) fn check_device(shared: &Shared, user: TokenUser) -> Result<TokenUser, Refusal> {
    let known = tokens::known(shared, &user.uid);
    check_session(shared, &user.uid, user.sign_in, known).map(|()| user)
}

/// Turns the verdict of [`Accounts::check_session`] into an error for the client.
pub(super) fn check_session(
    shared: &Shared,
    uid: &Uid,
    sign_in: DeviceSignIn,
    known: KnownFactor,
) -> Result<(), Refusal> {
    let checked = shared
        .accounts
        .read(|accounts| accounts.check_session(uid, sign_in, known));
    checked.map_err(|Denial { kind, message }| {
        let code = match kind {
            SignedOut::Removed => ErrorCode::Forbidden,
            SignedOut::NewPassword
            | SignedOut::Closed
            | SignedOut::TicketUsedTwice
            | SignedOut::ByUser
            | SignedOut::PasswordUndone
            | SignedOut::AppRevoked => ErrorCode::BadToken,
        };
        Refusal::new(
            code,
            message.unwrap_or_else(|| signed_out_message(kind).to_owned()),
        )
    })
}
